package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Fingerprint;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import io.minidote.json.JsonValue;
import io.minidote.json.TextValue;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The entries of one document. A small packable document is one text with notes; any other is a
/// tree of nodes. Equal entries make equal contents and equal bytes in both forms.
public final class Content implements Weighed {

    /// The owner of the root, and the dot of a change that is only tried. No event has it.
    static final Dot TOP = new Dot(new ReplicaId("0", 0), OrderKey.MOST);

    private static final JsonNode NO_NODE = JsonNode.empty(PathStep.Root.STEP);

    public static final Content EMPTY = new Content(null, Notes.NONE, NO_NODE);

    /// The forms in bytes.
    private static final int NOTHING = 0;

    private static final int PACKED = 1;
    private static final int TREE = 2;

    /// The root's value with the whole text; null if the document is a tree.
    private final @Nullable Assigned whole;

    private final Notes notes;
    private final JsonNode tree;

    private Content(@Nullable Assigned whole, Notes notes, JsonNode tree) {
        this.whole = whole;
        this.notes = notes;
        this.tree = tree;
    }

    private static Content of(Assigned whole, Notes notes) {
        var text = whole.text();
        if (text.length() + (long) Siblings.NOTE_COST * notes.bytes().length() <= Siblings.SMALL) {
            return new Content(whole, notes, NO_NODE);
        }
        var root = JsonNode.open(PathStep.Root.STEP, whole, new TextValue(text), notes.list());
        return new Content(null, Notes.NONE, root);
    }

    private static Content of(JsonNode root) {
        if (root.isEmpty()) {
            return EMPTY;
        }
        return root.isPackable() && root.cost() <= Siblings.SMALL
                ? compact(root)
                : new Content(null, Notes.NONE, root);
    }

    private static Content compact(JsonNode root) {
        var value = root.value();
        return new Content(
                value.withText(new NodeValue(root).text(), value.folded()),
                root.children.packedNotes(),
                NO_NODE);
    }

    JsonNode node() {
        if (whole == null) {
            return tree;
        }
        var children = whole.isContainer() ? Children.of(whole.text(), notes) : Children.NONE;
        return JsonNode.open(PathStep.Root.STEP, whole, new TextValue(whole.text()), children);
    }

    /// Whether it has no entries, not even hidden ones.
    public boolean isEmpty() {
        return whole == null && tree.isEmpty();
    }

    public boolean isCompact() {
        return whole != null;
    }

    /// The value that clients see; null if there is none.
    public @Nullable JsonValue root() {
        if (whole != null) {
            return new TextValue(whole.text());
        }
        return tree.shown == null ? null : new NodeValue(tree);
    }

    public boolean exists() {
        return whole != null || tree.shown != null;
    }

    /// The bytes that count towards the limit of a value: the text, and the notes with their keys.
    private long size() {
        var pieces = tree.children.pieces();
        return length() + (pieces == null ? notes.bytes().length() : pieces.noteBytes());
    }

    private long length() {
        return whole == null ? tree.valueLength() : whole.text().length();
    }

    // --- changing

    /// Empty if the operation changes nothing.
    ///
    /// @throws Preparation.Refusal with the reason why it is not possible
    public Optional<JsonEffect> prepare(
            JsonOperation operation, ReplicaId self, int level, Shortening shortening) {
        return new Preparation(this, self, level).effect(operation, shortening);
    }

    /// The effect that reissues one of a forgotten replica; empty if none is needed.
    ///
    /// @throws Preparation.Refusal with the reason why it can't be reissued
    public Optional<JsonEffect> again(JsonEffect effect, Original original) {
        var changes = new Reissue(node(), original).changes(effect);
        return changes.isEmpty() ? Optional.empty() : Optional.of(new JsonEffect(changes));
    }

    /// Gives an effect that was made on this content its [TimedRanks].
    public JsonEffect timed(JsonEffect effect, Stamp stamp) {
        return TimedRanks.of(effect, tree, stamp);
    }

    public boolean hasPatches() {
        return tree.hasPatches();
    }

    public Content apply(JsonEffect effect, Stamp stamp) {
        return apply(effect, new Application(stamp.dot(), stamp.time().packed(), Seen.by(stamp)));
    }

    /// The [#size] after an operation if it grows beyond a limit; else at most that limit.
    public long reach(JsonOperation operation, long limit) {
        if (size() + Growth.atMost(operation) <= limit) {
            return 0; // nearly always
        }
        try {
            if (operation instanceof JsonOperation.Derived derived) {
                return reach(derived.on(root()), limit);
            }
            var after =
                    prepare(operation, TOP.replica(), Capability.NEWEST_LEVEL, Shortening.NONE)
                            .map(effect -> apply(effect, new Application(TOP, 0, Seen.ALL)))
                            .filter(changed -> changed.length() > length());
            return after.map(Content::size).orElse(0L);
        } catch (Preparation.Refusal _) {
            return 0; // the writer reports it
        }
    }

    private Content apply(JsonEffect effect, Application application) {
        var first = effect.changes().getFirst();
        if (effect.changes().size() == 1 && first.path().isEmpty() && isSeen(application.seen())) {
            if (first instanceof JsonEffect.Assign assign && !assign.isPatch()) {
                return of(application.value(assign), Notes.NONE);
            }
            if (first instanceof JsonEffect.Remove) {
                return EMPTY;
            }
        }
        var root = node();
        for (var change : effect.changes()) {
            root = application.apply(root, change);
        }
        return of(root);
    }

