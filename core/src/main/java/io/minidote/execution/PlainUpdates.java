package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.EntrySplice;
import io.minidote.crdt.Key;
import io.minidote.crdt.PlainCounter;
import io.minidote.crdt.PlainEntry;
import io.minidote.crdt.PushSplice;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Splice;
import io.minidote.crdt.Stamp;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import java.util.Optional;

/// Updates of the [WorkingState] that change the bytes of an object without decoding it: plain
/// strings, plain counters and packed objects, at keys that do not expire.
///
/// Such objects are in none of the indexes of the working state.
final class PlainUpdates {

    private final WorkingState state;

    PlainUpdates(WorkingState state) {
        this.state = state;
    }

    /// Whether [#assign] may set a string on the newest state: the state before it does not matter
    /// then.
    boolean takesString(Key<?, ?, ?> key, Bytes string) {
        return state.builder().takesPlainString(key.bucket(), key.key(), string);
    }

    void assign(Key<?, ?, ?> key, Bytes string, Stamp stamp) {
        state.noteName(key, state.builder().assign(key.bucket(), key.key(), string, stamp));
    }

    /// The counter after an increment, if it is plain. Nothing is changed.
    Optional<PlainCounter> increment(Key<?, ?, ?> key, long n, Dot dot) {
        return state.builder().increment(key.bucket(), key.key(), n, dot);
    }

    /// The position of an entry, if the object is packed or empty. Nothing is changed.
    Optional<EntrySplice> find(Key<?, ?, ?> key, PlainEntry<?, ?, ?> entry) {
        if (key.type() != entry.type() || Upgrade.isAnnouncement(key)) {
            return Optional.empty();
        }
        if (state.builder().isVacant(key)) {
            return EntrySplice.begin(entry);
        }
        var packed = state.builder().packed(key);
        return packed.isPresent() ? EntrySplice.find(entry, packed.get()) : Optional.empty();
    }

    /// The same for an own insert into a list, if it is stable at once.
    Optional<PushSplice> find(Key<?, ?, ?> key, Sequence.Operation.Insert insert, Dot dot) {
        if (!state.isSettled() || Upgrade.isAnnouncement(key)) {
            return Optional.empty();
        }
        if (state.builder().isVacant(key)) {
            return PushSplice.begin(insert);
        }
        var packed = state.builder().packed(key);
        return packed.isPresent() ? PushSplice.find(insert, dot, packed.get()) : Optional.empty();
    }

    void put(Key<?, ?, ?> key, PlainCounter counter) {
        state.noteName(key, state.builder().put(key.bucket(), key.key(), counter));
    }

    void put(Key<?, ?, ?> key, Splice splice, Stamp stamp) {
        if (splice instanceof EntrySplice at
                && at.entry() instanceof PlainEntry.OfMap field
                && at.isNew()
                && at.size() > 0
                && !state.isAlone()) {
            state.newNames().noteNewField(key, field.name());
        }
        state.noteName(key, state.builder().put(key.bucket(), key.key(), splice, stamp));
    }

    /// Applies an effect of any replica, unless that needs the decoded object.
    ///
    /// @return whether it was applied
    boolean apply(Key<?, ?, ?> key, Object effect, Stamp stamp) {
        if (!state.expiryIndex().isLasting(key.bucket(), key.key())) {
            return false;
        }
        if (effect instanceof StringValue.Effect.Assign(var string, var increments)) {
            if (increments.isEmpty()
                    && state.builder().takesPlainString(key.bucket(), key.key(), string, stamp)) {
                assign(key, string, stamp);
                return true;
            }
        } else if (effect instanceof StringValue.Effect.Increment(var n, var begins)) {
            var counter = increment(key, n, stamp.dot());
            if (counter.isPresent() && counter.get().begins() == begins) {
                put(key, counter.get());
                return true;
            }
        } else {
            var splice = PlainEntry.of(effect).flatMap(entry -> find(key, entry));
            if (splice.isPresent() && splice.get().isNew()) { // an earlier entry may be concurrent
                put(key, splice.get(), stamp);
                return true;
            }
        }
        return false;
    }
}
