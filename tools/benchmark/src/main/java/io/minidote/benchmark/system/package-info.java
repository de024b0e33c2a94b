/// The systems that are measured, and the load on them.
///
/// Start reading at [io.minidote.benchmark.system.Contender].
package io.minidote.benchmark.system;
