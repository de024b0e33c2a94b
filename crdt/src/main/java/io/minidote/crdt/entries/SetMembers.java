package io.minidote.crdt.entries;

import io.minidote.base.ByteRange;
import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotMap;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/// The members of an `AddWinsSet`, each with its dots: an immutable value with the meaning, the
/// places and the encoding of a [DotMap].
public final class SetMembers implements Weighed {

    private static final Form FORM = new Form();

    public static final SetMembers EMPTY = new SetMembers(EntryMap.empty(FORM));

    private final EntryMap<Bytes, DotSet> entries;

    private SetMembers(EntryMap<Bytes, DotSet> entries) {
        this.entries = entries;
    }

    private static SetMembers of(EntryMap.Editor<Bytes, DotSet> editor) {
        return of(editor.build());
    }

    private static SetMembers of(EntryMap<Bytes, DotSet> entries) {
        return entries.size() == 0 ? EMPTY : new SetMembers(entries);
    }

    public EntryMap<Bytes, DotSet> entries() {
        return entries;
    }

    public int size() {
        return entries.size();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + entries.weight();
    }

    /// In the order of places.
    public void forEach(BiConsumer<Bytes, DotSet> action) {
        entries.forEach(action);
    }

    /// A tree whose names are the members, and whose orders are their places.
    public ByteTree names() {
        return entries.tree();
    }

    /// The member at an index: see `PersistentMap.at`.
    public Bytes at(int index) {
        return names().at(Objects.checkIndex(index, size())).name();
    }

    /// Shows members from a place on: see `PersistentMap.walk`.
    public long walk(long place, int count, Consumer<Bytes> action) {
        return entries.walk(place, count, entry -> action.accept(entry.name()));
    }

    /// Shows the members in ascending order. A range is valid until the action returns.
    public void forEachSorted(Consumer<ByteRange> action) {
        var member = new ByteRange();
        names().forEachByName(entry -> action.accept(member.showName(entry)));
    }

    /// A sorted copy.
    public SortedSet<Bytes> sorted() {
        var all = new TreeSet<Bytes>();
        names().forEachByName(entry -> all.add(entry.name()));
        return Collections.unmodifiableSortedSet(all);
    }

    /// Changes the dots of some members. A member without dots is absent.
    public SetMembers change(List<Bytes> members, UnaryOperator<DotSet> change) {
        var editor = entries.edit();
        for (var member : members) {
            var before = entries.get(member);
            put(editor, member, before, change.apply(before));
        }
        return of(editor);
    }

    /// Gives members the dot of an add, in place of the dots that it has seen.
    public SetMembers add(List<Bytes> members, Stamp stamp) {
        UnaryOperator<DotSet> add = dots -> dots.without(stamp::saw).with(stamp.dot());
        if (!(members instanceof BulkList<?> list) || !list.bulk().outweighs(entries)) {
            return change(members, add);
        }
        var adopted = list.bulk().adopt(EMPTY.entries, stamp);
        return list.bulk()
                .restore(
                        entries,
                        adopted,
                        (_, dots, _) -> add.apply(dots),
                        of(adopted),
                        SetMembers::with);
    }

    private static void put(
            EntryMap.Editor<Bytes, DotSet> editor, Bytes member, DotSet before, DotSet after) {
        if (!after.equals(before)) {
            editor.put(member, before, after);
        }
    }

    /// Silences all dots that a reset has seen, of every member.
    public SetMembers reset(Stamp stamp) {
        var reached = entries.resets().reachedBy(stamp, List.of());
        var rest =
                reached == null
                        ? resetAll(stamp)
                        : change(reached, dots -> dots.without(stamp::saw));
        rest.entries.resets().noteSurvivors(reached != null);
        return rest;
    }

    private SetMembers resetAll(Stamp stamp) {
        if (entries.resets().keepsMany(stamp, 0)) {
            return entries.resets()
                    .changeAll((_, dots) -> dots.without(stamp::saw), this, SetMembers::with);
        }
        var rest = EMPTY.entries.edit();
        entries.resets()
                .forEachLeftBy(
                        stamp,
                        (member, dots) ->
                                put(rest, member, DotSet.EMPTY, dots.without(stamp::saw)));
        return of(rest);
    }

    public SetMembers merge(
            VectorClock mine, SetMembers other, VectorClock theirs, LongConsumer room) {
        if (equals(other)) {
            return this;
        }
        return entries.merge(
                other.entries,
                room,
                (member, dots) -> dots.merge(mine, other.entries.get(member), theirs),
                this,
                SetMembers::with);
    }

    private SetMembers with(List<EntryMap.Merged<Bytes, DotSet>> batch) {
        var editor = entries.edit();
        batch.forEach(each -> put(editor, each.key(), each.before(), each.after()));
        return of(editor);
    }

    public static SetMembers read(CausalReader in) {
        return of(new EntryReader<>(FORM, "keys", in).read(EMPTY.entries, (_, _) -> {}));
    }

    public static SetMembers readImage(ImageReader image) {
        return of(EntryImage.read(EMPTY.entries, image));
    }

    public static SetMembers readKept(CausalReader in) {
        return new SetMembers(EntryMap.readKept(FORM, in));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SetMembers that && entries.equals(that.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }

    @Override
    public String toString() {
        return entries.toString();
    }

    private static final class Form implements EntryForm<Bytes, DotSet> {
        @Override
        public Bytes name(Bytes member) {
            return member;
        }

        @Override
        public Bytes readKey(Bytes name, CausalReader in) {
            return name;
        }

        @Override
        public void write(Bytes member, DotSet dots, CausalWriter out) {
            out.writeDots(dots);
        }

        @Override
        public DotSet read(Bytes member, CausalReader in) {
            return in.skip(1) ? in.readDot() : DotMap.readSome(in);
        }

        @Override
        public DotSet nothing(Bytes member) {
            return DotSet.EMPTY;
        }

        @Override
        public boolean isNothing(Bytes member, DotSet dots) {
            return dots.isEmpty();
        }

        @Override
        public DotSet dots(DotSet dots) {
            return dots;
        }
    }
}
