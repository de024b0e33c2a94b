package io.minidote.cli.importing;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.cli.importing.Position.Phase;
import io.minidote.doors.redis.ingest.Ingest;
import io.minidote.doors.redis.ingest.Items;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbValue;
import io.minidote.local.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Sends items to a node, in a pipeline of transactions that each store their end position.
public final class Loader extends Destination {

    /// The treatment of keys that the cluster has before the import.
    public enum Existing {
        REFUSE,
        REPLACE,
        FLUSH
    }

    static final String RESUME = "to resume, repeat the command without --flush";

    /// Maximum unanswered transactions.
    private static final int WINDOW = 8;

    private static final int NO_HOLD = -1;

    /// The weight of a command without its words.
    private static final int CALL_WEIGHT = 400;

    /// Commands whose effects can be far larger than their words. Each ends its transaction.
    private static final Pattern COPYING =
            Pattern.compile("COPY|MOVE|RENAME.*|SORT|SWAPDB|BITOP|GEORADIUS.*|.*STORE");

    private final TargetNode node;
    private Existing existing;

    private final ByteWriter batch = new ByteWriter();
    private long weight;
    private @Nullable Item first;

    /// The name of the first item in each unanswered transaction.
    private final Deque<String> unanswered = new ArrayDeque<>();

    /// The position of the latest transaction, with a serial number that no other one has.
    private String token = "";

    private long serial = ThreadLocalRandom.current().nextLong();
    private long hold = NO_HOLD;

    public Loader(TargetNode node, Existing existing, Progress progress) {
        super(node.capacity(), progress);
        this.node = node;
        this.existing = existing;
    }

    Existing existing() {
        return existing;
    }

    /// Lets the next import begin by deleting all keys.
    void startOver() {
        existing = Existing.FLUSH;
    }

    /// The position of the import to resume, if there is one.
    ///
    /// @throws ImportFailed if no import may run
    Optional<Position> unfinished() {
        drain();
        var state = node.state();
        if (existing == Existing.FLUSH) {
            return Optional.empty();
        }
        if (!state.obstacle().isEmpty()) {
            throw cannotResume(state.obstacle());
        }
        token = state.token();
        if (token.isEmpty() && existing == Existing.REFUSE) {
            var keys = node.info("keyspace").keys();
            var libraries = node.call("FUNCTION", "LIST").many().size();
            if (keys + libraries > 0) {
                throw new ImportFailed(
                        String.format(
                                Locale.ROOT,
                                "the cluster already has %,d keys and %,d libraries, so nothing was imported: --replace overwrites those of the same name, --flush deletes all",
                                keys,
                                libraries));
            }
        }
        return state.position();
    }

    private static ImportFailed cannotResume(String why) {
        return new ImportFailed(
                "the cluster has an unfinished import that can't be resumed: %s. --flush deletes all keys and begins again; --abandon ends it and keeps them"
                        .formatted(why));
    }

    @Override
    Position begin(Position start, boolean hasCommands) {
        if (hasCommands && existing == Existing.REPLACE) {
            throw new ImportFailed(
                    "--replace can't import commands, because other keys would change their results; import an RDB file");
        }
        batch.clear();
        weight = 0;
        first = null;
        hold = hasCommands ? 0 : NO_HOLD;
        var stored = unfinished().orElse(null);
        if (stored == null) {
            // Commands would also see keys that have expired.
            return beginAnew(start, existing == Existing.FLUSH || hasCommands);
        }
        if (!stored.isOf(start)) {
            throw cannotResume(
                    stored.phase() == Phase.FLUSH
                            ? "it had not deleted all keys yet"
                            : "it had another source or other options, or the source has changed or restarted");
        }
        if (start.phase() != Phase.SNAPSHOT && start.phase() != Phase.SHARED_SNAPSHOT) {
            progress.note("resuming the unfinished import");
            return stored;
        }
        if (start.phase() == Phase.SNAPSHOT && node.info("keyspace").keys() > stored.offset()) {
            throw cannotResume("other clients have added keys");
        }
        progress.note("the snapshot was interrupted; copying a new one");
        return beginAnew(start, start.phase() == Phase.SNAPSHOT);
    }

    private Position beginAnew(Position start, boolean deletes) {
        node.endImport();
        token = "";
        if (deletes) {
            beginFlush();
            clear(0, capacity.databases());
            node.call("FUNCTION", "FLUSH");
            existing = Existing.REFUSE;
        }
        commit(start);
        return start;
    }

