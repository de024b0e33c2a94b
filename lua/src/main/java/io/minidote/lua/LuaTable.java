package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Lua's only data structure: an array part for the keys from 1 on, and a hash part.
///
/// Scripts see how it is built: `pairs` walks the array part and then the hash part in the order of
/// its places, and `#` finds one border of several. So both parts grow and are filled by Lua's
/// algorithm: the hash part is a power of two with collisions chained inside it (Brent's
/// variation), a free place is searched from the end, and when there is none, both parts get the
/// size at which more than half of the array part is used.
public final class LuaTable {

    private static final Object[] NOTHING = new Object[0];
    private static final int[] NOWHERE = new int[0];
    private static final int LARGEST_ARRAY_LOG = 26;

    private Object[] array = NOTHING;

    /// The hash part: the key at each place, or nil; its value; how far away the next key with the
    /// same main position is, or 0. All are empty while there is no hash part.
    private Object[] keys = NOTHING;

    private Object[] values = NOTHING;
    private int[] next = NOWHERE;

    /// Whether [#keys] and [#next] belong to another table, too: then they are copied before they
    /// change.
    private boolean sharesKeys;

    /// All places of the hash part from here on have a key.
    private int free;

    private @Nullable LuaTable metatable;
    private boolean readOnly;

    public LuaTable() {}

    /// @param arraySize for how many items it has room at first
    public LuaTable(int arraySize, int hashSize) {
        if (arraySize > 0) {
            array = nils(arraySize);
        }
        setHashSize(hashSize);
    }

    /// A table with the same content that can be changed; what is in it is shared. A copy whose
    /// keys stay the same, as those of the globals do in each run of a script, shares the keys.
    public LuaTable copy() {
        var copy = new LuaTable();
        sharesKeys = true;
        copy.sharesKeys = true;
        copy.array = array.clone();
        copy.keys = keys;
        copy.values = values.clone();
        copy.next = next;
        copy.free = free;
        copy.metatable = metatable;
        return copy;
    }

    private static Object[] nils(int size) {
        var nils = new Object[size];
        Arrays.fill(nils, NIL);
        return nils;
    }

    @Nullable LuaTable metatable() {
        return metatable;
    }

    public void metatable(@Nullable LuaTable table) {
        metatable = table;
    }

    boolean isReadOnly() {
        return readOnly;
    }

    /// No script can change this table from now on.
    public LuaTable seal() {
        readOnly = true;
        return this;
    }

    // --- reading

    /// The value at a key without regard to metatables.
    public Object get(Object key) {
        if (key instanceof LuaString string) {
            return get(string);
        }
        if (key instanceof Double number) {
            return get(number.doubleValue());
        }
        var place = key == NIL ? -1 : find(key);
        return place < 0 ? NIL : values[place];
    }

    public Object get(LuaString key) {
        if (keys.length == 0) {
            return NIL;
        }
        var place = key.hashCode() & (keys.length - 1);
        while (true) {
            if (keys[place] == key || key.equals(keys[place])) {
                return values[place];
            }
            if (next[place] == 0) {
                return NIL;
            }
            place += next[place];
        }
    }

    public Object get(String key) {
        return get(LuaString.of(key));
    }

    public Object get(int index) {
        if (index > 0 && index <= array.length) {
            return array[index - 1];
        }
        return keys.length == 0 ? NIL : inHash(index);
    }

    private Object get(double number) {
        var index = (int) number;
        return index == number ? get(index) : inHash(number);
    }

    private Object inHash(double number) {
        var place = find((Double) number);
        return place < 0 ? NIL : values[place];
    }

    private int find(Object key) {
        if (keys.length == 0) {
            return -1;
        }
        var place = mainPosition(key);
        while (!same(keys[place], key)) {
            if (next[place] == 0) {
                return -1;
            }
            place += next[place];
        }
        return place;
    }

    private static boolean same(Object a, Object b) {
        if (a instanceof Double x && b instanceof Double y) {
            return x.doubleValue() == y.doubleValue();
        }
        return a.equals(b);
    }

