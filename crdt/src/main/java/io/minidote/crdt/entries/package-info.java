/// The entries of sets, sorted sets and maps, kept as bytes, with their indexes.
///
/// A collection of up to 2 KiB is one leaf inside its record, and counts for `memory.max` with the
/// true size of its leaves. Entries are in the order of their hashes, which scans need. So digests,
/// `HGETALL` and `SMEMBERS` sort them. A read of a whole hash also passes its removed fields that
/// still wait for stability.
///
/// A reset reads only the elements with increments or their own expiry, unless more than one in 16
/// has had these. A peer's reset reads all elements if a concurrent update lies more than 8,192
/// changes or 1/64 of the key back, or before a start or state transfer. A large reset hides its
/// traces in a layer of the old leaves. States and images list them as ordinary entries, and
/// loading hides them again. A search for an absent name passes each layer.
///
/// The entries of a bulk effect all have the first replica and the base of their map. So its leaves
/// fit any stamp, and a copy of an unchanged copy shares them. A set has whole dots in its entries,
/// so each replica writes its leaves once more. A replica adopts the leaves if its destination has
/// at most half as many entries, and then puts these back under the rule of their type. Otherwise
/// it adds the elements one by one, and so does a hash with a concurrent deletion that wins. No
/// foreign leaf is adopted: the reader of an effect builds the leaves from names and values. A bulk
/// effect can't name increments, so `prepare` makes the ordinary effect if the destination has any,
/// and also in the fields of maps and in dumps.
package io.minidote.crdt.entries;
