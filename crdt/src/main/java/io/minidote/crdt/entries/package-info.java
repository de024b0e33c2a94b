/// The entries of sets, sorted sets and maps, kept as bytes, with their indexes.
package io.minidote.crdt.entries;
