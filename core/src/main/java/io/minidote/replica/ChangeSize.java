package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Elements;
import io.minidote.crdt.entries.BulkEntries;
import java.util.List;

/// The size of the changes of one request, measured before the writer runs them.
public final class ChangeSize {

    private long changes;
    private long elements;
    private long bytes;
    private int longest;

    private ChangeSize() {}

    /// @throws IllegalArgumentException if a type is none of [DataTypes]
    public static ChangeSize of(List<Change<?, ?, ?>> changes) {
        var size = new ChangeSize();
        for (var change : changes) {
            DataTypes.demandListed(change.key().type());
            size.changes++;
            size.addBytes(change.key().bucket());
            size.addBytes(change.key().key());
            OperationWalk.forEach(change.operation(), size::add);
        }
        return size;
    }

    /// The size of an operation that the node has made of stored elements.
    ///
    /// [BulkEntries] count as their leaves, and not for [#longest].
    public static ChangeSize ofOperation(Object operation) {
        var size = new ChangeSize();
        OperationWalk.forEach(operation, item -> !size.addIfBulk(item), size::add);
        return size;
    }

    private boolean addIfBulk(Object item) {
        if (!(item instanceof BulkEntries.Shown shown)) {
            return false;
        }
        elements += shown.bulk().size();
        bytes += shown.bulk().bytes();
        return true;
    }

    private void add(Object element) {
        elements++;
        if (element instanceof Bytes value) {
            addBytes(value);
        } else if (element instanceof Elements elements) {
            bytes += elements.weight();
            longest = Math.max(longest, elements.longest());
        } else if (element instanceof DataType<?, ?, ?> type) {
            DataTypes.demandListed(type);
        }
    }

    private void addBytes(Bytes value) {
        bytes += value.weight();
        longest = Math.max(longest, value.length());
    }

    /// The memory that the changes hold while they wait.
    public long bytes() {
        return bytes;
    }

    public long elements() {
        return elements;
    }

    /// The length of the longest key or value.
    public int longest() {
        return longest;
    }

    /// An estimate of the heap that the writer needs for the changes.
    public long heap() {
        return Price.KEY.of(changes, 0) + Price.OPERATION.of(elements, bytes);
    }
}
