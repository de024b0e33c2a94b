package io.minidote.crdt.json;

import io.minidote.clock.DotSet;

/// The facts about some children by which a removal and a [Regrouping] pass over them. It is made
/// when it is first needed.
///
/// A shown child is _bound_ if it depends on the assignment of its container that wins: it is a
/// part of one, or may give way to one. All others are _free_: members with a value of their own,
/// and inserted elements.
///
/// @param firsts the first dot of each replica at and below them. It may lack that of the container
/// @param bound the number of bound children
record Summary(DotSet firsts, int bound) {

    Summary plus(Summary other) {
        return new Summary(Seen.firsts(firsts, other.firsts), bound + other.bound);
    }
}
