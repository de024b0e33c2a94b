/// The entries of a stream, in one lane for each replica.
package io.minidote.crdt.lanes;
