package io.minidote.doors.redis.move;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.budget.HeapFull;
import io.minidote.clock.ReplicaId;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.backup.RestoreCommands;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.ingest.ImportBatch;
import io.minidote.doors.redis.move.Replies.Failed;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.script.FunctionLibraries;
import io.minidote.move.MoveStep;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.WithCopyNeed;
import io.minidote.shard.Slots;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.MoveFact.Phase;
import io.minidote.state.View;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the requests of MINIDOTE.MOVE at one door.
///
/// - `STATE [milliseconds]` gives the phase, and the members that have not confirmed it within that
///   time.
/// - `STEP phase attempt id [word …]` takes a step.
/// - `NEXT`, `APPLY` and `DROP` fetch a batch, apply it, and end the feed.
/// - `SHARED`, `PUT` and `DELETE` read and change users, scripts and functions.
final class Mover {

    private static final Logger LOG = LoggerFactory.getLogger(Mover.class);

    /// A feed keeps old data, so it ends when no importer has used it for this time.
    private static final Duration LONGEST_BREAK = Duration.ofMinutes(15);

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    private final ReplicaAccess replica;
    private final Replies replies;
    private final long limit;
    private final int databases;

    // Guarded by this.
    private @Nullable Feed feed;
    private long usedAt;

    /// The reason why the latest feed was lost, until the next one begins.
    private String lost = "";

    Mover(DoorContext door) {
        replica = door.replica();
        replies = new Replies(replica);
        limit = door.options().limits().clientOutput();
        databases = door.databases();
    }

    Answer answer(Request request) {
        try {
            return switch (request.keyword(1)) {
                case "STATE" -> state(request.size() > 2 ? number(request, 2) : 0);
                case "STEP" -> step(request);
                case "SHARED" -> shared(number(request, 2));
                case "PUT" -> put(request, cargo(request, 3));
                case "DELETE" ->
                        put(
                                request,
                                List.of(
                                        MovedKeys.deletion(
                                                new Location(request.word(3), request.word(4)))));
                case "NEXT" -> next(request);
                case "DROP" -> drop();
                case "APPLY" -> apply(request);
                default -> Errors.SYNTAX;
            };
        } catch (Failed failed) {
            return failed.answer;
        } catch (HeapFull _) {
            if (!request.isKeyword(1, "NEXT")) {
                return Errors.HEAP_FULL;
            }
            drop(); // the feed lacks the cargo that had no room, so the copy begins again
            return new Answer.Failure(ImportBatch.MOVED_ON + " " + HeapFull.WHY);
        } catch (MalformedBytes
                | IndexOutOfBoundsException
                | IllegalArgumentException
                | NoSuchElementException wrong) {
            LOG.debug("a request of a move is malformed", wrong);
            return Errors.SYNTAX;
        } catch (InterruptedException | RuntimeException | OutOfMemoryError failed) {
            LOG.error("a request of a move has failed", failed);
            drop();
            return Answer.error("the move has failed at this node: " + failed);
        }
    }

    private static List<Cargo> cargo(Request request, int from) {
        var data = RestoreCommands.joined(request.from(from));
        request.release(from);
        Charges.bytes(data.length());
        return Cargo.readAll(data);
    }

    private static long number(Request request, int index) {
        return request.word(index).integer().stream().filter(n -> n >= 0).findAny().orElseThrow();
    }

    // --- both databases

    /// @param millis the maximum wait for the confirmations of all members
    private Answer state(long millis) throws InterruptedException {
        var self =
                (ReplicaId)
                        replies.update(
                                new WithCopyNeed(
                                        it -> new Intent.Outcome.Done(it.next().replica()),
                                        CopyNeed.NEVER));
        var end = System.nanoTime() + 1_000_000 * Math.min(millis, LONGEST_WAIT.toMillis());
        var view = replica.view();
        while (!missing(view).isEmpty() && System.nanoTime() - end < 0) {
            Thread.sleep(1);
            view = replica.view();
        }
        var move = view.move();
        var members = view.membership().members();
        var shards = replica.shards();
        var state = new LinkedHashMap<String, Answer>();
        state.put("phase", Answer.bulk(move.phase().name()));
        state.put("attempt", Answer.number(move.last().map(it -> it.attempt()).orElse(0L)));
        state.put("highest", Answer.number(move.attempt()));
        state.put("id", Answer.bulk(move.last().map(it -> it.id()).orElse("")));
        state.put("words", Answer.bulks(move.last().map(it -> it.words()).orElse(List.of())));
        state.put("leads", Answer.number(move.isLedBy(self, members) ? 1 : 0));
        state.put("missing", Answer.bulks(missing(view)));
        state.put("cluster", Answer.number(view.membership().cluster()));
        state.put("shard", Answer.bulk(shards == null ? "" : shards.own().name()));
        state.put("keys", Answer.number(keys(view)));
        state.put("databases", Answer.number(databases));
        state.put("used", Answer.number(usedDatabases(view)));
        state.put("map", Answer.bulks(shards == null ? List.of() : Move.words(shards.all())));
        state.put("names", Answer.bulks(names(view)));
        return Answer.pairs(state);
    }

