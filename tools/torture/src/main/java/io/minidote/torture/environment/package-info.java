/// Everything that a fault can disturb: processes, links, disks and clocks.
///
/// Start reading at [io.minidote.torture.environment.FaultTarget].
package io.minidote.torture.environment;
