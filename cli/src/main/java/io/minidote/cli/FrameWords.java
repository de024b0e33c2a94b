package io.minidote.cli;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes the frames of a log, each in one line. They must be passed in the order of the log.
final class FrameWords implements Function<Frame, String> {

    private static final int LONGEST = 300;

    /// The latest frame of each origin, on which the next one builds; never iterated.
    private final Map<ReplicaId, Head> heads = new HashMap<>();

    @Override
    public String apply(Frame frame) {
        var origin = frame.first().replica();
        var head = frame.first().counter() == 1 ? Head.START : heads.get(origin);
        if (head == null) {
            return "builds on a transaction that is not in this log";
        }
        return switch (FrameCodec.read(frame, head)) {
            case Decoded.Value<Tagged<Transaction>>(var tagged) -> {
                heads.put(origin, Head.of(tagged));
                yield shortened(words(tagged.payload()) + "  after " + tagged.after());
            }
            case Decoded.Malformed<Tagged<Transaction>> malformed -> {
                heads.remove(origin);
                yield "invalid: " + malformed;
            }
        };
    }

    private static String words(Transaction transaction) {
        var request = transaction.once().map(once -> " for request " + once.request()).orElse("");
        return what(transaction) + request;
    }

    private static String what(Transaction transaction) {
        return switch (transaction) {
            case Transaction.Changes(var effects, _, var announced, _) ->
                    Stream.concat(
                                    effects.stream().map(FrameWords::words),
                                    announced.stream().map(FrameWords::words))
                            .collect(Collectors.joining(", "));
            case Transaction.Founded(var cluster) -> "founds cluster %016x".formatted(cluster);
            case Transaction.Joined(var replica, var brings, var role) ->
                    "lets %s join%s, which brings %s"
                            .formatted(replica, role.isEdge() ? " as " + role : "", brings);
            case Transaction.Forgotten(var replica) -> "begins the removal of " + replica;
            case Transaction.Assembled(var parts) -> "applies the changes in " + parts + " parts";
            case Transaction.Destroyed(var replica) ->
                    "says that the disk of %s is destroyed".formatted(replica);
            case Transaction.Ceased(var upTo) -> "accepts no more updates of " + upTo;
            case Transaction.Retired(var replica, var at) ->
                    "retires %s at %d".formatted(replica, at);
            case Transaction.Reissued(var of, var upTo, _, var effects, _) ->
                    "reissues the updates of %s up to %d: %s"
                            .formatted(
                                    of,
                                    upTo,
                                    effects.stream()
                                            .map(FrameWords::words)
                                            .collect(Collectors.joining(", ")));
        };
    }

    private static String words(Announcement announcement) {
        return "announces %s %s".formatted(announcement.channel(), announcement.text());
    }

    private static String words(Effect<?, ?, ?> effect) {
        var key = effect.key();
        return "%s %s %s %s".formatted(key.bucket(), key.type().name(), key.key(), effect.effect());
    }

    private static String shortened(String line) {
        return line.length() <= LONGEST ? line : line.substring(0, LONGEST) + "…";
    }
}