    private int mainPosition(Object key) {
        var size = keys.length;
        if (key instanceof LuaString string) {
            return string.hashCode() & (size - 1);
        }
        return switch (key) {
            case Double number -> {
                if (number == 0) {
                    yield 0;
                }
                var bits = Double.doubleToRawLongBits(number);
                yield remainder((int) bits + (int) (bits >>> 32));
            }
            case Boolean truth -> (truth ? 1 : 0) & (size - 1);
            case JsonLibrary.Null _ -> 0;
            default -> remainder(System.identityHashCode(key));
        };
    }

    private int remainder(int hash) {
        return Integer.remainderUnsigned(hash, (keys.length - 1) | 1);
    }

    // --- writing

    /// Sets the value at a key without regard to metatables.
    ///
    /// @throws LuaError where the key is nil or not a number
    public void set(Object key, Object value) {
        if (key instanceof Double number) {
            var index = (int) number.doubleValue();
            if (index == number && index > 0 && index <= array.length) {
                array[index - 1] = value;
                return;
            }
            if (Double.isNaN(number)) {
                throw LuaError.of("table index is NaN");
            }
        }
        var place = find(key);
        if (place >= 0) {
            values[place] = value;
        } else if (key == NIL) {
            throw LuaError.of("table index is nil");
        } else {
            add(key, value);
        }
    }

    public void set(int index, Object value) {
        if (index > 0 && index <= array.length) {
            array[index - 1] = value;
        } else {
            set((Double) (double) index, value);
        }
    }

    public void set(String key, Object value) {
        set(LuaString.of(key), value);
    }

    /// A key that is new gets its main position. A key that was there only because its own was
    /// taken moves to a free place.
    private void add(Object key, Object value) {
        if (keys.length == 0) {
            rehash(key);
            set(key, value);
            return;
        }
        if (sharesKeys) {
            sharesKeys = false;
            keys = keys.clone();
            next = next.clone();
        }
        var place = mainPosition(key);
        if (values[place] != NIL) {
            var free = freePlace();
            if (free < 0) {
                rehash(key);
                set(key, value);
                return;
            }
            var other = mainPosition(keys[place]);
            if (other != place) {
                while (other + next[other] != place) {
                    other += next[other];
                }
                next[other] = free - other;
                keys[free] = keys[place];
                values[free] = values[place];
                next[free] = next[place] == 0 ? 0 : place + next[place] - free;
                next[place] = 0;
                values[place] = NIL;
            } else {
                next[free] = next[place] == 0 ? 0 : place + next[place] - free;
                next[place] = free - place;
                place = free;
            }
        }
        keys[place] = key;
        values[place] = value;
    }

    private int freePlace() {
        while (free-- > 0) {
            if (keys[free] == NIL) {
                return free;
            }
        }
        return -1;
    }

    private void setHashSize(int size) {
        sharesKeys = false;
        if (size == 0) {
            keys = NOTHING;
            values = NOTHING;
            next = NOWHERE;
            free = 0;
            return;
        }
        var places = 1 << ceilLog2(size);
        keys = nils(places);
        values = nils(places);
        next = new int[places];
        free = places;
    }

    private static int ceilLog2(int number) {
        return 32 - Integer.numberOfLeadingZeros(number - 1);
    }

    // --- growing

    /// Makes room for one more key.
    private void rehash(Object more) {
        var slices = new int[LARGEST_ARRAY_LOG + 1];
        var inArray = countArray(slices);
        var total = inArray + 1;
        for (var place = keys.length - 1; place >= 0; place--) {
            if (values[place] != NIL) {
                inArray += countIndex(keys[place], slices);
                total++;
            }
        }
        inArray += countIndex(more, slices);
        var size = 0;
        var used = 0;
        var soFar = 0;
        for (int slice = 0, upTo = 1;
                slice < slices.length && upTo / 2 < inArray;
                slice++, upTo *= 2) {
            soFar += slices[slice];
            if (slices[slice] > 0 && soFar > upTo / 2) {
                size = upTo;
                used = soFar;
            }
            if (soFar == inArray) {
                break;
            }
        }
        resize(size, total - used);
    }

