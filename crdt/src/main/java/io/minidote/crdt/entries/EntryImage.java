package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.dots.Waits;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.function.Consumer;

/// The image of an [EntryMap]: its leaves, its large values, and the indexes that only a pass over
/// all entries could rebuild.
public final class EntryImage {
    private EntryImage() {}

    public static <K extends Comparable<K> & Weighed, V extends Weighed> void write(
            EntryMap<K, V> map, ImageWriter image) {
        var form = map.form;
        var hidden = map.hidden.isEmpty() ? null : new HiddenImage<>(map);
        (hidden == null ? map.numbers : hidden.numbers()).write(image.item());
        map.base.write(image.item());
        if (hidden == null) {
            image.tree(map.tree());
        } else {
            hidden.writeTree(image);
        }
        image.count(map.large.size());
        map.large.forEach((key, value) -> {
            form.writeRest(key, image.item(form.name(key)));
            form.writeImage(key, value, image);
        });
        Consumer<Waits.Wait<K>> writeWait =
                wait -> {
                    image.item().writeDot(wait.dot());
                    form.writeRest(wait.key(), image.item(form.name(wait.key())));
                };
        var bound = map.bound();
        if (hidden == null) {
            image.count(map.waits.waits().size());
            map.waits.waits().forEach(writeWait);
            write(bound, image);
        } else {
            hidden.writeWaits(image, writeWait);
            write(new EntryBound(bound.dots(), bound.named() + map.hidden.size(), null), image);
        }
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
        var count = image.count();
        var mayHide = HiddenTraces.areMany(count, tree.size());
        for (var left = count; left > 0; left--) {
            var wait =
                    new Waits.Wait<>(
                            image.item().readDot(), form.readKey(image.itemBytes(), image.rest()));
            image.require(
                    waits.isEmpty() || waits.getLast().compareTo(wait) < 0,
                    "awaited dots in their order");
            if (mayHide) {
                waits.clear();
            }
            waits.add(wait);
        }
        var bound = readBound(image);
        if (mayHide) {
            return empty.hiding(tree, numbers, base, large.build());
        }
        return empty.changed(
                tree,
                numbers,
                base,
                large.build(),
                Waits.of(waits),
                bound,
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
