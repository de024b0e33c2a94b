package io.minidote.doors.redis.connection;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.budget.HeapFull;
import io.minidote.codec.ClockText;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Description;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.data.Payload;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.rdb.RdbValue;
import io.minidote.doors.users.StarterData;
import io.minidote.doors.users.Users;
import io.minidote.membership.HeldScope;
import io.minidote.membership.Upgrade;
import io.minidote.scope.FirstGrants;
import io.minidote.state.View;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// MINIDOTE.EXPORT: returns the data of all keys at one moment, in several replies.
///
/// An export keeps one view, so its replies belong to one causal cut, however long the client
/// takes. It belongs to its connection, and is released with it.
///
/// A list of the present keys reads the newest view for each reply. A restore deletes the listed
/// keys, and needs their memory.
public final class BackupReads {

    /// A reply ends after the entry with which it reaches this size or number of entries.
    private static final long REPLY_BYTES = 1 << 20;

    private static final int REPLY_ENTRIES = 1_000;

    /// With PARTS, a longer string is divided.
    private static final long LARGEST_WHOLE = 8 << 20;

    /// Estimates for the progress: a lighter key is a record of its data and this overhead; a word
    /// has its own.
    private static final long LARGEST_RECORD = 4 << 10;

    private static final long RECORD_OVERHEAD = 48;
    private static final long WORD_OVERHEAD = 10;

    /// Keeps a high estimate from reaching the total before the last key.
    private static final long LIGHTEST_KEY = 32;

    /// The bytes of a request or transaction that are not available to its portion.
    private static final int HEADER_BYTES = 512;

    /// The limit of a member that has not announced its own.
    private static final int UNANNOUNCED = ExchangeLimits.DEFAULT.unannouncedBytes();

    /// The number of keys that are read at a time.
    private static final int STEP = 64;

    private static final Answer NONE_OPEN =
            Answer.error("there is no export on this connection: MINIDOTE.EXPORT BEGIN opens one");

    private final Client client;
    private volatile @Nullable Moment open;

    /// The time of the latest request, by [System#nanoTime].
    private volatile long askedAt;

    BackupReads(Client client) {
        this.client = client;
    }

    /// Ends the export of this client, and returns whether it had one.
    boolean end() {
        if (open == null) {
            return false;
        }
        open = null;
        client.door().exports().release();
        return true;
    }

    /// Whether an export is open. From any thread.
    public boolean isOpen() {
        return open != null;
    }

    /// Whether an export keeps a view, and its client has requested nothing for this time. From any
    /// thread.
    public boolean isIdle(long now, Duration idle) {
        var export = open;
        return export != null && export.keepsView && now - askedAt > idle.toNanos();
    }

    public Answer answer(Request request) {
        askedAt = System.nanoTime();
        if (request.size() > 2 && !request.keyword(1).equals("BEGIN")) {
            return Errors.SYNTAX;
        }
        return switch (request.keyword(1)) {
            case "LIMITS" -> limits();
            case "PATTERNS" -> patterns(open == null ? client.replica().view() : open.views.get());
            case "GRANTS" -> grants(open == null ? client.replica().view() : open.views.get());
            case "SCOPE" -> scope(open == null ? client.replica().view() : open.views.get());
            case "BEGIN" ->
                    request.size() == 3 && request.isKeyword(2, "KEYS")
                            ? begin(request, client.replica()::view, false)
                            : begin(request, client.replica().view());
            case "NEXT" -> open == null ? NONE_OPEN : next(open);
            case "PROGRESS" -> open == null ? NONE_OPEN : open.progress();
            case "END" -> end() ? Answer.OK : NONE_OPEN;
            default -> Errors.SYNTAX;
        };
    }

    /// The name of each edge with a grant, and the bytes of its scope.
    private static Answer grants(View view) {
        var words = new ArrayList<Answer>();
        view.grants(FirstGrants.NONE)
                .forEach((name, scope) -> {
                    var out = new ByteWriter();
                    scope.write(out);
                    words.add(new Answer.Bulk(Bytes.of(name)));
                    words.add(new Answer.Bulk(out.toBytes()));
                });
        return new Answer.Many(words);
    }

