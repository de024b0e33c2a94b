package io.minidote.search.mistakes;

import io.minidote.api.AddWins;
import io.minidote.api.Database;
import io.minidote.api.Entries;
import io.minidote.api.EventLog;
import io.minidote.api.Items;
import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.api.Scores;
import io.minidote.api.Text;
import io.minidote.api.Watch;
import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.replica.Watched;
import io.minidote.search.Search;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Two replicas, and the objects on which a test calls methods. The second replica must be able to
/// apply every update that the first one accepts.
final class Fixture implements AutoCloseable {

    static final int LONGEST_VALUE = 4096;

    final Minidote db;
    final Samples samples;
    private final Minidote peer;
    private final Search search;
    private int keys;

    Fixture(Path folder) {
        var cluster =
                Minidote.inMemory(
                        List.of("a", "b"),
                        Configuration.defaults()
                                .with(Setting.LIMIT_VALUE, (long) LONGEST_VALUE)
                                .with(Setting.STRONG_TIMEOUT, Duration.ofMinutes(1))
                                // Only the clocks of a stranger wait for this.
                                .with(Setting.SESSION_TIMEOUT, Duration.ofMillis(20)));
        db = cluster.getFirst();
        peer = cluster.getLast();
        search = Search.open(db);
        search.create("1", "1", "SCHEMA", "1", "TAG");
        db.makeStrong("1", "1*");
        samples = new Samples(db, folder);
    }

    /// An object of a type. Handles come from `source`, and have a new key with some data.
    Object receiver(Class<?> type, Database source) throws Throwable {
        var key = "key " + ++keys;
        var factory = factory(type);
        if (factory.isPresent()) {
            fill(source, key, type);
            return factory.get().invoke(source, "0", key);
        }
        for (var handle :
                List.of(Text.class, AddWins.class, Items.class, Scores.class, Entries.class)) {
            for (var method : handle.getMethods()) {
                if (method.getName().equals("as") && method.getReturnType() == type) {
                    return method.invoke(receiver(handle, source), Calls.valid(method, samples));
                }
            }
        }
        return switch (type.getSimpleName()) {
            case "Session" -> db.session();
            case "Transaction" -> db.transaction();
            case "Earlier" -> db.at(VectorClock.EMPTY);
            case "Reader" -> ((EventLog) receiver(EventLog.class, source)).reader();
            case "RateLimit" -> db.rateLimit("0", key, 10, Duration.ofHours(1));
            case "FencedLock" ->
                    db.lock("1", "1" + key, Duration.ofHours(1), Duration.ofMinutes(1));
            case "Watch" -> watchWithEvent(key);
            case "Search" -> search;
            default -> samples.valid(type, "");
        };
    }

    /// The method of [Database] that returns handles of a type.
    static Optional<Method> factory(Class<?> type) {
        return Stream.of(Database.class.getMethods())
                .filter(method -> method.getReturnType() == type && method.getParameterCount() == 2)
                .findAny();
    }

    static void fill(Database source, String key, Class<?> type) {
        switch (type.getSimpleName()) {
            case "Items", "Sequence" -> source.sequence("0", key).insert(0, "1", "2", "3");
            case "Document", "JsonDocument" -> source.json("0", key).set("$", "[1,2,3]");
            case "Scores", "ScoredSet" -> source.sortedSet("0", key).add("1", Double.MAX_VALUE);
            case "Bounded", "BoundedCounter" -> source.boundedCounter("0", key).increment(5);
            case "Text", "StringValue", "Lifetime", "Expiry" -> source.string("0", key).assign("1");
            case "Entries", "RecursiveResetMap" -> source.map("0", key).string("1").assign("1");
            case "EventLog", "EntryStream" -> {
                var stream = new Key<>(Bytes.of("0"), Bytes.of(key), EntryStream.TYPE);
                var one = Bytes.of("1");
                source.update(
                        stream, new StreamOperation.Add(new StreamId(1, 1), List.of(one, one)));
                source.update(stream, new StreamOperation.CreateGroup(one, StreamId.ZERO));
                source.update(stream, new StreamOperation.Deliver(one, one, 1, true));
            }
            default -> {}
        }
    }

    private Watch watchWithEvent(String key) {
        var watch = db.watch(List.of(new Watched.OfKey(Bytes.of("0"), Bytes.of(key))));
        db.counter("0", key).increment(1);
        return watch;
    }

    /// Throws unless the first replica takes an update. This also ends the turns of earlier calls.
    void demandServing() {
        db.counter("0", "probe").increment(1);
    }

    /// Waits until the second replica has all updates.
    void demandReplicated() {
        var session = db.session();
        session.counter("0", "probe").increment(1);
        var end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            try {
                peer.readObjects(List.of(), session.clock());
                return;
            } catch (NotDone.Late late) {
                if (System.nanoTime() - end > 0) {
                    throw late;
                }
            }
        }
    }

    @Override
    public void close() {
        db.close();
        peer.close();
    }
}
