package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;

/// The parts of a transaction that is too long for one frame.
///
/// Its origin cuts the bytes into parts, and assigns each to a string that clients can't see. These
/// are ordinary transactions, so the parts are logged, sent, saved and merged like other data. Then
/// [Transaction.Assembled] takes their place, and every replica applies the whole at once.
public final class Parts {

    /// The dots that precede a transaction in parts, and so the maximum number of its parts.
    public static final int DOTS = 1 << 16;

    private static final Bytes PREFIX = Bytes.of("part ");

    private Parts() {}

    /// Whether a key holds a part. No effect names it when it is removed.
    public static boolean isPart(Bytes bucket, Bytes key) {
        return bucket.equals(Upgrade.BUCKET) && key.startsWith(PREFIX);
    }

    /// Whether an object holds a part of this origin.
    public static boolean isPartOf(ReplicaId origin, Key<?, ?, ?> key) {
        return isPart(key.bucket(), key.key())
                && key.type() == StringValue.TYPE
                && key.key().text().endsWith(" of " + origin);
    }

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> key(
            ReplicaId origin, int index) {
        return new Key<>(
                Upgrade.BUCKET,
                Bytes.of(PREFIX.text() + index + " of " + origin),
                StringValue.TYPE);
    }

    /// The transaction that stores one part.
    public static Transaction store(ReplicaId origin, int index, Bytes part) {
        return new Transaction.Changes(
                List.of(
                        new Effect<>(
                                0,
                                key(origin, index),
                                new StringValue.Effect.Assign(part, List.of()))));
    }

    public static boolean exist(WorkingState state, ReplicaId origin) {
        return state.get(key(origin, 0)).exists();
    }

    /// Removes the parts of an origin from the state, and returns them.
    public static List<Bytes> take(WorkingState state, ReplicaId origin) {
        var parts = read(state, origin);
        for (var i = 0; i < parts.size(); i++) {
            state.put(key(origin, i), StringValue.EMPTY);
        }
        return parts;
    }

    private static List<Bytes> read(WorkingState state, ReplicaId origin) {
        var parts = new ArrayList<Bytes>();
        for (var key = key(origin, 0); state.get(key).exists(); key = key(origin, parts.size())) {
            parts.add(state.get(key).value());
        }
        return parts;
    }

    /// The result that [#assemble] would have now. The parts stay.
    public static Tagged<Transaction> preview(WorkingState state, Tagged<Transaction> tagged) {
        return tagged.payload() instanceof Transaction.Assembled(var count)
                ? assemble(read(state, tagged.first().replica()), count, tagged)
                : tagged;
    }

    /// The transaction to apply in place of a delivered one. Parts that make no sense change
    /// nothing, at every replica alike.
    public static Tagged<Transaction> assemble(WorkingState state, Tagged<Transaction> tagged) {
        return tagged.payload() instanceof Transaction.Assembled(var count)
                ? assemble(take(state, tagged.first().replica()), count, tagged)
                : tagged;
    }

    private static Tagged<Transaction> assemble(
            List<Bytes> parts, int count, Tagged<Transaction> tagged) {
        return count <= parts.size()
                        && FrameCodec.readParts(parts.subList(0, count), tagged.dots())
                                instanceof Decoded.Value<Transaction>(var whole)
                        && (whole instanceof Transaction.Changes
                                || whole instanceof Transaction.Reissued)
                ? tagged.with(whole)
                : tagged;
    }

    /// Assembles the transactions of one origin from its log, without a state.
    public static final class Collector {
        private final List<Bytes> parts = new ArrayList<>();

        /// Takes the origin's next transaction, and returns it whole unless some parts are missing.
        public Tagged<Transaction> next(Tagged<Transaction> tagged) {
            if (tagged.payload() instanceof Transaction.Assembled(var count)) {
                var whole = assemble(parts, count, tagged);
                parts.clear();
                return whole;
            }
            var origin = tagged.first().replica();
            for (var effect : tagged.payload().effects()) {
                if (Upgrade.isAnnouncement(effect.key())
                        && effect.effect() instanceof StringValue.Effect.Assign(var part, _, _)) {
                    if (effect.key().equals(key(origin, 0))) {
                        parts.clear(); // a crash may have left some
                    }
                    if (effect.key().equals(key(origin, parts.size()))) {
                        parts.add(part);
                    }
                }
            }
            return tagged;
        }
    }
}