    /// The scope for which the data is filtered; nil if it is whole.
    private static Answer scope(View view) {
        var scope = HeldScope.of(view.read(HeldScope.KEY));
        return scope.isAll() ? new Answer.Nil() : new Answer.Bulk(Bytes.of(scope.toString()));
    }

    private Answer next(Moment export) {
        try {
            return export.next();
        } catch (HeapFull _) {
            var _ = end(); // it lacks the portion that had no room
            return Errors.HEAP_FULL;
        }
    }

    private static Answer patterns(View view) {
        var words = new ArrayList<Answer>();
        for (var fact : view.strong().rules()) {
            words.add(new Answer.Bulk(fact.rule().bucket()));
            words.add(new Answer.Bulk(fact.rule().pattern()));
        }
        return new Answer.Many(words);
    }

    private Answer limits() {
        var view = client.replica().view();
        var limits = client.door().options().limits();
        var argument = Math.min(limits.bulk(), client.door().largestValue());
        var request = Math.min(limits.query(), (limits.arguments() - 4L) * argument);
        int transaction =
                Upgrade.of(view.membership(), view::read)
                        .smallest(UNANNOUNCED)
                        .map(Map.Entry::getValue)
                        .orElse(UNANNOUNCED);
        return Answer.many(
                Answer.number(argument),
                Answer.number(Math.min(request, transaction) - HEADER_BYTES),
                Answer.number(1), // all types are accepted
                Answer.number(client.login().mayEverything(view) ? 1 : 0),
                Answer.number(RdbValue.Kind.ALL.size()));
    }

    /// @param view the exported moment
    Answer begin(Request request, View view) {
        return begin(request, () -> view, true);
    }

    private Answer begin(Request request, Supplier<View> views, boolean keepsView) {
        var form = request.size() == 3 ? request.keyword(2) : "";
        if (request.size() > 2 && !form.equals("PARTS") && !form.equals("KEYS")) {
            return Errors.SYNTAX;
        }
        if (open == null && !client.door().exports().tryAcquire()) {
            return new Answer.Failure(
                    "BUSY %d exports are open, which is the maximum"
                            .formatted(DoorContext.EXPORTS));
        }
        var export =
                new Moment(
                        views,
                        keepsView,
                        form,
                        Math.min(
                                LARGEST_WHOLE,
                                client.door().options().limits().clientOutput() / 4));
        if (!form.equals("KEYS")
                && !client.login().isInner()
                && client.login().mayEverything(client.replica().view())) {
            export.addSigningKeys();
        }
        askedAt = System.nanoTime();
        open = export;
        return export.begin();
    }

    /// One export. Only the thread of its connection uses it.
    private static final class Moment {

        private final Supplier<View> views;
        private final boolean keepsView;
        private final List<Bytes> buckets;
        private final Iterator<Bytes> others;

        /// The option of BEGIN, or empty.
        private final String form;

        private final long largest;

        private Bytes bucket = Bytes.EMPTY;
        private long place;

        /// The keys before [#place] that have not been exported.
        private final Deque<Map.Entry<Bytes, List<DataType<?, ?, ?>>>> waiting = new ArrayDeque<>();

        private Bytes key = Bytes.EMPTY;

        /// The data of [#key] that has not been exported.
        private Iterator<Answer.Parts> data = Collections.emptyIterator();

        /// The estimated memory of the exported data, and of the rest of [#key].
        private long exported;

        private long rest;
        private long keysLeft;

        Moment(Supplier<View> views, boolean keepsView, String form, long largest) {
            this.keepsView = keepsView;
            this.views = views;
            this.form = form;
            this.largest = largest;
            buckets = views.get().objects().buckets().stream().filter(Moment::isExported).toList();
            others = buckets.iterator();
        }

        /// Whether a backup contains a bucket. It lacks the releases of members, which each
        /// announces for itself, and the users, which only ACL commands may show.
        private static boolean isExported(Bytes bucket) {
            return !bucket.equals(Upgrade.BUCKET) && !bucket.equals(Users.BUCKET);
        }

