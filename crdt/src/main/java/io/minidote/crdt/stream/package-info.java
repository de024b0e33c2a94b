/// The state of the clients of a stream: positions of readers, and tokens of producers.
package io.minidote.crdt.stream;
