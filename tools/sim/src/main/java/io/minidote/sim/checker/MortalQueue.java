package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.sim.workload.Decision;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.List;
import java.util.Optional;

/// A strong list or stream that gets one time to live. The result of each of its intents is a
/// [Kept].
///
/// @param number tells it from the earlier ones; streams have odd numbers
public record MortalQueue(int number) {

    /// The elements that must never expire after a request.
    public record Kept(List<Bytes> elements) {}

    private static final Intent.Outcome NONE = new Intent.Outcome.Done(new Kept(List.of()));

    /// An intent that names the key of the queue.
    private record OfQueue(Location key, Intent intent) implements Intent, Intent.Facts {
        @Override
        public Facts facts() {
            return this;
        }

        @Override
        public Outcome on(Writing writing) {
            return intent.on(writing);
        }

        @Override
        public Optional<Location> firstKey() {
            return Optional.of(key);
        }
    }

    private Location key() {
        return new Location(Decision.BUCKET, Bytes.of("strong:mortal:" + number));
    }

    /// A causal key with the end of the life, which outlasts the queue.
    private Location end() {
        return new Location(Decision.BUCKET, Bytes.of("end:" + number));
    }

    private boolean isStream() {
        return number % 2 == 1;
    }

    /// Adds an element, and gives the life, unless that has happened.
    public Intent create(Bytes element, long millis) {
        return writing -> {
            writing.conditions().requireStrong();
            if (!writing.read(end().string()).exists()) {
                var until = writing.time().millis() + millis;
                var _ = addition(writing, element).on(writing);
                var _ = writing.update(key().expiry(), new Expiry.Operation.ExpireAt(until));
                var _ =
                        writing.update(
                                end().string(), new StringValue.Operation.Assign(Bytes.of(until)));
            }
            return NONE;
        };
    }

    /// Removes the life if it has not ended. That keeps all elements.
    public Intent persist() {
        return writing -> {
            writing.conditions().requireStrong();
            if (!writing.read(key().expiry()).exists()) {
                return NONE;
            }
            var _ = writing.update(key().expiry(), new Expiry.Operation.Persist());
            return new Intent.Outcome.Done(
                    new Kept(
                            elements(
                                    writing.read(key().object(Sequence.TYPE)),
                                    writing.read(key().object(EntryStream.TYPE)))));
        };
    }

    /// Adds an element at any replica. After the end of the life it must not expire.
    public Intent add(Bytes element) {
        return new OfQueue(
                key(),
                writing -> {
                    var end = writing.read(end().string()).value().integer();
                    var _ = addition(writing, element).on(writing);
                    return end.isPresent() && end.getAsLong() <= writing.expiredUpTo()
                            ? new Intent.Outcome.Done(new Kept(List.of(element)))
                            : NONE;
                });
    }

    private Change<?, ?, ?> addition(Writing writing, Bytes element) {
        return isStream()
                ? new Change<>(
                        key().object(EntryStream.TYPE),
                        new StreamOperation.Append(
                                writing.time().millis(), List.of(element, element)))
                : new Change<>(
                        key().object(Sequence.TYPE),
                        Sequence.Operation.Insert.elements(-1, List.of(element)));
    }

    List<Bytes> elementsIn(View view) {
        return elements(
                view.read(key().object(Sequence.TYPE)), view.read(key().object(EntryStream.TYPE)));
    }

    private List<Bytes> elements(Sequence list, EntryStream stream) {
        return isStream()
                ? stream.range(StreamId.ZERO, StreamId.GREATEST, Integer.MAX_VALUE).stream()
                        .map(entry -> entry.words().getFirst())
                        .toList()
                : list.value();
    }
}