        /// Without them, another cluster could not read the values of the Spring starter.
        void addSigningKeys() {
            var view = views.get();
            var entry = StarterData.SIGNING_KEYS_IN_BACKUP;
            var stored = StarterData.ofBackup(entry.bucket(), entry.key());
            if (view.read(stored.object(GrowOnlySet.TYPE)).exists()) {
                bucket = entry.bucket();
                waiting.add(Map.entry(entry.key(), List.of(GrowOnlySet.TYPE)));
            }
        }

        Answer begin() {
            var view = views.get();
            keysLeft =
                    waiting.size()
                            + buckets.stream().mapToLong(each -> view.bucket(each).count()).sum();
            return Answer.many(
                    Answer.bulk(ClockText.print(view.membership().abridged(view.clock()))),
                    Answer.number(keysLeft));
        }

        Answer progress() {
            var total = views.get().objects().weight();
            var most = Math.max(0, total - LIGHTEST_KEY * keysLeft);
            return Answer.many(Answer.number(Math.min(exported, most)), Answer.number(total));
        }

        Answer next() {
            var view = views.get();
            var context = ReadContext.atTimeOf(view);
            var found = new ArrayList<Answer>();
            var bytes = 0L;
            while (bytes < Math.min(REPLY_BYTES, largest)
                    && found.size() < 4 * REPLY_ENTRIES
                    && (data.hasNext() || nextKey())) {
                var next = data.next();
                bytes += bucket.weight() + key.weight() + next.length();
                found.add(new Answer.Bulk(bucket));
                found.add(new Answer.Bulk(key));
                found.add(Answer.number(Lifetimes.due(context, bucket, key).orElse(0)));
                found.add(next);
            }
            return new Answer.Many(found);
        }

        /// @return false after the last key
        private boolean nextKey() {
            exported += rest;
            rest = 0;
            while (waiting.isEmpty()) {
                if (place == 0) {
                    if (!others.hasNext()) {
                        return false;
                    }
                    bucket = others.next();
                }
                place =
                        views.get()
                                .bucket(bucket)
                                .walk(
                                        place,
                                        STEP,
                                        (name, types) -> waiting.add(Map.entry(name, types)));
            }
            var next = waiting.remove();
            keysLeft = Math.max(0, keysLeft - 1);
            key = next.getKey();
            data = form.equals("KEYS") ? single(rights()) : data(next.getValue());
            return true;
        }

        /// The rights of the key's `counter_b`, as `replica=number,…`.
        private Bytes rights() {
            return Bytes.of(
                    views
                            .get()
                            .read(new Key<>(bucket, key, BoundedCounter.TYPE))
                            .rights()
                            .entrySet()
                            .stream()
                            .map(held -> held.getKey() + "=" + held.getValue())
                            .collect(Collectors.joining(",")));
        }

        private Iterator<Answer.Parts> data(List<DataType<?, ?, ?>> types) {
            var items = types.stream().<Payload.Item<?, ?, ?>>map(type -> item(type)).toList();
            var size = items.stream().mapToLong(Moment::size).sum();
            if (form.equals("PARTS") && size > Math.min(largest, Description.PIECE_WEIGHT)) {
                rest = size;
                return Iterators.map(Portion.of(items, 0, largest), this::write);
            }
            var payload = Payload.writeValues(items, _ -> {});
            exported +=
                    size > LARGEST_RECORD
                            ? size
                            : key.length() + payload.length() + RECORD_OVERHEAD;
            return single(payload);
        }

        private static Iterator<Answer.Parts> single(Bytes bytes) {
            return List.of(new Answer.Parts(List.of(bytes))).iterator();
        }

        private Answer.Parts write(Portion portion) {
            var bytes = new Answer.Parts(portion.writeParts());
            var words = portion.pieces().stream().mapToLong(piece -> piece.words().size()).sum();
            var weight = Math.min(rest, bytes.length() + WORD_OVERHEAD * words);
            exported += weight;
            rest -= weight;
            return bytes;
        }

        /// An edit can make a string much longer than its weight.
        private static long size(Payload.Item<?, ?, ?> item) {
            return item.state() instanceof StringValue string
                    ? string.length()
                    : item.state().weight();
        }

        private <S extends Crdt<S, O, E>, O, E> Payload.Item<S, O, E> item(DataType<S, O, E> type) {
            return new Payload.Item<>(
                    type, views.get().read(StarterData.ofBackup(bucket, key).object(type)));
        }
    }
}