    /// Lets the node refuse the import before any key is deleted. A full node has no room for the
    /// position, and is flushed without one.
    private void beginFlush() {
        send(new Position(Phase.FLUSH, "-", 0, 0));
        var reply = node.receive();
        if (reply.failsWith("OOM")) {
            unanswered.clear();
            token = "";
        } else {
            accept(reply);
        }
    }

    private void clear(long from, long to) {
        for (var database = from; database < Math.min(to, capacity.databases()); database++) {
            var cursor = 0L;
            do {
                cursor =
                        node.call(TargetNode.INGEST, "CLEAR", token, "" + database, "" + cursor)
                                .number();
            } while (cursor != 0);
        }
    }

    /// Declares that the source ran all further commands after this time.
    void advance(long millis) {
        hold = Math.max(hold, millis);
    }

    /// The name of a command in capital letters; empty for data.
    private static String command(Item item) {
        return item instanceof Item.Call
                ? item.words().getFirst().text().toUpperCase(Locale.ROOT)
                : "";
    }

    static boolean isFlush(Item item) {
        var command = command(item);
        return command.equals("FLUSHALL") || command.equals("FLUSHDB");
    }

    @Override
    void add(Item item, Position before) {
        if (isFlush(item)) {
            // It takes many transactions, and is repeated after an interruption.
            commit(before);
            progress.count(item);
            var all = command(item).equals("FLUSHALL");
            clear(all ? 0 : item.database(), all ? capacity.databases() : item.database() + 1);
        } else {
            addTogether(List.of(item), before);
        }
    }

    /// Puts items into one transaction.
    void addTogether(List<Item> items, Position before) {
        var more = 0L;
        for (var item : items) {
            more += weight(item);
        }
        if (weight > 0 && weight + more > capacity.batch()) {
            send(before);
        }
        weight += more;
        for (var item : items) {
            first = first == null ? item : first;
            progress.count(item);
            Items.write(item, batch);
        }
    }

    /// An estimate of the item's bytes in a transaction, where each effect may repeat the key.
    long weight(Item item) {
        var words = item.words();
        var key =
                item instanceof Item.Data data
                        ? data.key()
                        : words.get(Math.min(1, words.size() - 1));
        var sum = (long) words.size() * (RdbValue.WORD_WEIGHT + key.length());
        for (var word : words) {
            sum += word.length();
        }
        return item instanceof Item.Data
                ? sum
                : sum + (COPYING.matcher(command(item)).matches() ? capacity.batch() : CALL_WEIGHT);
    }

    /// Sends the waiting items, and waits until all are on the node's disk.
    void commit(Position reached) {
        send(reached);
        drain();
    }

    private void send(Position reached) {
        var next = reached.text() + " " + serial++;
        var words =
                new ArrayList<>(
                        List.of(TargetNode.INGEST, "APPLY", token, next, Long.toString(hold)));
        var bytes = batch.toArray();
        for (var at = 0; at == 0 || at < bytes.length; at += capacity.word()) {
            words.add(
                    new String(
                            bytes,
                            at,
                            Math.min(capacity.word(), bytes.length - at),
                            StandardCharsets.ISO_8859_1));
        }
        node.send(words);
        unanswered.add(first == null ? "the next item" : Items.name(first));
        var window = bytes.length > capacity.batch() ? 1 : WINDOW;
        token = next;
        batch.clear();
        weight = 0;
        first = null;
        while (unanswered.size() > window) {
            accept(node.receive());
        }
    }

    private void drain() {
        while (!unanswered.isEmpty()) {
            accept(node.receive());
        }
    }

    private void accept(Reply reply) {
        var place = unanswered.remove();
        if (reply.failsWith(Ingest.MOVED_ON)) {
            unanswered.forEach(_ -> node.receive());
            throw node.state().token().isEmpty()
                    ? new ImportFailed(
                            ImportFailed.Reason.ENDED,
                            "the import was ended by --switch or --abandon")
                    : new ImportFailed("another importer has taken over");
        }
        if (reply instanceof Reply.Failure(var error)) {
            throw new ImportFailed(
                    "the node refused the data from %s on: %s. Earlier data is imported; %s"
                            .formatted(place, error, RESUME));
        }
        for (var skipped : reply.texts()) {
            progress.note(
                    "skipped %s", Bytes.owning(skipped.getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    @Override
    boolean finish(Position end) {
        commit(end);
        var skipped = node.state().skipped();
        node.endImport();
        progress.say(
                "imported %s%s",
                progress.counts(),
                skipped == 0
                        ? ""
                        : String.format(Locale.ROOT, ", except %,d that were skipped", skipped));
        return skipped == 0;
    }
}
