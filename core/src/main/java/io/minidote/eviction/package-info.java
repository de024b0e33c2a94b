/// The choice of keys to evict when memory is full.
///
/// [io.minidote.eviction.Eviction] has the policy of a node and records the use of keys.
/// [io.minidote.eviction.Victims] chooses keys by both, and `server/data/Evictor` removes them.
package io.minidote.eviction;
