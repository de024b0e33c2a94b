package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.client.CommandFailed;
import io.minidote.client.RespConnection;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Pieces;
import io.minidote.doors.redis.ingest.JsonDialect;
import io.minidote.doors.redis.ingest.ValueDigest;
import io.minidote.doors.redis.rdb.BadInput;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.migration.load.Overload;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compares the keys of one source with their copies while both run, and copies the different ones
/// again.
///
/// It takes turns with the [CommandStream]: a [KeyReading] tells the offset of its values, and the
/// shards are asked for their [ValueDigest]s when they have the commands up to exactly that offset.
/// It compares all keys or a sample when the switch asks, and those of [Doubts] at once.
final class Comparison implements AutoCloseable {

    /// Content that expires this soon after its reading counts as gone.
    private static final long EXPIRING_MILLIS = 2_000;

    /// Redis before 7 passes on expiries as durations, so a copy expires later by the lag.
    private static final long LATE_MILLIS = 1_000;

    /// Beyond this number of doubtful keys, all keys are compared.
    private static final int MOST_DOUBTS = 100_000;

    // A reading blocks the source, and waits in its memory. So its keys follow from their size.
    private static final int FEWEST_KEYS = 4;
    private static final int MOST_KEYS = 256;
    private static final long USUAL_BYTES = 1 << 20;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private record Value(long digest, long expires) {
        boolean isGone(long cutoff) {
            return digest == ValueDigest.ABSENT || (expires != Item.NEVER && expires <= cutoff);
        }
    }

    private record Link(RespConnection connection, DumpReader dumps) {}

    private final Loader loader;
    private final Load load;

    /// The keys to compare next, and those to copy. Each stays until that is done.
    private final Set<KeyName> doubtful = new LinkedHashSet<>();

    private final Set<KeyName> differing = new LinkedHashSet<>();

    private @Nullable Survey survey;

    /// Whether doubts were dropped, so that only a survey of all keys settles them.
    private boolean hasLostDoubts;

    /// The latest request of the switch.
    private String request = "";

    private boolean isAnswered;

    private @Nullable Link link;
    private @Nullable KeyReading reading;
    private boolean isCopying;
    private boolean isSurveysTurn;
    private int keysAtOnce = FEWEST_KEYS;
    private long bytesBefore;

    /// Waiting commands go first until this time, so that they get three quarters of it.
    private long commandsUntil = System.nanoTime();

    private long notBefore = System.nanoTime();

    Comparison(Loader loader) {
        this.loader = loader;
        load = loader.load;
    }

    /// Whether keys may differ that no request of the switch needs to find.
    boolean isUnsure() {
        return hasLostDoubts || !doubtful.isEmpty() || !differing.isEmpty();
    }

    /// Whether the next [#step] has work without further commands.
    boolean isReady() {
        return reading == null
                && (survey != null || isUnsure())
                && System.nanoTime() - notBefore >= 0;
    }

    void doubtAll() {
        close();
        doubtful.clear();
        hasLostDoubts = true;
        survey = new Survey(loader, Long.MAX_VALUE);
    }

    /// Takes note of the next command.
    ///
    /// @return false if the shards can't run it, so that its keys are copied in its place
    boolean admits(Item item, JsonDialect dialect) {
        if (!(item instanceof Item.Call)) {
            return true;
        }
        var isWithheld = load.router.isAcrossSlots(item) || mayGoWrong(item, dialect);
        doubt(isWithheld || !dialect.isCertain(item) ? Doubts.keys(item) : Doubts.uncertain(item));
        if (survey != null || isUnsure()) {
            var connected = Doubts.connected(item);
            if (connected.stream().anyMatch(this::isSuspect)) {
                doubt(connected);
            } else if (survey != null) {
                survey.repeat(connected);
            }
            if (Loader.command(item).equals("SWAPDB") || doubtful.size() > MOST_DOUBTS) {
                doubtAll();
            }
        }
        return !isWithheld;
    }

    /// A command on a document that lacks an earlier one may fail, and would count as skipped.
    private boolean mayGoWrong(Item item, JsonDialect dialect) {
        return dialect.concerns(item)
                && !JsonDialect.assignsRoot(item)
                && (!dialect.isCertain(item)
                        || isUnsure() && Doubts.keys(item).stream().anyMatch(this::isSuspect));
    }

