package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.DotFun;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The merge of the working state with the state of another replica.
///
/// If one side has deleted a key by a deletion that wins, content of the other side that has not
/// seen the deletion is dropped.
///
/// If the other side has all events of this one, its objects are used as they are. A merge of the
/// objects would not always give the same: a deletion also removes the removed elements of a
/// `set_2p`, which have no dots, and the deletion is forgotten when every member has it. A replica
/// may join with an older copy.
///
/// Such a copy, without a forgotten deletion, has no update that the other side lacks. The deletion
/// was forgotten after a report of each origin. An update from before the report is known to the
/// other side. A later update has seen the deletion, so a copy with it has the deletion, too.
final class StateMerge {

    private final WorkingState state;
    private final Set<Location> deleted;
    private final Optional<LostWrites> lostWrites;
    private final VectorClock mine;
    private final View theirs;

    /// @param deleted the keys with a remembered deletion that wins
    /// @param lostWrites receives each write that loses
    /// @param mine the clock of the working state
    StateMerge(
            WorkingState state,
            Set<Location> deleted,
            Optional<LostWrites> lostWrites,
            VectorClock mine,
            View theirs) {
        this.state = state;
        this.deleted = deleted;
        this.lostWrites = lostWrites;
        this.mine = mine;
        this.theirs = theirs;
    }

    /// Merges the other state into the working state.
    void run() {
        var gone = goneThere();
        deletedThere()
                .forEach((location, deletion) ->
                        state.empty(
                                location, theirs.clock(), deletion.replica(), deletion.value()));
        var here = state.objects();
        for (var bucket : theirs.objects().buckets()) {
            for (var object : theirs.objects().entries(bucket)) {
                merge(object, gone);
            }
        }
        for (var bucket : here.buckets()) {
            for (var object : here.entries(bucket)) {
                mergeWithNothing(object);
            }
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void merge(
            Objects.Entry<S, O, E> other, Set<Location> gone) {
        var type = other.key().type();
        var isGone =
                !gone.isEmpty() && Slot.expires(type) && gone.contains(Location.of(other.key()));
        var there = isGone ? type.empty() : other.state();
        var here = state.get(other.key());
        if (here != there && !areEqualAndPacked(type, here, there)) {
            var merged =
                    theirs.clock().covers(mine) ? there : here.merge(mine, there, theirs.clock());
            state.put(other.key(), merged);
            lostWrites.ifPresent(noted -> noted.merged(other.key(), here, merged));
            if (here instanceof RecursiveResetMap map && there instanceof RecursiveResetMap their) {
                their.deletedBeyond(mine)
                        .forEach((name, deletion) ->
                                state.noteDeleted(
                                        other.key(), name, map, deletion, theirs.clock()));
            }
        }
    }

    /// Most objects are equal on both sides. Comparing the bytes of packed ones is much faster than
    /// decoding, merging and packing them, and updates wait for a merge.
    private static <S extends Crdt<S, O, E>, O, E> boolean areEqualAndPacked(
            DataType<S, O, E> type, S one, S other) {
        return type.isPacked(one)
                && type.isPacked(other)
                && bytes(type, one).equals(bytes(type, other));
    }

    private static <S extends Crdt<S, O, E>, O, E> Bytes bytes(DataType<S, O, E> type, S state) {
        var out = new CausalWriter();
        type.writeState(state, out);
        return out.toBytes();
    }

    /// The keys with a deletion that the other side does not know.
    private Set<Location> goneThere() {
        var gone = new HashSet<Location>(); // never iterated
        for (var location : deleted) {
            if (!state.get(location.deletions()).allSeen(theirs.clock()::contains)) {
                gone.add(location);
            }
        }
        return gone;
    }

    /// The keys with a deletion that is not known here.
    private Map<Location, DotFun.Entry<HybridTime>> deletedThere() {
        var locations = new LinkedHashMap<Location, DotFun.Entry<HybridTime>>();
        for (var bucket : theirs.objects().buckets()) {
            for (var object : theirs.objects().entries(bucket)) {
                if (object.state() instanceof Deletions deletions) {
                    deletions
                            .unseen(mine::contains)
                            .ifPresent(
                                    deletion -> locations.put(Location.of(object.key()), deletion));
                }
            }
        }
        return locations;
    }

    /// Merges an object that exists only here, and may have been removed there.
    private <S extends Crdt<S, O, E>, O, E> void mergeWithNothing(Objects.Entry<S, O, E> here) {
        var nothing = here.key().type().empty();
        if (theirs.objects().get(here.key()).equals(nothing)) {
            var merged =
                    theirs.clock().covers(mine)
                            ? nothing
                            : here.state().merge(mine, nothing, theirs.clock());
            if (!merged.equals(here.state())) {
                state.put(here.key(), merged);
            }
        }
    }
}
