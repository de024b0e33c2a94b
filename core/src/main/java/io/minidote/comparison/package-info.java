/// Compares the data of members while clients write.
///
/// Under load the clocks of members are rarely equal. So each member holds a view, and all skip the
/// keys of the events that only some views have. The other keys have the same history in all views,
/// and must have equal checksums. A range of keys whose checksums differ is divided until the keys
/// can be named.
///
/// Start reading at [Comparison], which the coordinator runs as a series of [Round]s. At each
/// member a [Participant] answers, and hands each [HashJob] to another thread.
package io.minidote.comparison;