    private boolean isSuspect(KeyName name) {
        return doubtful.contains(name) || differing.contains(name);
    }

    private void doubt(List<KeyName> keys) {
        keys.stream()
                .filter(name -> name.database() >= 0 && name.database() < load.router.databases())
                .forEach(doubtful::add);
    }

    /// Does a bounded part of the work, between two transactions of the source.
    ///
    /// @param position the end of the commands that the loader has
    /// @param isIdle whether no further commands wait
    /// @param commit waits until the shards have these commands
    void step(SourceServer source, Position position, boolean isIdle, Runnable commit) {
        var open = load.findings.open();
        if (!open.isEmpty() && !open.equals(request)) {
            request = open;
            isAnswered = false;
            close();
            survey =
                    new Survey(
                            loader, hasLostDoubts ? Long.MAX_VALUE : ComparisonReport.sample(open));
        }
        try {
            if (isReady() && (isIdle || System.nanoTime() - commandsUntil >= 0)) {
                var began = System.nanoTime();
                begin(source);
                var ended = System.nanoTime();
                commandsUntil = ended + 3 * (ended - began);
            }
            if (reading != null) {
                take(reading, position, commit);
            }
        } catch (IOException _) {
            close();
            notBefore = System.nanoTime() + RETRY_AFTER.toNanos();
        } catch (ImportFailed | CommandFailed | BadInput failed) {
            load.requireRunning();
            giveUp(String.valueOf(failed.getMessage()), position);
        }
    }

    /// The import continues. Keys that may be wrong count as skipped.
    private void giveUp(String cause, Position position) {
        close();
        load.findings.fail(cause);
        doubtful.addAll(differing);
        if (hasLostDoubts) {
            doubtful.add(new KeyName(0, Bytes.of("*")));
        }
        for (var name : doubtful) {
            loader.add(
                    Item.skipped(
                            name.database(),
                            name.key(),
                            "it may differ, and can't be compared: " + cause),
                    position);
        }
        doubtful.clear();
        differing.clear();
        hasLostDoubts = false;
        survey = null;
    }

    private void begin(SourceServer source) throws IOException {
        if (link == null) {
            link = connect(source);
        }
        isCopying = !differing.isEmpty();
        // A copy takes no turn: it would take each of the survey's, if all doubtful keys differ.
        isSurveysTurn ^= !isCopying;
        Set<KeyName> keys = isCopying ? differing : doubtful;
        if (!isCopying && survey != null && (isSurveysTurn || doubtful.isEmpty())) {
            keys = survey.next(source, link.connection());
            if (survey.isOver()) {
                survey = null;
                hasLostDoubts = false;
                if (!isAnswered) {
                    isAnswered = true;
                    load.findings.finish(request);
                }
            }
        }
        if (!keys.isEmpty()) {
            var database = keys.iterator().next().database();
            var page =
                    keys.stream()
                            .filter(name -> name.database() == database)
                            .limit(keysAtOnce)
                            .toList();
            bytesBefore = link.dumps().in.position();
            reading =
                    new KeyReading(
                            source,
                            link.connection(),
                            link.dumps(),
                            page,
                            load.sources.isCluster());
        }
    }

    private Link connect(SourceServer source) throws IOException {
        var connection = source.connect();
        try {
            // A server may refuse both.
            connection.call(
                    "CLIENT", "NO-TOUCH", "ON"); // reading a key is no use of it for eviction
            connection.call("READONLY"); // a primary of a cluster may have become a replica
            return new Link(connection, new DumpReader(source, connection, loader, _ -> {}));
        } catch (IOException lost) {
            connection.close();
            throw lost;
        }
    }

