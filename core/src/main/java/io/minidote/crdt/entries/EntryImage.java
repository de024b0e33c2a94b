package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.dots.Waits;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;

/// The image of an [EntryMap]: its leaves, its large values, and the indexes that only a pass over
/// all entries could rebuild.
public final class EntryImage {
    private EntryImage() {}

    public static <K extends Comparable<K> & Weighed, V extends Weighed> void write(
            EntryMap<K, V> map, ImageWriter image) {
        var form = map.form;
        map.numbers.write(image.item());
        map.base.write(image.item());
        image.tree(map.tree());
        image.count(map.large.size());
        map.large.forEach((key, value) -> {
            form.writeRest(key, image.item(form.name(key)));
            form.writeImage(key, value, image);
        });
        image.count(map.waits.waits().size());
        map.waits
                .waits()
                .forEach(wait -> {
                    image.item().writeDot(wait.dot());
                    form.writeRest(wait.key(), image.item(form.name(wait.key())));
                });
        write(map.bound(), image);
    }

    private static void write(EntryBound bound, ImageWriter image) {
        image.item().writeClock(bound.dots());
        image.count(bound.named());
        var named = bound.index() == null ? null : bound.index().named();
        image.item().writeBoolean(named != null);
        if (named != null) {
            image.tree(named);
        }
    }

    /// @param empty gives its form to the result
    public static <K extends Comparable<K> & Weighed, V extends Weighed> EntryMap<K, V> read(
            EntryMap<K, V> empty, ImageReader image) {
        var form = empty.form;
        var numbers = ReplicaNumbers.read(image.item());
        var base = EntryBase.read(image.item());
        var tree = image.tree(ByteTree.NARROW);
        var large = PersistentMap.<K, V>empty().builder();
        for (var left = image.count(); left > 0; left--) {
            var key = form.readKey(image.itemBytes(), image.rest());
            large.put(key, form.readImage(key, image));
        }
        var waits = new ArrayList<Waits.Wait<K>>();
        for (var left = image.count(); left > 0; left--) {
            var wait =
                    new Waits.Wait<>(
                            image.item().readDot(), form.readKey(image.itemBytes(), image.rest()));
            image.require(
                    waits.isEmpty() || waits.getLast().compareTo(wait) < 0,
                    "awaited dots in their order");
            waits.add(wait);
        }
        return empty.changed(
                tree,
                numbers,
                base,
                large.build(),
                Waits.of(waits),
                readBound(image),
                null,
                EntryMap.UNCOUNTED);
    }

    private static EntryBound readBound(ImageReader image) {
        var dots = image.item().readClock();
        var named = image.count();
        var none = new ResetIndex.Changes(dots, 0, null);
        return new EntryBound(
                dots,
                named,
                image.item().readBoolean()
                        ? new ResetIndex(image.tree(ByteTree.NARROW), none, none)
                        : null);
    }
}
