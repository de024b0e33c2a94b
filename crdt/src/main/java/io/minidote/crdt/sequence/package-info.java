/// The inside of lists and texts: the order of their elements, and their form in memory.
package io.minidote.crdt.sequence;
