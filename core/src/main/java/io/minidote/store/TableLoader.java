package io.minidote.store;

import java.util.function.IntConsumer;

/// Copies a [RecordBatch] into the memory of a new [Table], in as few pieces as its chunks allow.
final class TableLoader {

    private final Blocks blocks;
    private final Places places;
    private final RecordBatch batch;
    private final IntConsumer left;
    private int count;
    private long bytes;

    /// @param left is told the index of each record that is not loaded
    TableLoader(Blocks blocks, Places places, RecordBatch batch, IntConsumer left) {
        this.blocks = blocks;
        this.places = places;
        this.batch = batch;
        this.left = left;
    }

    /// The number of loaded records.
    int count() {
        return count;
    }

    /// The bytes of their blocks.
    long bytes() {
        return bytes;
    }

    void load() {
        var from = 0;
        while (from < batch.size()) {
            if (length(from) > blocks.largest() || blocks.isScarce()) {
                left.accept(from++);
            } else {
                from = loadPiece(from);
            }
        }
    }

    private int length(int index) {
        return batch.start(index + 1) - batch.start(index);
    }

    /// Loads the records that have room in the newest chunk.
    ///
    /// @return the index of the next one
    private int loadPiece(int from) {
        var start = batch.start(from);
        var room = blocks.makeRoom(length(from));
        var to = from + 1;
        while (to < batch.size()
                && batch.start(to + 1) - start <= room
                && length(to) <= blocks.largest()) {
            to++;
        }
        var first = blocks.append(batch.bytes(), start, batch.start(to) - start);
        for (var i = from; i < to; i++) {
            link(i, first + (batch.start(i) - start) / Blocks.UNIT);
        }
        return to;
    }

    private void link(int index, int record) {
        var place = batch.place(index);
        if (places.locate(place) == 0) {
            places.set(place, record);
            count++;
            bytes += length(index);
        } else {
            blocks.free(record, Blocks.kind(length(index)));
            left.accept(index);
        }
    }
}