    private static List<String> missing(View view) {
        return view.membership().members().stream()
                .filter(member -> !view.move().isConfirmedBy(member))
                .map(ReplicaId::name)
                .toList();
    }

    private static long keys(View view) {
        return view.objects().buckets().stream()
                .filter(bucket -> Slots.divide(bucket) || bucket.equals(FunctionLibraries.BUCKET))
                .mapToLong(bucket -> view.bucket(bucket).count())
                .sum();
    }

    /// The setting `databases` that its keys need.
    private long usedDatabases(View view) {
        return view.objects().buckets().stream()
                .filter(bucket -> view.bucket(bucket).count() > 0)
                .mapToLong(bucket -> bucket.integer().orElse(-1) + 1)
                .filter(count -> count <= databases)
                .max()
                .orElse(0);
    }

    /// The names that the clocks and tokens of this shard may contain, and the cuts of its
    /// forgotten replicas.
    private List<String> names(View view) {
        var names = new TreeSet<>(view.move().former());
        view.clock().replicas().forEach(each -> names.add(each.toString()));
        var membership = view.membership();
        var forgotten = new TreeSet<>(membership.members());
        forgotten.removeAll(membership.remaining());
        forgotten.addAll(membership.retired().keySet());
        for (var each : forgotten) {
            var reissued = membership.reissued().getOrDefault(each, 0L);
            names.add(each.toString());
            names.add(Move.cut(each, Math.max(view.clock().get(each), reissued)));
        }
        var shards = replica.shards();
        if (shards != null) {
            names.add(shards.own().name());
        }
        return List.copyOf(names);
    }

    /// STEP phase attempt id [word …]. The words of SEALED are the feeds of the old shards.
    private synchronized Answer step(Request request) throws InterruptedException {
        var phase = Phase.valueOf(request.keyword(2));
        var words = request.from(5).stream().map(Bytes::text).toList();
        var view = replica.view();
        for (var i = 0; phase == Phase.SEALED && i < words.size(); i++) {
            if (!Landing.Position.of(Landing.Position.stored(Bytes.of(i)).get(view))
                    .feed()
                    .equals(words.get(i))) {
                return Answer.error("another minidote import has begun the copy anew");
            }
        }
        var step =
                new MoveStep(
                        number(request, 3),
                        request.word(4).text(),
                        phase,
                        phase == Phase.SEALED ? List.of() : words);
        var ended = new ArrayList<Bytes>();
        if (phase == Phase.ARRIVED || phase == Phase.CANCELLED) {
            view.forEachKey(Move.POSITIONS, ended::add);
        }
        replies.update(writing -> {
            var outcome = step.on(writing);
            ended.forEach(source -> Landing.Position.stored(source).put(writing, Bytes.EMPTY));
            return outcome;
        });
        LOG.info("the move {} is {} in its attempt {}", step.id(), phase, step.attempt());
        return phase == Phase.MOVED ? drop() : Answer.OK;
    }

    /// SHARED most: bucket, key and cargo of each key that all shards get.
    private Answer shared(long most) {
        var view = replica.view();
        var found = new ArrayList<Bytes>();
        for (var bucket : view.objects().buckets()) {
            if (MovedKeys.areShared(bucket)) {
                var bytes = new LongAdder();
                view.forEachKey(
                        bucket, key -> bytes.add(MovedKeys.size(view, new Location(bucket, key))));
                Charges.bytes(2 * bytes.sum());
                view.forEachKey(
                        bucket,
                        key -> {
                            var out = new ByteWriter();
                            MovedKeys.whole(view, new Location(bucket, key), most)
                                    .forEachRemaining(cargo -> cargo.write(out));
                            found.addAll(List.of(bucket, key, out.toBytes()));
                        });
            }
        }
        return Answer.list(found, Answer.Bulk::new);
    }

    // --- the old database

