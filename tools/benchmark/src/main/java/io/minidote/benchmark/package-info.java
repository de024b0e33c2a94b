/// `minidote bench` measures this very build beside other systems, on this machine, in one run.
///
/// A [io.minidote.benchmark.system.Contender] is a system in one of its modes, together with the
/// guarantees it gives there: a figure means nothing without them. A measurement starts the systems
/// it needs, each on fresh data, and has them take turns (A B A B), so that other load on the
/// machine hits both. The table shows the median, minimum and maximum of all rounds, and the ratio
/// of the medians.
///
/// All systems are asked from outside, through loopback sockets, by clients that share the machine
/// with them: by [io.minidote.benchmark.system.ClosedLoop] or redis-benchmark, and by
/// [io.minidote.benchmark.system.OpenLoop] where requests have to come at a given rate.
///
/// Start reading at [io.minidote.benchmark.Bench]: a new measurement is a class and its name in the
/// list there.
package io.minidote.benchmark;
