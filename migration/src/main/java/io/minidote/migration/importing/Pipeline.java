package io.minidote.migration.importing;

import io.minidote.base.ByteWriter;
import io.minidote.base.Latin1;
import io.minidote.client.Reply;
import io.minidote.doors.redis.ingest.ImportBatch;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.Overload;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.Window;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The transactions of an import at one shard. Each stores the positions of all sources.
final class Pipeline {

    static final String RESUME = "to resume, repeat the command without --flush";

    /// The weight of a transaction without its items.
    private static final int EMPTY_WEIGHT = 1 << 10;

    /// An unanswered transaction.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Sent(@Nullable Item first, List<String> words, byte[] data) {}

    final TargetNode node;

    /// The position of each source after the waiting items.
    final Position[] positions;

    private final Capacity capacity;
    private final int databases;
    private final String layout;
    private final Progress progress;

    private final ByteWriter batch = new ByteWriter();
    private long weight;
    private @Nullable Item first;
    private final Window<Sent> window;

    /// The positions of the latest transaction, with a serial number that no other one has.
    private String token = "";

    Trail trail = new Trail();

    Pipeline(TargetNode node, Router.Limits limits, Sources sources, Progress progress) {
        this.node = node;
        capacity = limits.capacity();
        databases = limits.databases();
        this.progress = progress;
        window = new Window<>(node.connection(), this::accept);
        layout = sources.layout();
        positions = Collections.nCopies(sources.count(), Position.NONE).toArray(Position[]::new);
    }

    /// Continues the import that the node has stored.
    void resume(String stored, List<Position> reached) {
        token = stored;
        trail.resume(stored);
        Arrays.setAll(positions, reached::get);
    }

    /// Ends the import that the node has stored.
    void end() {
        node.endImport();
        token = "";
        Arrays.fill(positions, Position.NONE);
    }

    /// Whether a transaction of the import was sent.
    boolean isBegun() {
        return !token.isEmpty();
    }

    boolean hasRoom(long more) {
        return weight == 0 || weight + more <= capacity.batch();
    }

    void add(Item item, long itemWeight) {
        first = first == null ? item : first;
        weight += itemWeight;
        ItemCodec.write(item, batch);
    }

    /// Sends the waiting items as one transaction.
    void send(long hold) {
        var next = new StringJoiner(";").add(layout);
        for (var position : positions) {
            next.add(position.text());
        }
        if (first != null) {
            trail.change();
        }
        var before = token;
        token = next.add(Long.toString(trail.next())).toString();
        var words = List.of(TargetNode.INGEST, "APPLY", before, token, Long.toString(hold));
        try {
            var data = batch.toArray();
            node.connection().send(words, data, capacity.word());
            window.add(new Sent(first, words, data), weight + EMPTY_WEIGHT);
        } catch (IOException lost) {
            throw node.lost(lost);
        }
        batch.clear();
        weight = 0;
        first = null;
    }

    /// Lets the node refuse the import before any key is deleted. A full node has no room for the
    /// positions, and is flushed without them.
    void beginFlush(long hold) {
        Arrays.fill(positions, Position.FLUSH);
        send(hold);
        Arrays.fill(positions, Position.NONE);
        drain((sent, firstReply) -> {
            var reply = outlast(sent, firstReply);
            if (reply.failsWith("OOM")) {
                token = "";
            } else {
                check(sent, reply);
            }
        });
    }

    /// Deletes the keys of the databases from `from` to before `to`.
    ///
    /// @param slots null for all
    void clear(long from, long to, @Nullable BitSet slots) {
        trail.change();
        for (var database = from; database < Math.min(to, databases); database++) {
            var cursor = 0L;
            do {
                var words =
                        new ArrayList<>(
                                List.of(
                                        TargetNode.INGEST,
                                        "CLEAR",
                                        token,
                                        "" + database,
                                        "" + cursor));
                if (slots != null) {
                    words.add(new String(slots.toByteArray(), StandardCharsets.ISO_8859_1));
                }
                cursor = node.call(words.toArray(String[]::new)).number();
            } while (cursor != 0);
        }
    }

    /// Waits until the sent transactions are on the node's disk.
    void drain() {
        drain(this::accept);
    }

    private void drain(BiConsumer<Sent, Reply> receiver) {
        try {
            window.drain(receiver);
        } catch (IOException lost) {
            throw node.lost(lost);
        }
    }

    /// The same after a failure, so that the next importer reads the final position.
    void settle() {
        try {
            window.drain((_, reply) -> noteSkipped(reply));
        } catch (IOException _) {
            // The first failure is reported.
        }
    }

    /// After an [Overload] the node has refused the later transactions too, because they name the
    /// position of this one.
    private void accept(Sent sent, Reply reply) {
        if (!Overload.marks(reply)) {
            check(sent, reply);
            return;
        }
        var later = new ArrayList<Sent>();
        drain((each, _) -> later.add(each));
        check(sent, outlast(sent, reply));
        later.forEach(each -> check(each, outlast(each, repeat(each))));
    }

    /// No other transaction may be under way.
    private Reply outlast(Sent sent, Reply reply) {
        return Overload.outlast(
                reply, Overload.PATIENCE, text -> progress.note("%s", text), () -> repeat(sent));
    }

    private Reply repeat(Sent sent) {
        return node.ask(connection -> {
            connection.send(sent.words(), sent.data(), capacity.word());
            connection.flush();
            return connection.receive();
        });
    }

    private void check(Sent sent, Reply reply) {
        node.requireRunning(reply);
        if (reply.failsWith(ImportBatch.MOVED_ON)) {
            settle();
            throw node.state().token().isEmpty()
                    ? new ImportFailed(
                            ImportFailed.Reason.ENDED,
                            "the import was ended by --switch or --abandon")
                    : new ImportFailed("another importer has taken over");
        }
        if (reply instanceof Reply.Failure(var error)) {
            throw new ImportFailed(
                    "the node refused the data from %s on: %s%s. Earlier data is imported; %s"
                            .formatted(
                                    sent.first() == null
                                            ? "the next item"
                                            : ItemCodec.name(sent.first()),
                                    error,
                                    node.shard().place(),
                                    RESUME));
        }
        noteSkipped(reply);
    }

    private void noteSkipped(Reply reply) {
        if (reply instanceof Reply.Many(var all)) {
            for (var skipped : all) {
                progress.note("skipped %s", Latin1.bytes(skipped.text()));
            }
        }
    }
}
