package io.minidote.store;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaNumbers;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;

/// All versions of a large bucket in one hash table, whose entries are bytes outside the heap.
///
/// One thread changes it, any number of threads read, and none takes a lock. Each [#build] ends a
/// version. A change writes a new [record][Records], which points to the one it replaces, and then
/// sets the slot of its [place][Places] to the new one. A [TableReader] follows these pointers to
/// the newest record that its version covers. [Retired] frees the records that no reader can reach.
///
/// Rich or large values stay objects, and a record holds their number. So do keys that share a
/// place, which an attacker may have chosen: they are an immutable map.
final class Table<V extends Weighed> implements KeyMap.Editor<V> {

    /// The memory of a slot, at the average load of a segment.
    private static final int SLOT = 12;

    /// A table with no more memory stays in the processor's cache while it is used. Replaced
    /// records count: a thousand busy keys move through megabytes.
    private static final long CACHED = 256 << 10;

    /// Up to this number of objects, the parts at which they begin stay in that cache, too.
    private static final int FEW_BOXES = 128;

    /// Bytes that may wait for a collection before it is requested.
    private static final long MUCH = 16 << 20;

    /// A new array for a value of up to this length costs no more than reusing one.
    private static final int SHORT = 32;

    private final Layout layout;
    private final Object owner;
    private final Form<V> form;
    private final ReplicaNumbers replicas = new ReplicaNumbers();
    private final Records records;
    private final Boxes boxes = new Boxes();
    private final Places places = new Places();
    private final Views views = new Views();
    private final Retired retired;
    private final TableReader<V> reader;
    private final Compaction compaction;

    /// The current value as bytes.
    private final CausalWriter value = new CausalWriter(replicas);

    /// The bytes of the value that was found last.
    private byte[] found = {};

    /// The version of the current changes. Views have earlier ones.
    private long version = 1;

    private int size;

    /// The weight of the newest version's records, and that of its values that stay objects.
    private long recordWeight;

    private long objectWeight;

    /// Number of changes since the last [#build].
    private int changes;

    private TableView<V> built;

    /// False until the first [#build]: no reader can reach a record.
    private boolean hasViews;

    /// The bytes that [#moreOldBytes] has reported.
    private long toldOldBytes;

    /// The place that was located last, and the newest record there: an update uses its key several
    /// times. The key itself is not kept. A reference stored into an old object passes a barrier of
    /// the collector, which waits until the latest record has reached memory.
    private int place;

    private int newest;
    private boolean isLocated;

    /// The header of [#newest].
    private final Records.Header header = new Records.Header();

    /// Never used: without it the compiler would remove the reads in [#fetch].
    @SuppressWarnings("UnusedVariable")
    private long fetched;

    private Table(Object owner, Form<V> form, Layout layout) {
        this.layout = layout;
        this.owner = owner;
        this.form = form;
        records = new Records(layout);
        retired = new Retired(records, places, views);
        reader = new TableReader<>(form, replicas, records, places, retired);
        compaction = new Compaction(records, places, retired, layout);
        built = new TableView<>(this, views.add(0), boxes.build(), 0, 0);
    }

    /// @param owner the only party that changes the table: others edit copies
    static <V extends Weighed> Table<V> of(
            KeyMap<V> content, Object owner, Form<V> form, Layout layout) {
        var table = new Table<V>(owner, form, layout);
        content.forEach(table::put);
        return table;
    }

    boolean isOwned(Object editor, TableView<V> view) {
        return editor == owner && view == built;
    }

    TableReader<V> reader() {
        return reader;
    }

    @Override
    public Optional<V> find(Bytes key) {
        var record = locate(key);
        return header.form() == Records.BYTES && header.valueLength() > SHORT
                ? Optional.ofNullable(records.hasKey(header, key) ? decodeLocated() : null)
                : reader.read(record, boxes.newest(), key);
    }

    /// Decodes the value of [#newest] without a new array for its bytes.
    private V decodeLocated() {
        var length = header.valueLength();
        if (found.length < length) {
            found = new byte[2 * length];
        }
        records.copyValue(header, found);
        return form.read(new CausalReader(Bytes.owning(found), length, replicas));
    }

    @Override
    public void forEachAt(int place, BiConsumer<? super Bytes, ? super V> action) {
        var record = places.find(place);
        if (reader.count(record, boxes.newest()) > 0) {
            reader.show(record, boxes.newest(), action);
        }
    }

