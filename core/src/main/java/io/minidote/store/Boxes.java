package io.minidote.store;

import java.util.Arrays;

/// Objects by number, for records whose values are not bytes.
final class Boxes {

    /// Readers look at this only after they have found a number in a record. Volatile, because they
    /// may meet a newer copy of the array, and must see its elements.
    private volatile Object[] objects = new Object[16];

    private int count;
    private int[] free = new int[16];
    private int freeCount;

    int add(Object object) {
        if (freeCount == 0 && count == objects.length) {
            objects = Arrays.copyOf(objects, count * 2);
        }
        var number = freeCount > 0 ? free[--freeCount] : count++;
        objects[number] = object;
        return number;
    }

    Object get(int number) {
        return objects[number];
    }

    void remove(int number) {
        objects[number] = this; // any object except the removed one
        if (freeCount == free.length) {
            free = Arrays.copyOf(free, freeCount * 2);
        }
        free[freeCount++] = number;
    }

    /// Number of objects.
    int size() {
        return count - freeCount;
    }
}
