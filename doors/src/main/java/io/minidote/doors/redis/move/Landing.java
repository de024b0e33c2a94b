package io.minidote.doors.redis.move;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.backup.RestoreCommands;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.ingest.ImportBatch;
import io.minidote.doors.redis.ingest.ImportBatch.Stored;
import io.minidote.doors.redis.move.Replies.Failed;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.limit.Limit;
import io.minidote.move.MoveIntent;
import io.minidote.replica.Intent;
import io.minidote.replica.Intent.Outcome;
import io.minidote.replica.RefusalCode;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.MoveFact;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Applies the cargo of one request at a new shard, each transaction as an [ImportBatch].
///
/// The last transaction of a batch stores its position, with the keys that have to be sent again.
/// Earlier ones may be repeated. So each batch counts once, however often it arrives.
///
/// Nothing expires here before the switch, because this clock may be wrong. The old shard sends its
/// expiries as deletions.
final class Landing {

    private static final String NOT_HERE =
            "NOTFILLING this member does not take the data of this move now";

    /// A key that expires within this time may be gone at a member whose clock is ahead.
    private static final long EXPIRY_MARGIN_MILLIS = 5_000;

    private static final Bytes CLEARED_BYTES = Bytes.of(64 << 10);

    /// The last applied batch of an old shard.
    record Position(String feed, long number, List<Location> again) {

        static Stored stored(Bytes source) {
            return new Stored(Move.POSITIONS, source);
        }

        static Position of(Bytes stored) {
            if (stored.length() == 0) {
                return new Position("", 0, List.of());
            }
            var in = new ByteReader(stored);
            return new Position(in.readText(), in.readVarint(), read(in));
        }

        Bytes bytes() {
            var out = new ByteWriter();
            out.writeText(feed);
            out.writeVarint(number);
            write(again, out);
            return out.toBytes();
        }
    }

    static void write(List<Location> keys, ByteWriter out) {
        for (var at : keys) {
            out.writeBytes(at.bucket());
            out.writeBytes(at.key());
        }
    }

    static List<Location> read(ByteReader in) {
        var keys = new ArrayList<Location>();
        while (in.remaining() > 0) {
            keys.add(new Location(in.readBytes(), in.readBytes()));
        }
        return keys;
    }

    private final ReplicaAccess replica;
    private final Replies replies;
    private final Request request;

    /// The step under which this member takes data.
    private final MoveFact filling;

    private final Stored position;

    /// The value of [#position] before the next transaction.
    private Bytes expected;

    /// @param source the old shard; empty for the keys that all shards get
    Landing(ReplicaAccess replica, Request request, String id, Bytes source) {
        this.replica = replica;
        this.request = request;
        replies = new Replies(replica);
        var view = replica.view();
        position = Position.stored(source);
        expected = position.get(view);
        filling =
                view.move()
                        .last()
                        .filter(fact ->
                                fact.phase() == MoveFact.Phase.FILLING
                                        && fact.id().equals(id)
                                        && view.move()
                                                .isLedBy(
                                                        fact.by().replica(),
                                                        view.membership().members()))
                        .orElseThrow(() -> new Failed(new Answer.Failure(NOT_HERE)));
    }

    /// Applies a batch unless it is applied, and returns its keys that have to be sent again.
    List<Location> apply(String feed, long number, List<Cargo> load) throws InterruptedException {
        var last = Position.of(expected);
        if (last.feed().equals(feed) && last.number() >= number) {
            return last.number() == number ? last.again() : List.of();
        }
        if (number != (last.feed().equals(feed) ? last.number() + 1 : 1)) {
            throw new Failed(
                    new Answer.Failure(ImportBatch.MOVED_ON + " this shard lacks earlier batches"));
        }
        if (number == 1) {
            var first = new Position(feed, 0, List.of()).bytes();
            run(List.of(), (batch, _) -> batch.advance(first));
            expected = first;
        }
        return apply(
                load, (batch, again) -> batch.advance(new Position(feed, number, again).bytes()));
    }