    /// The newest record at the place of a key, or 0. Sets [#place], [#newest] and [#header].
    private int locate(Bytes key) {
        var wanted = Places.place(key);
        if (!isLocated || wanted != place) {
            place = wanted;
            newest = places.locate(place);
            records.read(newest, header);
            isLocated = true;
        }
        return newest;
    }

    @Override
    public void fetch(int[] wanted, int count) {
        var hasManyObjects = objectWeight > CACHED && boxes.size() > FEW_BOXES;
        if (records.blocks.taken() <= CACHED && !hasManyObjects) {
            return;
        }
        var ofObjects = hasManyObjects ? Arrays.copyOf(wanted, count) : null;
        fetched += reader.load(wanted, count);
        if (ofObjects != null) {
            fetched += reader.loadObjects(ofObjects, boxes.newest());
        }
        for (var i = 0; i < count; i++) {
            wanted[i] = records.blocks.upcoming(i); // where their next records will be written
        }
        fetched += records.load(wanted, count);
    }

    @Override
    public void put(Bytes key, V value) {
        if (isAlone(locate(key), key)) {
            putAlone(key, value);
        } else {
            putAll(reader.all(newest, boxes.newest()).with(key, value));
        }
    }

    /// Whether a key is the only one of its place, or would be.
    private boolean isAlone(int newest, Bytes key) {
        return key.length() <= Records.LONGEST_KEY
                && (newest == 0
                        || switch (header.form()) {
                            case Records.GONE -> true;
                            case Records.SEVERAL -> false;
                            default -> records.hasKey(header, key);
                        });
    }

    /// Puts the only key of the located place.
    private void putAlone(Bytes key, V value) {
        this.value.clear();
        if (form.write(value, this.value) && records.fits(key.length(), this.value.length())) {
            writeBytes(key, form.mark(value));
            return;
        }
        if (header.form() == Records.BOXED) {
            objectWeight += value.weight() - reader.boxed(newest, boxes.newest()).weight();
            boxes.set(records.number(newest), value);
        } else {
            reader.noteMark(place, 0);
            replace(records.create(version, Records.BOXED, newest, key, boxes.add(value)));
        }
        changes++;
    }

    /// Stores [#value] in a record of this key.
    private void writeBytes(Bytes key, int mark) {
        reader.noteMark(place, mark);
        if (newest != 0 && header.form() != Records.BYTES) {
            replace(records.create(version, newest, key, mark, value));
        } else {
            replaceBytes(key, mark);
        }
        changes++;
    }

    /// A faster [#replace] for bytes that follow bytes or nothing, as in nearly all updates. It
    /// does not read the new record, whose memory may still be on its way to the processor.
    private void replaceBytes(Bytes key, int mark) {
        var from = header.version();
        if (from == version && records.overwrite(header, mark, value)) {
            isLocated = false;
            return;
        }
        // A record that has replaced another one is still named in the list of retired ones.
        var isUnknown = !hasViews && newest != 0 && header.previous() == 0;
        var record = records.create(version, isUnknown ? 0 : newest, key, mark, value);
        recordWeight += Blocks.bytes(Records.kind(key.length(), value.length()));
        if (newest == 0) {
            recordWeight += SLOT;
            size++;
        } else {
            var kind = header.kind();
            recordWeight -= Blocks.bytes(kind);
            if (isUnknown) {
                records.blocks.free(newest, kind);
            } else {
                retired.addBytes(newest, kind, from, record, version);
            }
        }
        link(record);
    }

    @Override
    public boolean adopt(ReplicaNumbers numbers) {
        return replicas.extendTo(numbers);
    }

    ReplicaNumbers numbers() {
        return replicas;
    }

    @Override
    public boolean load(Bytes key, Bytes bytes, int mark) {
        if (locate(key) != 0 || !records.fits(key.length(), bytes.length())) {
            return false;
        }
        value.clear();
        value.writeRaw(bytes);
        writeBytes(key, mark);
        return true;
    }

    private void putAll(PersistentMap<Bytes, V> all) {
        if (all.isEmpty()) {
            end();
        } else if (all.size() == 1 && all.at(0).getKey().length() <= Records.LONGEST_KEY) {
            putAlone(all.at(0).getKey(), all.at(0).getValue());
        } else {
            reader.noteMark(place, 0);
            var box = boxes.add(all);
            replace(records.create(version, Records.SEVERAL, newest, Bytes.EMPTY, box));
            changes++;
        }
    }

