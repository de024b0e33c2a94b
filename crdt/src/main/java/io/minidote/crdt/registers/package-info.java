/// The inside of a HyperLogLog: hashes, ranks, claims and the estimate.
package io.minidote.crdt.registers;