    /// @param end adds to the last transaction
    List<Location> apply(List<Cargo> load, BiConsumer<ImportBatch, List<Location>> end)
            throws InterruptedException {
        var together = new ArrayList<Cargo>();
        var answers = new ArrayList<CompletableFuture<Response>>();
        var expired = new LinkedHashSet<Location>();
        for (var cargo : load) {
            switch (cargo.kind()) {
                case ANSWER -> answers.add(replies.queue(remember(cargo)));
                case CLEAR -> clear(number(cargo, 0), number(cargo, 1));
                case CONCURRENT -> {
                    run(List.copyOf(together), (_, _) -> {});
                    together.clear();
                    assignConcurrently(cargo);
                    // An interactive transaction can't hold an expiry.
                    if (cargo.number() > 0 && cargo.number() <= replica.now().toEpochMilli()) {
                        expired.add(cargo.at());
                    }
                }
                case PORTION, BAN, EMPTY, COMMAND -> together.add(cargo);
            }
        }
        replica.flush();
        answers.forEach(response -> Replies.result(response.join()));
        var again = run(together, (batch, own) -> end.accept(batch, joined(own, expired)));
        return joined(again, expired);
    }

    private static List<Location> joined(List<Location> keys, Set<Location> more) {
        return Stream.concat(keys.stream(), more.stream()).distinct().toList();
    }

    private static long number(Cargo cargo, int index) {
        return cargo.words().get(index).integer().orElseThrow();
    }

    private static Intent remember(Cargo cargo) {
        Intent nothing = _ -> new Outcome.Done(Answer.OK);
        return nothing.once(new RequestId(cargo.words().getFirst()), _ -> cargo.words().getLast());
    }

    /// Runs cargo in one transaction, and returns the keys that have to be sent again.
    private List<Location> run(List<Cargo> load, BiConsumer<ImportBatch, List<Location>> end)
            throws InterruptedException {
        var again = new LinkedHashSet<Location>();
        requireDone(replies.update(intent(load, again, end)));
        return List.copyOf(again);
    }

    private static void requireDone(Object result) {
        if (result instanceof Answer.Failure failure) {
            throw new Failed(failure);
        }
    }

    private Intent intent(
            List<Cargo> load, Set<Location> again, BiConsumer<ImportBatch, List<Location>> end) {
        Intent intent =
                writing -> {
                    if (!Move.of(writing.read(Move.KEY)).last().equals(Optional.of(filling))
                            || !writing.next().replica().equals(filling.by().replica())) {
                        return new Outcome.Done(new Answer.Failure(NOT_HERE));
                    }
                    writing.conditions().holdExpiry(0);
                    var batch =
                            ImportBatch.begin(writing, request, position, expected).orElse(null);
                    if (batch == null) {
                        return new Outcome.Done(ImportBatch.MISPLACED);
                    }
                    again.clear(); // an intent may run twice
                    for (var cargo : load) {
                        var answer = again.contains(cargo.at()) ? Answer.OK : call(batch, cargo);
                        if (answer instanceof Answer.Failure(var error)) {
                            if (cargo.kind() != Cargo.Kind.COMMAND
                                    && !RefusalCode.NORIGHTS.marks(error)) {
                                return new Outcome.Refused(
                                        "the key '%s' in the bucket '%s': %s"
                                                .formatted(
                                                        Errors.shortened(cargo.at().key()),
                                                        Errors.shortened(cargo.at().bucket()),
                                                        error));
                            }
                            again.add(cargo.at());
                        }
                    }
                    end.accept(batch, List.copyOf(again));
                    return new Outcome.Done(Answer.OK);
                };
        return intent.holding(load.stream().mapToLong(Cargo::bytes).sum());
    }

