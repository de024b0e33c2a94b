/// Plans faults from a seed, and makes them happen: one class per kind of fault.
///
/// Start reading at [io.minidote.torture.fault.Schedule].
package io.minidote.torture.fault;
