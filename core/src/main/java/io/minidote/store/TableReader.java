package io.minidote.store;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.ReplicaNumbers;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/// Reads the records of a [Table] as of a version, on any thread and without a lock.
final class TableReader<V extends Weighed> {

    private final Form<V> form;
    private final ReplicaNumbers replicas;
    private final Records records;
    private final Places places;
    private final Retired retired;

    private final UnmarkedPlaces unmarked = new UnmarkedPlaces();

    /// No record ever had a higher mark.
    private volatile int highestMark;

    TableReader(
            Form<V> form,
            ReplicaNumbers replicas,
            Records records,
            Places places,
            Retired retired) {
        this.form = form;
        this.replicas = replicas;
        this.records = records;
        this.places = places;
        this.retired = retired;
    }

    Optional<V> find(Bytes key, long version, Boxes.Version boxes) {
        return read(asOf(Places.place(key), version), boxes, key);
    }

    /// The newest record of a place that a version covers, or 0.
    private int asOf(int place, long version) {
        while (true) {
            var reuses = retired.reuses();
            var record = trace(place, places.find(place), version, reuses);
            VarHandle.acquireFence();
            if (reuses == retired.reuses()) {
                Invariant.check(
                        record != Records.LOST, "a record of version %s was freed", version);
                return record;
            }
        }
    }

    /// The same without a second search for the place, unless memory was reused.
    ///
    /// @param newest the record in the slot of the place
    /// @param reuses their number before that slot was read
    private int asOf(int place, int newest, long version, long reuses) {
        var record = trace(place, newest, version, reuses);
        VarHandle.acquireFence();
        return reuses == retired.reuses() && record != Records.LOST ? record : asOf(place, version);
    }

    /// @return [Records#LOST] if the search passed through memory that was reused in the meantime
    private int trace(int place, int newest, long version, long reuses) {
        var record = newest;
        while (record != 0) {
            var next = records.follow(record, place, version);
            if (next == record) {
                return record;
            }
            if (next == Records.LOST || reuses != retired.reuses()) {
                return Records.LOST;
            }
            record = next;
        }
        return 0;
    }

    Optional<V> read(int record, Boxes.Version boxes, Bytes key) {
        return switch (form(record)) {
            case Records.BYTES ->
                    records.hasKey(record, key) ? Optional.of(decode(record)) : Optional.empty();
            case Records.BOXED ->
                    records.hasKey(record, key)
                            ? Optional.of(boxed(record, boxes))
                            : Optional.empty();
            case Records.SEVERAL -> several(record, boxes).find(key);
            default -> Optional.empty();
        };
    }

    private int form(int record) {
        return record == 0 ? Records.GONE : records.form(record);
    }

    private V decode(int record) {
        return form.read(new CausalReader(records.value(record), replicas));
    }

    @SuppressWarnings("unchecked") // only values are boxed alone
    V boxed(int record, Boxes.Version boxes) {
        return (V) boxes.get(records.number(record));
    }

    @SuppressWarnings("unchecked") // only maps are boxed for several keys
    PersistentMap<Bytes, V> several(int record, Boxes.Version boxes) {
        return (PersistentMap<Bytes, V>) boxes.get(records.number(record));
    }

    /// The entries of one place.
    PersistentMap<Bytes, V> all(int record, Boxes.Version boxes) {
        return switch (form(record)) {
            case Records.BYTES ->
                    PersistentMap.<Bytes, V>empty().with(records.key(record), decode(record));
            case Records.BOXED ->
                    PersistentMap.<Bytes, V>empty().with(records.key(record), boxed(record, boxes));
            case Records.SEVERAL -> several(record, boxes);
            default -> PersistentMap.empty();
        };
    }

    long walk(
            long version,
            Boxes.Version boxes,
            long from,
            int count,
            Predicate<Bytes> wanted,
            BiConsumer<? super Bytes, ? super V> action) {
        PersistentMap.checkWalk(count);
        if (!PersistentMap.isPlace(from)) {
            return PersistentMap.START;
        }
        var walk = new Walk(version, boxes, count, wanted, action);
        places.walk((int) from, walk);
        return walk.next;
    }

    /// See [KeyMap#forEachUnmarked].
    void forEachUnmarked(
            long version, Boxes.Version boxes, BiConsumer<? super Bytes, ? super V> action) {
        Places.Visitor visitor =
                place -> {
                    var record = asOf(place, version);
                    if (count(record, boxes) > 0 && records.mark(record) == 0) {
                        show(record, boxes, action);
                    }
                    return true;
                };
        var few = unmarked.all();
        if (few.isEmpty()) {
            places.walk(0, visitor);
            return;
        }
        for (var place : few.get()) {
            visitor.visit((int) place);
        }
    }

    /// See [KeyMap#forEachEnd].
    void forEachEnd(long version, int mark, KeyMap.PlaceAction action) {
        if (mark > highestMark) {
            return;
        }
        walkAhead(place -> {
            var record = asOf(place, version);
            if (record != 0 && records.mark(record) == mark) {
                action.accept(place, records.end(record));
            }
        });
    }