    /// NEXT id most last-slots feed acknowledged complete [again …]
    private synchronized Answer next(Request request) throws InterruptedException {
        var lastSlots = List.of(request.word(4).text().split(",", Slots.COUNT));
        var plan =
                new Feed.Plan(
                        request.word(2).text(),
                        lastSlots.stream().map(Integer::valueOf).toList(),
                        number(request, 3));
        var move = replica.view().move();
        // A repeated switch asks for complete rounds, to fill a new shard that has lost its data.
        var refills = move.hasMoved() && (feed != null || number(request, 7) > 0);
        if (!move.takesReads() && !refills) {
            return new Answer.Failure("ENDED this database has moved, or is being filled");
        }
        if (feed != null && !feed.plan.move().equals(plan.move()) && isInUse()) {
            return Answer.error("another minidote import follows this database");
        }
        dropLost();
        var own = feed;
        var ended = lost;
        if (own == null || !own.plan.equals(plan)) {
            drop();
            own =
                    feed =
                            new Feed(
                                    replica,
                                    plan,
                                    limit,
                                    () -> ForkJoinPool.commonPool().execute(this::dropLost));
            endAfterBreak(own, LONGEST_BREAK.toNanos());
        }
        usedAt = System.nanoTime();
        var again = new ArrayList<Location>();
        request.from(8).forEach(keys -> again.addAll(Landing.read(new ByteReader(keys))));
        var acknowledged = own.id.equals(request.word(5).text()) ? number(request, 6) : 0;
        var ticket = number(request, 7) > 0 ? own.complete() : 0;
        try {
            return describe(own, own.next(acknowledged, again), ticket, ended);
        } catch (IOException failed) {
            if (own.lost().isEmpty()) {
                drop();
            }
            return Errors.loading("the changes of keys were lost: " + failed.getMessage());
        }
    }

    private static Answer describe(
            Feed feed, Feed.@Nullable Batch batch, long ticket, String ended) {
        var reply = new LinkedHashMap<String, Answer>();
        reply.put("feed", Answer.bulk(feed.id));
        reply.put("lost", Answer.bulk(ended));
        reply.put("ticket", Answer.number(ticket));
        reply.put("served", Answer.number(feed.served()));
        reply.put("copying", Answer.number(feed.isCopying() ? 1 : 0));
        reply.put("more", Answer.number(feed.hasMore() ? 1 : 0));
        reply.put("keys", Answer.number(feed.sentKeys()));
        reply.put("stale", Answer.number(feed.staleKeys()));
        reply.put("number", Answer.number(batch == null ? 0 : batch.number()));
        reply.put("loads", new Answer.Many(batch == null ? List.of() : batch.loads()));
        return Answer.pairs(reply);
    }

    private boolean isInUse() {
        return System.nanoTime() - usedAt < LONGEST_WAIT.toNanos();
    }

    private void endAfterBreak(Feed watched, long nanos) {
        var id = watched.id;
        var _ =
                ForkJoinPool.commonPool()
                        .schedule(() -> endIfUnused(id), nanos, TimeUnit.NANOSECONDS);
    }

    private synchronized void endIfUnused(String id) {
        if (feed != null && feed.id.equals(id)) {
            var left = usedAt + LONGEST_BREAK.toNanos() - System.nanoTime();
            if (left > 0) {
                endAfterBreak(feed, left);
            } else {
                drop();
            }
        }
    }

    /// A feed holds views, and a merge in place needs their memory.
    private synchronized void dropLost() {
        var why = feed == null ? "" : feed.lost();
        if (!why.isEmpty()) {
            drop();
            lost = why;
        }
    }

    private synchronized Answer drop() {
        lost = "";
        if (feed != null) {
            feed.close();
            feed = null;
        }
        return Answer.OK;
    }

    // --- the new database

    /// APPLY id source feed number data …: the keys that have to be sent again.
    private synchronized Answer apply(Request request) throws InterruptedException {
        var again =
                new Landing(replica, request, request.word(2).text(), request.word(3))
                        .apply(request.word(4).text(), number(request, 5), cargo(request, 6));
        var out = new ByteWriter();
        Landing.write(again, out);
        return new Answer.Bulk(out.toBytes());
    }

    /// PUT id data …, and DELETE id bucket key: change a key that all shards get.
    private synchronized Answer put(Request request, List<Cargo> load) throws InterruptedException {
        new Landing(replica, request, request.word(2).text(), Bytes.EMPTY)
                .apply(load, (_, _) -> {});
        return Answer.OK;
    }
}
