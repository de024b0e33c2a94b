package io.minidote.store;

import java.util.Arrays;

/// A queue of numbers without an object for each.
///
/// A long queue consists of pages, so that it grows without a pause. During a snapshot it has
/// millions of items, and copying them would stop all updates for tenths of a second.
final class LongQueue {

    private static final int SMALLEST = 64;

    /// The items of a full page. It nearly fills a region of the heap, and the collector never
    /// copies such an array.
    static final int PAGE = 131_000;

    /// All are full pages, unless there is only one.
    private long[][] pages = {new long[SMALLEST]};

    /// Positions, counted from the beginning of the first page.
    private int first;

    private int end;
    private int capacity = SMALLEST;

    int size() {
        return end - first;
    }

    boolean isEmpty() {
        return first == end;
    }

    void add(long item) {
        if (end == capacity) {
            grow();
        }
        pages[end / PAGE][end % PAGE] = item;
        end++;
    }

    private void grow() {
        if (capacity < PAGE) {
            moveTo(Math.clamp(2L * size(), SMALLEST, PAGE));
        } else {
            pages = Arrays.copyOf(pages, pages.length + 1);
            pages[pages.length - 1] = new long[PAGE];
            capacity += PAGE;
        }
    }

    /// Moves all items to the beginning of a single page.
    private void moveTo(int length) {
        var page = new long[length];
        for (var i = 0; i < size(); i++) {
            page[i] = get(i);
        }
        pages = new long[][] {page};
        end = size();
        first = 0;
        capacity = length;
    }

    /// The item at an index.
    long get(int index) {
        var position = first + index;
        return pages[position / PAGE][position % PAGE];
    }

    /// Drops the first items.
    void drop(int count) {
        first += count;
        if (capacity > 4 * SMALLEST && size() < Math.min(capacity, PAGE) / 8) {
            moveTo(Math.max(SMALLEST, 2 * size()));
        } else if (first >= PAGE) {
            var unused = first / PAGE;
            pages = Arrays.copyOfRange(pages, unused, pages.length);
            first -= unused * PAGE;
            end -= unused * PAGE;
            capacity -= unused * PAGE;
        }
    }

    /// The number of items for which it holds memory.
    int capacity() {
        return capacity;
    }
}
