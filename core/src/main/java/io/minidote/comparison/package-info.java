/// Compares the data of members while clients write.
///
/// Under load the clocks of members are rarely equal. So each member holds a view, and all skip the
/// keys of the events that only some views have. The other keys have the same history in all views,
/// and must have equal checksums. A range of keys whose checksums differ is divided until the keys
/// can be named.
///
/// Start reading at [Comparison], which the coordinator runs as a series of [Round]s. At each
/// member a [Participant] answers, and hands each [HashJob] to another thread.
///
/// Checksums are computed from the stored values in each comparison. A tree of checksums that each
/// write updates would slow writes down, and would miss a value that changes without a write. The
/// history of watches names the skipped keys, so a write does no work for comparisons. A view is
/// held for one slice of about 8 MiB at most, because it keeps old versions in memory. Each key is
/// hashed once in a comparison, however often it changes.
///
/// In the background, members compare about 1 KiB of data for each change, up to 1 MiB a second.
/// Without changes, and during a state transfer of the coordinator, they compare 64 KiB a second,
/// or more if `compare.every` is shorter.
///
/// A merge can't repair a member, because both states claim the same events. So `rebuild` leaves
/// the cluster and starts over. An operator runs it, because a majority with the same bug can be
/// wrong.
package io.minidote.comparison;
