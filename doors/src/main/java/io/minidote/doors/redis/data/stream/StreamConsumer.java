package io.minidote.doors.redis.data.stream;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.doors.redis.command.ConsumerPolls;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Change;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.Optional;

/// A consumer that a request names, in a group that exists. Each attempt to get entries creates the
/// consumer, and shows that it is alive.
///
/// Methods that change the stream return OK or the reason for a refusal.
record StreamConsumer(Request request, Bytes key, Bytes group, Bytes name) {

    /// Minimum time between two polls of a consumer that are written for the other replicas.
    private static final long REPORT_MILLIS = 1_000;

    /// Hands the next entries of the group to the consumer.
    ///
    /// @param due those entries
    Answer deliver(Writing writing, List<StreamEntry> due, boolean keeps) {
        var more =
                keeps
                        ? equalIds(writing).afterDelivery(writing, this, due)
                        : List.<StreamOperation>of();
        return take(writing, new StreamOperation.Deliver(group, name, due.size(), keeps), more);
    }

    /// Makes entries pending for the consumer. Without entries it is a [#poll].
    Answer claim(Writing writing, long millis, List<Claimed> entries) {
        if (entries.isEmpty()) {
            return poll(writing);
        }
        var more = equalIds(writing).afterClaim(this, millis, entries);
        return take(writing, new StreamOperation.Claim(group, name, millis, entries), more);
    }

    private EqualIds equalIds(Writing writing) {
        var stream = writing.read(stream());
        return new EqualIds(stream, stream.group(group).orElseThrow(), writing.level());
    }

    private Answer take(Writing writing, StreamOperation operation, List<StreamOperation> more) {
        var done = take(writing, operation);
        for (var i = 0; i < more.size() && !(done instanceof Answer.Failure); i++) {
            done = update(writing, more.get(i));
        }
        return done;
    }

    /// The creation is an effect of its own, which gives a key event at every replica.
    private Answer take(Writing writing, StreamOperation operation) {
        return !state(writing).has(name)
                        && update(writing, new StreamOperation.CreateConsumer(group, name))
                                instanceof Answer.Failure failure
                ? failure
                : update(writing, operation);
    }

    /// Records an attempt that has found no entry.
    Answer poll(Writing writing) {
        request.door().consumerPolls().add(inPolls(), writing.time().millis());
        return changeByPoll(writing)
                .map(change -> update(writing, change.operation()))
                .orElse(Answer.OK);
    }

    /// The change that a [#poll] would make now.
    Optional<Change<EntryStream, StreamOperation, StreamEffect>> changeByPoll(Writing writing) {
        var state = state(writing);
        if (!state.has(name)) {
            return Optional.of(
                    new Change<>(stream(), new StreamOperation.CreateConsumer(group, name)));
        }
        return writing.time().millis() - state.seen(name) < REPORT_MILLIS || writing.isOnlyWriter()
                ? Optional.empty()
                : Optional.of(
                        new Change<>(
                                stream(), new StreamOperation.Claim(group, name, 0, List.of())));
    }

    /// The time of its latest known attempt, in milliseconds since 1970.
    long seen(StreamGroup state) {
        return Math.max(state.seen(name), request.door().consumerPolls().latest(inPolls()));
    }

    private ConsumerPolls.Consumer inPolls() {
        return new ConsumerPolls.Consumer(request.bucket(), key, group, name);
    }

    Key<EntryStream, StreamOperation, StreamEffect> stream() {
        return new Key<>(request.bucket(), key, EntryStream.TYPE);
    }

    private StreamGroup state(Writing writing) {
        return writing.read(stream()).group(group).orElseThrow();
    }

    private Answer update(Writing writing, StreamOperation operation) {
        return RedisType.update(writing, stream(), operation);
    }
}