    private static Answer call(ImportBatch batch, Cargo cargo) {
        var at = cargo.at();
        if (cargo.kind() == Cargo.Kind.PORTION) {
            var due = Bytes.of(cargo.number());
            return call(batch, at, "minidote.import", due, RestoreCommands.joined(cargo.words()));
        }
        if (cargo.kind() == Cargo.Kind.BAN) {
            RemovedElements.apply(batch.attempt(), cargo);
            return Answer.OK;
        }
        if (cargo.kind() == Cargo.Kind.EMPTY) {
            return call(batch, at, "minidote.clear", CLEARED_BYTES);
        }
        return cargo.number() > 0 && cargo.number() < batch.attempt().now() + EXPIRY_MARGIN_MILLIS
                ? Answer.error("the key may have expired")
                : call(batch, at.bucket(), cargo.words());
    }

    private static Answer call(ImportBatch batch, Location at, String command, Bytes... rest) {
        var words = new ArrayList<>(List.of(Bytes.of(command), at.bucket(), at.key()));
        words.addAll(List.of(rest));
        return call(batch, at.bucket(), words);
    }

    private static Answer call(ImportBatch batch, Bytes bucket, List<Bytes> words) {
        return batch.call(bucket, words, (_, usual) -> usual).orElse(Errors.SYNTAX);
    }

    /// All transactions begin before the first one commits, so a register keeps all their values.
    private void assignConcurrently(Cargo cargo) throws InterruptedException {
        var transactions = new ArrayList<Long>();
        try {
            for (var _ : cargo.words()) {
                var response =
                        replies.ask(answer ->
                                        replica.open(VectorClock.EMPTY, Replies.deadline(), answer))
                                .join();
                if (!(response instanceof Response.Opened opened)) {
                    throw new Failed(Errors.of(response));
                }
                transactions.add(opened.transaction());
            }
            for (var part : cargo.words()) {
                var one = new Cargo(Cargo.Kind.PORTION, cargo.at(), cargo.number(), List.of(part));
                var intent =
                        new MoveIntent(intent(List.of(one), new LinkedHashSet<>(), (_, _) -> {}));
                long transaction = transactions.removeLast();
                var response =
                        replies.ask(
                                answer -> replica.commit(transaction, List.of(), intent, answer));
                requireDone(Replies.result(response.join()));
            }
        } finally {
            transactions.forEach(transaction -> replica.abort(transaction, _ -> {}));
        }
    }

    /// Deletes the keys that an earlier feed has left in its slots.
    private void clear(long first, long last) throws InterruptedException {
        for (var bucket : replica.view().objects().buckets()) {
            var place = 0L;
            while (MovedKeys.areDivided(bucket)) {
                var keys = new ArrayList<Bytes>();
                var withExpired = replica.view().objects().bucket(bucket, HybridTime.ZERO);
                place = ImportBatch.nextKeys(withExpired, place, keys);
                delete(
                        keys.stream()
                                .map(key -> new Location(bucket, key))
                                .filter(at ->
                                        Limit.routingSlot(at) >= first
                                                && Limit.routingSlot(at) <= last)
                                .toList());
                if (place == 0) {
                    break;
                }
            }
        }
    }

    /// The rights of a `counter_b` may have to come from other members first.
    private void delete(List<Location> keys) throws InterruptedException {
        var deadline = Replies.deadline();
        var left = keys;
        while (!left.isEmpty()) {
            if (Instant.now().isAfter(deadline)) {
                throw new Failed(
                        "a counter_b can't be deleted without the rights of other members");
            }
            var load = new ArrayList<Cargo>();
            for (var at : left) {
                if (MovedKeys.size(replica.view(), at) >= Feed.LARGE) {
                    load.add(new Cargo(Cargo.Kind.EMPTY, at, 0, List.of()));
                }
                load.add(MovedKeys.deletion(at));
            }
            left = run(load, (_, _) -> {});
            if (!left.isEmpty()) {
                Thread.sleep(Replies.RETRY);
            }
        }
    }
}
