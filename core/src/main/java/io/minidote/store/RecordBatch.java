package io.minidote.store;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.ReplicaNumbers;
import java.util.Arrays;

/// Keys with values as bytes, laid out as the [Records] of a new table.
///
/// At a start, any thread makes them from a snapshot. The one thread that fills the table copies
/// them in one piece and sets their slots. That takes few methods and no object for a key, which
/// matters most while the JVM has compiled nothing yet.
public final class RecordBatch {

    /// The version of a table before its first view.
    static final long VERSION = 1;

    private static final int LONGEST = 32 << 10;

    /// Numbers of each record in [#facts].
    private static final int PLACE = 0;

    private static final int START = 1;
    private static final int KEY_LENGTH = 2;
    private static final int VALUE_LENGTH = 3;
    private static final int MARK = 4;
    private static final int FACTS = 5;

    private final ReplicaNumbers numbers;
    private final int capacity;
    private byte[] bytes = {};
    private int length;
    private int[] facts = new int[16 * FACTS];
    private int size;

    /// @param numbers those that the values have for replicas
    /// @param capacity the expected bytes of all records
    public RecordBatch(ReplicaNumbers numbers, int capacity) {
        this.numbers = numbers;
        this.capacity = capacity;
    }

    /// Whether a record may have these lengths.
    public static boolean takes(int keyLength, int valueLength) {
        return keyLength <= Records.LONGEST_KEY
                && valueLength < LONGEST - Records.HEADER - keyLength;
    }

    /// Adds a record that it [#takes].
    ///
    /// @param mark see [Form#mark]
    public void add(Bytes key, ByteWriter value, int mark) {
        var keyLength = key.length();
        var valueLength = value.length();
        var end = length + Blocks.bytes(Records.kind(keyLength, valueLength));
        if (end > bytes.length || (size + 1) * FACTS > facts.length) {
            grow(end);
        }
        var at = length + Records.HEADER;
        Records.writeHeader(bytes, length, VERSION, mark, keyLength, valueLength);
        key.copyTo(bytes, at);
        value.copyTo(bytes, at + keyLength);
        var own = size++ * FACTS;
        facts[own + PLACE] = Places.place(key);
        facts[own + START] = length;
        facts[own + KEY_LENGTH] = keyLength;
        facts[own + VALUE_LENGTH] = valueLength;
        facts[own + MARK] = mark;
        length = end;
    }

    private void grow(int end) {
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.max(end, capacity), 2 * bytes.length));
        }
        if ((size + 1) * FACTS > facts.length) {
            facts = Arrays.copyOf(facts, 4 * facts.length);
        }
    }

    public int size() {
        return size;
    }

    public Bytes key(int index) {
        var from = start(index) + Records.HEADER;
        return Bytes.copyOf(bytes, from, from + facts[index * FACTS + KEY_LENGTH]);
    }

    public CausalReader value(int index) {
        var from = start(index) + Records.HEADER + facts[index * FACTS + KEY_LENGTH];
        var to = from + facts[index * FACTS + VALUE_LENGTH];
        return new CausalReader(Bytes.copyOf(bytes, from, to), numbers);
    }

    int mark(int index) {
        return facts[index * FACTS + MARK];
    }

    int place(int index) {
        return facts[index * FACTS + PLACE];
    }

    /// The position of a record in [#bytes]; for the index [#size], their end.
    int start(int index) {
        return index == size ? length : facts[index * FACTS + START];
    }

    byte[] bytes() {
        return bytes;
    }

    ReplicaNumbers numbers() {
        return numbers;
    }
}