    /// @param slices how many indices there are from above 2^(n-1) to 2^n
    private int countArray(int[] slices) {
        var count = 0;
        for (var at = 0; at < array.length; at++) {
            if (array[at] != NIL) {
                slices[ceilLog2(at + 1)]++;
                count++;
            }
        }
        return count;
    }

    private static int countIndex(Object key, int[] slices) {
        if (key instanceof Double number) {
            var index = (int) number.doubleValue();
            if (index == number && index > 0 && index <= 1 << LARGEST_ARRAY_LOG) {
                slices[ceilLog2(index)]++;
                return 1;
            }
        }
        return 0;
    }

    /// Makes the array part at least so large, as a constructor does that knows its items.
    void growArray(int size) {
        if (size > array.length) {
            resize(size, keys.length);
        }
    }

    private void resize(int arraySize, int hashSize) {
        var oldArray = array;
        var oldKeys = keys;
        var oldValues = values;
        array = Arrays.copyOf(oldArray, arraySize);
        if (arraySize > oldArray.length) {
            Arrays.fill(array, oldArray.length, arraySize, NIL);
        }
        setHashSize(hashSize);
        for (var at = arraySize; at < oldArray.length; at++) {
            if (oldArray[at] != NIL) {
                set(at + 1, oldArray[at]);
            }
        }
        for (var place = oldKeys.length - 1; place >= 0; place--) {
            if (oldValues[place] != NIL) {
                set(oldKeys[place], oldValues[place]);
            }
        }
    }

    // --- as a whole

    /// A border: an index with a value, behind which there is none. With holes there are several.
    public int length() {
        var above = array.length;
        if (above > 0 && array[above - 1] == NIL) {
            var below = 0;
            while (above - below > 1) {
                var middle = (below + above) >>> 1;
                if (array[middle - 1] == NIL) {
                    above = middle;
                } else {
                    below = middle;
                }
            }
            return below;
        }
        if (keys.length == 0) {
            return above;
        }
        var below = above++;
        while (get(above) != NIL) {
            below = above;
            if (above > Integer.MAX_VALUE / 2) {
                return linearLength();
            }
            above *= 2;
        }
        while (above - below > 1) {
            var middle = (below + above) >>> 1;
            if (get(middle) == NIL) {
                above = middle;
            } else {
                below = middle;
            }
        }
        return below;
    }

    private int linearLength() {
        var index = 1;
        while (get(index) != NIL) {
            index++;
        }
        return index - 1;
    }

    /// The place behind that of a key, where [#nextFrom] goes on; -1 if the key is not here.
    int placeAfter(Object key) {
        if (key == NIL) {
            return 0;
        }
        if (key instanceof Double number) {
            var index = (int) number.doubleValue();
            if (index == number && index > 0 && index <= array.length) {
                return index;
            }
        }
        var place = find(key);
        return place < 0 ? -1 : array.length + place + 1;
    }

    /// The first place from `place` on that has a value, or -1.
    int nextFrom(int place) {
        var at = place;
        for (; at < array.length; at++) {
            if (array[at] != NIL) {
                return at;
            }
        }
        for (; at - array.length < keys.length; at++) {
            if (values[at - array.length] != NIL) {
                return at;
            }
        }
        return -1;
    }

    /// In the order of `pairs`.
    public void forEach(BiConsumer<Object, Object> action) {
        for (var place = nextFrom(0); place >= 0; place = nextFrom(place + 1)) {
            action.accept(keyAt(place), valueAt(place));
        }
    }

    Object keyAt(int place) {
        return place < array.length ? (Double) (place + 1.0) : keys[place - array.length];
    }

    Object valueAt(int place) {
        return place < array.length ? array[place] : values[place - array.length];
    }

    /// The bytes that this table takes itself.
    long weight() {
        return 64 + 8L * array.length + 20L * keys.length;
    }
}