    /// Takes the values whose offset the import has reached.
    private void take(KeyReading values, Position position, Runnable commit) throws IOException {
        var dumps = Objects.requireNonNull(link).dumps();
        var read = new LinkedHashMap<KeyName, Value>();
        var cutoff = 0L;
        for (var moment = values.moment(); moment != null; moment = values.moment()) {
            if (!moment.history().equals(position.source())
                    || moment.offset() < position.offset()) {
                throw new IOException("the source has another history");
            }
            if (moment.offset() > position.offset()) {
                break;
            }
            cutoff = cutoff == 0 ? moment.millis() + EXPIRING_MILLIS : cutoff;
            var digest = new ValueDigest(cutoff);
            for (var name : moment.keys()) {
                if (isCopying) {
                    copy(dumps, name, moment.millis(), position);
                } else {
                    digest(dumps, name, moment.millis(), digest)
                            .ifPresentOrElse(value -> read.put(name, value), () -> settle(name));
                }
            }
            values.advance();
        }
        if (!read.isEmpty()) {
            commit.run();
            compare(read, cutoff, dumps.tellsTimes ? 0 : LATE_MILLIS);
        }
        if (values.moment() == null) {
            reading = null;
            var bytes = dumps.in.position() - bytesBefore;
            keysAtOnce =
                    Math.clamp(
                            bytes > USUAL_BYTES
                                    ? keysAtOnce / 4
                                    : bytes < USUAL_BYTES / 2 ? 2L * keysAtOnce : keysAtOnce,
                            FEWEST_KEYS,
                            MOST_KEYS);
        }
    }

    /// Empty for a key that Minidote can't hold. The import has reported it.
    private static Optional<Value> digest(
            DumpReader dumps, KeyName name, long now, ValueDigest digest) throws IOException {
        var last = new Item.Data[1];
        dumps.read(
                name,
                now,
                item -> {
                    last[0] = (Item.Data) item;
                    digest.add(last[0].piece());
                });
        var value =
                new Value(
                        digest.end(),
                        last[0] == null ? Item.NEVER : Math.min(last[0].expires(), Expiry.LATEST));
        return last[0] != null && last[0].piece().verb() == Pieces.Verb.SKIPPED
                ? Optional.empty()
                : Optional.of(value);
    }

    private void compare(Map<KeyName, Value> read, long cutoff, long tolerance) {
        for (var shard = 0; shard < load.pipelines.size(); shard++) {
            var owner = load.router.shards().get(shard);
            var keys =
                    read.keySet().stream()
                            .filter(name -> owner.owns(Slots.of(name.key())))
                            .toList();
            if (keys.isEmpty()) {
                continue;
            }
            var words =
                    new ArrayList<>(
                            List.of(
                                    TargetNode.INGEST,
                                    "DIGEST",
                                    "" + cutoff,
                                    "" + keys.getFirst().database()));
            keys.forEach(name -> words.add(name.word()));
            var reply =
                    load.ask(
                            shard,
                            node ->
                                    Overload.outlast(
                                            node.call(words),
                                            Overload.PATIENCE,
                                            text -> loader.progress.note("%s", text),
                                            () -> node.call(words)));
            var numbers = reply.orFail().many().iterator();
            for (var name : keys) {
                var here = new Value(numbers.next().number(), numbers.next().number());
                var there = Objects.requireNonNull(read.get(name));
                if (!(here.isGone(cutoff) && there.isGone(cutoff))
                        && (here.digest() != there.digest()
                                || Math.abs(here.expires() - there.expires()) > tolerance)) {
                    differs(name);
                }
            }
        }
        read.keySet().forEach(this::settle);
    }

    /// A doubtful key is expected to differ.
    private void differs(KeyName name) {
        if (differing.add(name) && !doubtful.contains(name)) {
            load.findings.differs(name);
            loader.progress.note("%s differs from the source; copying it again", name);
        }
    }

    private void settle(KeyName name) {
        doubtful.remove(name);
        if (survey != null) {
            survey.settle(name);
        }
    }

    /// A large key takes several transactions, so their position stays unsure.
    private void copy(DumpReader dumps, KeyName name, long now, Position position)
            throws IOException {
        var at = position.unsure(true);
        loader.add(new Item.Call(name.database(), List.of(Bytes.of("DEL"), name.key())), at);
        dumps.read(name, now, item -> loader.add(item, at));
        differing.remove(name);
        doubtful.remove(name);
    }

    /// Gives up the connection and its reading. The work stays.
    @Override
    public void close() {
        if (link != null) {
            link.connection().close();
        }
        link = null;
        reading = null;
    }
}
