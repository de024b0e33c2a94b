package io.minidote.crdt.entries;

import io.minidote.base.Bytes;
import io.minidote.base.LazyList;
import io.minidote.base.TreeEntry;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/// [BulkEntries] as the elements of an operation or an effect, in the order of their places.
public final class BulkList<T> extends LazyList<T> implements BulkEntries.Shown {

    private final BulkEntries bulk;
    private final BiFunction<Bytes, Bytes, T> element;

    /// @param element makes one of a name and its value
    public BulkList(BulkEntries bulk, BiFunction<Bytes, Bytes, T> element) {
        this.bulk = bulk;
        this.element = element;
    }

    public static BulkList<Bytes> ofNames(BulkEntries bulk) {
        return new BulkList<>(bulk, (name, _) -> name);
    }

    /// The members for a set: as bulk entries, unless they are few.
    public static List<Bytes> ofMembers(List<Bytes> members) {
        if (members.size() < BulkEntries.FROM) {
            return members;
        }
        var all = new BulkEntries.Builder(BulkForm.MEMBERS);
        members.forEach(member -> all.add(member, Bytes.EMPTY));
        return ofNames(all.build());
    }

    @Override
    public BulkEntries bulk() {
        return bulk;
    }

    @Override
    public int size() {
        return bulk.size();
    }

    @Override
    public T get(int index) {
        return read(bulk.tree.at(Objects.checkIndex(index, size())));
    }

    @Override
    public Iterator<T> iterator() {
        return bulk.tree.iterator(this::read);
    }

    private T read(TreeEntry entry) {
        return element.apply(entry.name(), bulk.value(entry));
    }
}