    void show(int record, Boxes.Version boxes, BiConsumer<? super Bytes, ? super V> action) {
        show(record, records.form(record), boxes, _ -> true, action);
    }

    private void show(
            int record,
            int form,
            Boxes.Version boxes,
            Predicate<Bytes> wanted,
            BiConsumer<? super Bytes, ? super V> action) {
        if (form != Records.BYTES && form != Records.BOXED) {
            several(record, boxes)
                    .forEach((key, value) -> {
                        if (wanted.test(key)) {
                            action.accept(key, value);
                        }
                    });
            return;
        }
        var key = records.key(record);
        if (wanted.test(key)) {
            action.accept(key, form == Records.BYTES ? decode(record) : boxed(record, boxes));
        }
    }

    private final class Walk implements Places.Visitor {

        private final long version;
        private final Boxes.Version boxes;
        private final BiConsumer<? super Bytes, ? super V> action;
        private final Predicate<Bytes> wanted;
        private final long reuses = retired.reuses();
        private int left;
        private long next = PersistentMap.START;

        Walk(
                long version,
                Boxes.Version boxes,
                int count,
                Predicate<Bytes> wanted,
                BiConsumer<? super Bytes, ? super V> action) {
            this.version = version;
            this.boxes = boxes;
            this.left = count;
            this.wanted = wanted;
            this.action = action;
        }

        @Override
        public boolean visit(int place) {
            return show(place, asOf(place, version));
        }

        @Override
        public boolean visit(int place, int newest) {
            return show(place, asOf(place, newest, version, reuses));
        }

        private boolean show(int place, int record) {
            var form = form(record);
            var count = count(record, form, boxes);
            if (count == 0) {
                return true;
            }
            if (left <= 0) {
                next = Integer.toUnsignedLong(place);
                return false;
            }
            left -= count;
            TableReader.this.show(record, form, boxes, wanted, action);
            return true;
        }
    }

    void walkPlaces(int from, Places.Visitor visitor) {
        places.walk(from, visitor);
    }

    boolean isUsed(int place, long version) {
        var record = asOf(place, version);
        return record != 0 && records.form(record) != Records.GONE;
    }

    /// See [KeyMap#send].
    void send(long version, Boxes.Version boxes, KeyMap.Sink<V> sink) {
        walkAhead(place -> {
            var record = asOf(place, version);
            if (count(record, boxes) > 0) {
                send(record, boxes, sink);
            }
        });
    }

    /// Visits all places, and loads their records some steps ahead.
    private void walkAhead(IntConsumer action) {
        places.walk(
                0,
                new Places.Visitor() {
                    /// Never used: without it the compiler would remove the loads.
                    @SuppressWarnings("UnusedVariable")
                    private long fetched;

                    @Override
                    public void expect(long[] slots, int count) {
                        fetched += records.load(Places.records(slots, count), count);
                    }

                    @Override
                    public boolean visit(int place) {
                        action.accept(place);
                        return true;
                    }
                });
    }

    private void send(int record, Boxes.Version boxes, KeyMap.Sink<V> sink) {
        switch (records.form(record)) {
            case Records.BYTES -> records.send(record, sink);
            case Records.BOXED -> sink.accept(records.key(record), boxed(record, boxes));
            default -> several(record, boxes).forEach(sink::accept);
        }
    }

    /// Reads slots and then records without waiting for each, so that the processor loads many of
    /// them at the same time. For any thread.
    ///
    /// @param wanted the first `count` are places; overwritten
    long load(int[] wanted, int count) {
        var sum = 0L;
        for (var i = 0; i < count; i++) {
            sum += places.load(wanted[i]);
        }
        for (var i = 0; i < count; i++) {
            wanted[i] = places.find(wanted[i]);
        }
        return sum + records.load(wanted, count);
    }

    /// The same for the values that are objects, after [#load]. For the writer.
    long loadObjects(int[] wanted, Boxes.Version boxes) {
        var values = new ArrayList<V>(wanted.length);
        for (var place : wanted) {
            var record = places.find(place);
            if (form(record) == Records.BOXED) {
                values.add(boxed(record, boxes));
            }
        }
        return form.load(values);
    }

    /// Number of keys in a record.
    int count(int record, Boxes.Version boxes) {
        return count(record, form(record), boxes);
    }

    private int count(int record, int form, Boxes.Version boxes) {
        return switch (form) {
            case Records.GONE -> 0;
            case Records.SEVERAL -> several(record, boxes).size();
            default -> 1;
        };
    }

    /// @param mark of a new record; 0 if its value is not bytes
    void noteMark(int place, int mark) {
        if (mark == 0) {
            unmarked.add(place);
        } else if (mark > highestMark) {
            highestMark = mark;
        }
    }
}
