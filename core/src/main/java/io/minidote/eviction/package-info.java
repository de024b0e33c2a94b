/// The choice of keys to evict when memory is full.
///
/// [io.minidote.eviction.Eviction] has the policy of a node and records the use of keys.
/// [io.minidote.eviction.Victims] chooses keys by both, and `server/data/Evictor` removes them.
///
/// Policies are announced as data, like sites. A message would reach only connected peers, but an
/// eviction reaches all members, also from behind a hub or after an absence. A difference is
/// reported, and not refused.
///
/// A list, or a counter that another replica has incremented, leaves metadata until its eviction is
/// stable. Once that takes half of `memory.reserve`, only keys that free memory at once are
/// evicted.
package io.minidote.eviction;