    private void end() {
        replace(records.create(version, Records.GONE, newest, Bytes.EMPTY, place));
        changes++;
    }

    @Override
    public void remove(Bytes key) {
        if (isAlone(locate(key), key)) {
            if (header.form() != Records.GONE) {
                end();
            }
        } else if (find(key).isPresent()) {
            putAll(reader.all(newest, boxes.newest()).without(key));
        }
    }

    /// Replaces the newest record of the located place.
    private void replace(int record) {
        weigh(record, 1);
        weigh(newest, -1);
        size += reader.count(record, boxes.newest()) - reader.count(newest, boxes.newest());
        if (newest != 0) {
            retired.add(newest, record, version);
            if (records.isBoxed(newest)) {
                boxes.remove(records.number(newest));
            }
        }
        link(record);
    }

    /// Makes a record the newest one of the located place.
    private void link(int record) {
        places.set(place, record);
        isLocated = false;
    }

    /// @param sign 1 to add a record to the weights, -1 to subtract it
    private void weigh(int record, int sign) {
        var form = record == 0 ? Records.GONE : records.form(record);
        if (form != Records.GONE) {
            recordWeight += sign * ((long) SLOT + Blocks.bytes(records.kind(record)));
        }
        if (form == Records.BOXED) {
            objectWeight += sign * reader.boxed(record, boxes.newest()).weight();
        } else if (form == Records.SEVERAL) {
            objectWeight += sign * reader.several(record, boxes.newest()).weight();
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long weight() {
        return recordWeight + objectWeight;
    }

    @Override
    public TableView<V> build() {
        hasViews = true;
        if (changes > 0) {
            built = new TableView<>(this, views.add(version), boxes.build(), size, weight());
            version++;
            retired.reclaim(2 * changes + 64, version);
            if (retired.keptBytes() > MUCH + weight() / 4 || retired.suspectsPins()) {
                layout.wantsCollection().run();
            }
            changes = 0;
            isLocated = false; // places may have been removed
        }
        return built;
    }

    @Override
    public long moreOldBytes(boolean isOver) {
        var before = toldOldBytes;
        toldOldBytes = isOver ? 0 : retired.keptBytes();
        return toldOldBytes - before;
    }

    long freeBytes() {
        return records.blocks.taken() - records.blocks.used();
    }

    long oldBytes() {
        return retired.allBytes();
    }

    /// Frees replaced records between two versions.
    ///
    /// @return whether further ones may be ready
    boolean reclaim(int most) {
        isLocated = false;
        return changes == 0 && retired.reclaim(most, version);
    }

    Compaction compaction() {
        return compaction;
    }

    /// Takes a step of the compaction between two versions. Moved records and removed places make a
    /// version of their own, to which the newest view advances. So a table without updates can free
    /// their blocks.
    ///
    /// @return whether there was work
    boolean compact() {
        if (changes > 0) {
            return false;
        }
        var hasWorked = compaction.step(version);
        if (retired.hasAnyOf(version)) {
            built.renew(views.add(version));
            version++;
            isLocated = false;
            return true;
        }
        return hasWorked;
    }

    /// See [Tables#dropOldVersions].
    void dropOldVersions() {
        do {
            views.keepOnly(built.version());
            reclaim(Integer.MAX_VALUE);
            compaction.requestIfSparse();
        } while (compact());
        if (records.blocks.uncollected() > MUCH) {
            layout.wantsCollection().run();
        }
    }

    // --- for tests

    Views views() {
        return views;
    }

    /// Number of replaced records that are not free yet.
    int replaced() {
        return retired.size();
    }

    /// Bytes of all chunks.
    long taken() {
        return records.blocks.taken();
    }

    /// Fails unless every block that is not free belongs to the newest version.
    void checkLeaks() {
        var reachable = new long[1];
        places.walk(
                0,
                place -> {
                    reachable[0] += Blocks.bytes(records.kind(places.find(place)));
                    return true;
                });
        Invariant.check(
                retired.size() == 0 && records.blocks.used() == reachable[0],
                "%s replaced records and %s bytes are in use, but %s are reachable",
                retired.size(),
                records.blocks.used(),
                reachable[0]);
    }
}
