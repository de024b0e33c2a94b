package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.lanes.StreamEntries;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamLane;
import io.minidote.crdt.lanes.StreamLeaf;
import io.minidote.crdt.lanes.StreamNode;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;

/// The image of an [EntryStream]: the leaves of its lanes, and its groups with the trees of their
/// pending entries.
final class StreamImage {
    /// The kinds of leaves. The newest one ends a lane.
    private static final int NEWEST = 0;

    private static final int LOOSE = 1;
    private static final int PACKED = 2;

    private StreamImage() {}

    static void write(EntryStream stream, ImageWriter image) {
        image.count(stream.lanes().size());
        for (var lane : stream.lanes()) {
            var out = image.item();
            out.writeDot(lane.lastDot());
            StreamType.writeId(out, lane.top());
            out.writeSigned(lane.added());
            if (lane.entries().older.size() > 0) {
                write(lane.entries().older, image);
            }
            write(NEWEST, lane.entries().newest, image);
        }
        image.count(stream.groups().size());
        stream.groups()
                .forEach((name, creations) -> {
                    image.item(name);
                    image.count(creations.each().entries().size());
                    for (var creation : creations.each().entries()) {
                        image.item().writeDot(creation.dot());
                        write(creation.value(), image);
                    }
                });
    }

    private static void write(StreamNode node, ImageWriter image) {
        switch (node) {
            case StreamNode.Branch branch -> {
                write(branch.left(), image);
                write(branch.right(), image);
            }
            case StreamNode.Loose loose -> write(LOOSE, loose, image);
            case StreamLeaf packed -> {
                image.item().writeByte(PACKED);
                packed.writeImage(image);
            }
        }
    }

    private static void write(int kind, StreamNode.Loose leaf, ImageWriter image) {
        var out = image.item();
        out.writeByte(kind);
        out.writeVarint(leaf.size());
        for (var i = 0; i < leaf.size(); i++) {
            var entry = leaf.at(i);
            StreamType.writeId(out, entry.id());
            out.writeVarint(entry.counter());
            out.writeDots(entry.heard());
            image.bytes(entry.packed());
        }
    }

    private static void write(StreamGroup group, ImageWriter image) {
        group.places().write(image.item(), StreamType::writePlace);
        group.pending().writeImage(image);
        image.count(group.consumers().size());
        group.consumers()
                .forEach((name, events) ->
                        events.write(image.item(name), (out, seen) -> out.writeTime(seen.time())));
    }

    static EntryStream read(ImageReader image) {
        var lanes = new ArrayList<StreamLane>();
        for (var left = image.count(); left > 0; left--) {
            var in = image.item();
            var replica = in.readReplica();
            image.require(
                    lanes.isEmpty() || lanes.getLast().replica().compareTo(replica) < 0,
                    "lanes in their order");
            lanes.add(
                    new StreamLane(
                            replica,
                            in.readCounter(),
                            StreamType.readId(in),
                            in.readSigned(),
                            readEntries(replica, image)));
        }
        var groups = PersistentMap.<Bytes, GroupCreations>empty().builder();
        for (var left = image.count(); left > 0; left--) {
            groups.put(image.itemBytes(), readCreations(image));
        }
        return new EntryStream(lanes, groups.build());
    }

    private static StreamEntries readEntries(ReplicaId replica, ImageReader image) {
        StreamNode older = StreamNode.NONE;
        var counter = 0L;
        while (true) {
            var kind = image.item().readVarint(PACKED, "a kind of leaf");
            var leaf =
                    kind == PACKED
                            ? StreamLeaf.readImage(replica, image)
                            : readLoose(replica, image);
            for (var i = 0; i < leaf.size(); i++) {
                var before = counter;
                counter = leaf.counter(i);
                image.require(counter > before, "entries in their order");
            }
            if (kind == NEWEST) {
                return new StreamEntries(older, (StreamNode.Loose) leaf);
            }
            older = StreamNode.append(older, leaf);
        }
    }

    private static StreamNode.Loose readLoose(ReplicaId replica, ImageReader image) {
        var in = image.rest();
        var leaf = StreamNode.NONE;
        for (var left = in.readVarint(StreamLeaf.MOST, "entries"); left > 0; left--) {
            leaf =
                    leaf.with(
                            new StreamEntry(
                                    StreamType.readId(in),
                                    replica,
                                    in.readCounter(),
                                    in.readDots(),
                                    image.bytes()));
        }
        return leaf;
    }

    private static GroupCreations readCreations(ImageReader image) {
        var each = DotFun.<StreamGroup>empty();
        for (var left = image.count(); left > 0; left--) {
            each = each.with(image.item().readDot(), readGroup(image));
        }
        image.require(!each.isEmpty(), "the creation of a group");
        return GroupCreations.of(each);
    }

    private static StreamGroup readGroup(ImageReader image) {
        var places = DotFun.read(image.item(), StreamType::readPlace);
        var pending = PendingEntries.readImage(image);
        var consumers = PersistentMap.<Bytes, DotFun<StreamGroup.Seen>>empty().builder();
        for (var left = image.count(); left > 0; left--) {
            consumers.put(image.itemBytes(), StreamType.readSeen(image.rest()));
        }
        return new StreamGroup(places, pending, consumers.build());
    }
}