    /// Whether all entries were seen, if that can be told without the text.
    private boolean isSeen(Seen seen) {
        return whole == null ? tree.isEmpty() : seen.has(whole.dot()) && notes.allDots(seen.has());
    }

    public Content merge(VectorClock mine, Content other, VectorClock theirs, LongConsumer room) {
        return of(
                new Merging(Seen.in(mine), Seen.in(theirs), room).merge(node(), other.node(), TOP));
    }

    Content mapped(KeyMapping mapping, LongConsumer room) {
        return of(mapping.map(node(), room));
    }

    public DotSet awaitsStability() {
        return tree.awaited();
    }

    public Content stabilize(VectorClock stable, Quota quota) {
        var root = Stabilization.apply(tree, TOP, stable, quota);
        return root == tree ? this : of(root);
    }

    // --- lost writes

    /// Whether an update may be hidden.
    public boolean isContested() {
        return tree.isContested() || tree.shown == null && !tree.isEmpty();
    }

    /// The assignments of the whole document, each with its time.
    public List<DotFun.Entry<HybridTime>> roots() {
        return (whole == null ? tree.values : List.of(whole))
                .stream()
                        .map(value -> new DotFun.Entry<>(value.dot(), new HybridTime(value.time())))
                        .toList();
    }

    /// The time of the newest assignment of the whole document by a replica.
    public Optional<HybridTime> assignedAt(ReplicaId origin) {
        return (whole == null ? tree.values : List.of(whole))
                .stream()
                        .filter(value -> value.dot().replica().equals(origin))
                        .map(value -> new HybridTime(value.time()))
                        .max(Comparator.naturalOrder());
    }

    /// Whether an entry has a dot of `origin` after its first `seen` events.
    public boolean changedSince(ReplicaId origin, long seen) {
        var others =
                new Seen(dot -> !dot.replica().equals(origin) || dot.counter() <= seen, _ -> true);
        return !new Removal(others).all(node(), TOP).isEmpty();
    }

    // --- bytes

    public void write(CausalWriter out) {
        if (whole != null) {
            out.writeByte(PACKED);
            NodeCodec.writeValue(whole, PathStep.Root.STEP, out);
            notes.write(out);
        } else if (tree.isPackable()) {
            out.writeByte(PACKED);
            NodeCodec.writeHead(tree.value(), PathStep.Root.STEP, out);
            out.writeVarint(tree.valueLength());
            tree.writeValue(out);
            Notes.write(tree.children.leaves(), out);
        } else if (tree.isEmpty()) {
            out.writeByte(NOTHING);
        } else {
            out.writeByte(TREE);
            NodeCodec.writeWithLength(tree, out);
        }
    }

    public static Content read(CausalReader in) {
        var form = in.readVarint(TREE, "a form of a document");
        if (form != PACKED) {
            return form == NOTHING ? EMPTY : of(NodeCodec.read(in));
        }
        var whole = NodeCodec.readValue(PathStep.Root.STEP, 0, false, in);
        if (whole.isPatch()) {
            throw in.malformed(in.position(), "a packable root", "an object of a patch");
        }
        return of(whole, Notes.read(new TextValue(whole.text()), in));
    }

    /// Reads a [compact][#isCompact] content that this replica has written, without any check.
    public static Content readKept(CausalReader in) {
        if (!in.skip(PACKED)) {
            return read(in);
        }
        return new Content(
                NodeCodec.readValue(PathStep.Root.STEP, 0, true, in), Notes.readKept(in), NO_NODE);
    }

    public void writeImage(ImageWriter image) {
        image.item().writeBoolean(isCompact());
        if (isCompact()) {
            write(image.item());
        } else {
            NodeImage.write(tree, image);
        }
    }

    public static Content readImage(ImageReader image) {
        return image.item().readBoolean()
                ? readKept(image.item())
                : of(NodeImage.read(PathStep.Root.STEP, 0, image));
    }

    /// Stands for its bytes, for which a full node may have no room.
    private Bytes fingerprint() {
        var fingerprint = new Fingerprint();
        var out = new CausalWriter();
        out.drainInto(fingerprint::addRaw);
        write(out);
        out.drain();
        return fingerprint.finishWhole();
    }

    @Override
    public long weight() {
        if (whole == null) {
            return isEmpty() ? 0 : Weighed.object(12) + tree.weight();
        }
        var text = whole.isContainer() ? whole.text().weight() : 0;
        return Weighed.object(12) + whole.weight() + text + notes.weight();
    }

    @Override
    public boolean equals(Object other) {
        if (this == other) {
            return true;
        }
        if (!(other instanceof Content that) || isEmpty() != that.isEmpty()) {
            return false;
        }
        return whole != null && that.whole != null
                ? whole.equals(that.whole) && notes.equals(that.notes)
                : awaitsStability().equals(that.awaitsStability())
                        && (SameLayout.of(node(), that.node())
                                || fingerprint().equals(that.fingerprint()));
    }

    @Override
    public int hashCode() {
        return fingerprint().hashCode();
    }

    @Override
    public String toString() {
        return root() + (awaitsStability().isEmpty() ? "" : " awaiting " + awaitsStability());
    }
}
