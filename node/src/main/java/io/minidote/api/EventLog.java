package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// A `stream`: entries in the order of their ids. Each has fields with values.
public final class EventLog {

    /// @param id a time in milliseconds, a dash and a number
    public record Entry(String id, SequencedMap<String, Bytes> fields) {

        public Entry {
            NullCheck.of(id, "id");
            fields =
                    Collections.unmodifiableSequencedMap(
                            new LinkedHashMap<>(NullCheck.entries(fields, "fields")));
        }

        private static Entry of(StreamEntry entry) {
            var fields = new LinkedHashMap<String, Bytes>();
            var words = entry.words();
            for (var i = 0; i + 1 < words.size(); i += 2) {
                fields.put(words.get(i).text(), words.get(i + 1));
            }
            return new Entry(entry.id().toString(), fields);
        }
    }

    /// Reads a stream from one end to the other, and then what comes. It misses nothing that
    /// arrives late, and returns no entry twice. For one thread at a time.
    public final class Reader {

        private VectorClock read = VectorClock.EMPTY;

        private Reader() {}

        /// The next entries, or none where there is nothing new.
        public List<Entry> next(int most) {
            var next = place.read().unread(read, most);
            read = EntryStream.read(read, next);
            return next.stream().map(Entry::of).toList();
        }
    }

    private final ObjectPlace<EntryStream, StreamOperation> place;

    EventLog(ObjectPlace<EntryStream, StreamOperation> place) {
        this.place = place;
    }

    /// Adds an entry with one field.
    public void append(String field, String value) {
        append(Map.of(NullCheck.of(field, "field"), NullCheck.of(value, "value")));
    }

    /// Adds an entry with a new id, which no other replica gives.
    public void append(Map<String, String> fields) {
        var words = new ArrayList<Bytes>();
        NullCheck.entries(fields, "fields")
                .forEach((field, value) -> {
                    words.add(Bytes.of(field));
                    words.add(Bytes.of(value));
                });
        place.update(new StreamOperation.Append(System.currentTimeMillis(), words));
    }

    public List<Entry> entries() {
        return place.read().range(StreamId.ZERO, StreamId.GREATEST, Integer.MAX_VALUE).stream()
                .map(Entry::of)
                .toList();
    }

    public int size() {
        return place.read().size();
    }

    /// A reader that begins with the first entry.
    public Reader reader() {
        return new Reader();
    }

    /// Takes out the oldest entries, so that `stay` of those seen here are left.
    public void trimTo(int stay) {
        if (stay < 0) {
            throw new IllegalArgumentException("stay counts entries from 0, not " + stay);
        }
        var last = place.read().upToAllBut(stay);
        if (last.isPresent()) {
            place.update(new StreamOperation.Trim(last.get()));
        } else {
            // This call may confirm an earlier one, so it waits for copies like any update.
            var _ = place.updateIf(_ -> false, new StreamOperation.Trim(StreamId.ZERO));
        }
    }

    /// Takes out the entries seen here; those added meanwhile elsewhere stay.
    public void reset() {
        place.update(new StreamOperation.Reset());
    }
}
