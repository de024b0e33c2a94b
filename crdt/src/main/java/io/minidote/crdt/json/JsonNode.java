package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.FewElements;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.json.TextValue;
import io.minidote.json.Texts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All entries at and below one path: values, edits, and the existence of an element.
///
/// The path shows its strongest value, if the container above is shown and has room for such a
/// child. A part counts only under its own assignment. All other entries are _hidden_: a removal
/// that has not seen them may still reveal them.
///
/// The parameter `owner` says what is above: the dot whose part may be shown here, or null if
/// nothing may be shown.
final class JsonNode implements Siblings {

    /// Changes a node, which is given with its owner.
    interface Update extends BiFunction<JsonNode, @Nullable Dot, JsonNode> {}

    final PathStep step;

    /// Whether this is an element whose existence has not been removed.
    final boolean exists;

    /// Ordered by dot.
    final List<Assigned> values;

    final @Nullable Assigned shown;
    final JsonEdits edits;
    final Children children;

    /// See [HiddenChildren].
    final @Nullable Siblings hidden;

    /// More hidden children: [free][Summary] ones, as a container has shown them. So a container
    /// that is replaced again and again hides and shows any number of them in one step.
    final Children parked;

    private final DotSet awaited;

    /// Threads that race find the same.
    private @Nullable Summary summary;

    JsonNode(
            PathStep step,
            boolean exists,
            List<Assigned> values,
            @Nullable Assigned shown,
            JsonEdits edits,
            Children children,
            @Nullable Siblings hidden,
            Children parked) {
        this.step = step;
        this.exists = exists;
        this.values = values;
        this.shown = shown;
        var mayFold = shown != null && !shown.isContainer();
        this.edits = mayFold || edits.known() == 0 ? edits : new JsonEdits(edits.tree(), 0);
        this.children = children;
        this.hidden = hidden;
        this.parked = parked;
        awaited = Stabilization.awaited(this);
    }

    static JsonNode empty(PathStep step) {
        return new JsonNode(
                step, false, List.of(), null, JsonEdits.NONE, Children.NONE, null, Children.NONE);
    }

    /// The node that shows a text.
    ///
    /// @param value has everything but the text
    static JsonNode open(PathStep step, Assigned value, TextValue text, List<Note> notes) {
        return Texts.isContainer(text.all(), text.from())
                ? open(step, value, text, Children.of(text, notes, value.dot()))
                : open(step, value, text, Children.NONE);
    }

    static JsonNode open(PathStep step, Assigned value, TextValue text, Children children) {
        var first = text.all().at(text.from());
        var own = first == '{' ? Assigned.OBJECT : first == '[' ? Assigned.ARRAY : text.text();
        var shown = value.withText(own, value.folded());
        var exists = step instanceof PathStep.Element;
        return new JsonNode(
                step, exists, List.of(shown), shown, JsonEdits.NONE, children, null, Children.NONE);
    }

    boolean isEmpty() {
        return !exists && values.isEmpty() && edits.isEmpty() && !hasHidden();
    }

    boolean hasHidden() {
        return hidden != null || !parked.isEmpty();
    }

    /// The value of a node that is known to show one.
    Assigned value() {
        return Objects.requireNonNull(shown);
    }

    /// The owner for a child.
    @Nullable Dot ownerOf(PathStep child) {
        if (shown == null) {
            return null;
        }
        if (child instanceof PathStep.Element(var key, var dot)) {
            return shown.isArray() && (!key.isLiteral() || dot.equals(shown.dot())) ? dot : null;
        }
        return shown.isObject() ? shown.dot() : null;
    }

    /// The rank for a new edit.
    long nextRank() {
        var rank = edits.lastRank();
        for (var value : values) {
            rank = Math.max(rank, value.folded());
        }
        return Math.min(rank + 1, OrderKey.MOST);
    }

    /// The child that it shows at a step.
    Children.@Nullable Spot find(PathStep child) {
        return shown == null ? null : children.find(child, shown.dot());
    }

    /// The child at a step, shown or hidden; null if there is none.
    @Nullable JsonNode child(PathStep child) {
        var spot = find(child);
        if (spot != null) {
            return spot.node();
        }
        var aside = parked.find(child, Content.TOP);
        return aside == null ? HiddenChildren.find(hidden, child) : aside.node().under(null);
    }

    /// An equal node whose hidden children are all in [#hidden].
    JsonNode unparked() {
        if (parked.isEmpty()) {
            return this; // nearly always
        }
        var all = HiddenChildren.of(parked, hidden);
        return new JsonNode(step, exists, values, shown, edits, children, all, Children.NONE);
    }

    /// Whether a value at or below it is an object of a patch that is not stable yet.
    boolean hasPatches() {
        return FewElements.anyMatch(values, Assigned::isPatch)
                || Stream.of(children.pieces(), hidden, parked.pieces())
                        .flatMap(some -> LeafTree.list(some, piece -> !piece.isPackable()).stream())
                        .anyMatch(leaf -> leaf instanceof JsonNode child && child.hasPatches());
    }

    /// See [Summary].
    boolean isBound() {
        return shown != null
                && (step instanceof PathStep.Element element
                        ? element.key().isLiteral()
                        : shown.strength() != Assigned.Strength.DIRECT
                                && FewElements.anyMatch(values, Assigned::isPart));
    }

    List<JsonNode> contestedChildren() {
        return LeafTree.list(children.pieces(), Siblings::isContested).stream()
                .map(JsonNode.class::cast)
                .toList();
    }

    // --- changes of its own entries

    JsonNode under(@Nullable Dot owner) {
        return with(exists, values, edits, owner);
    }

    JsonNode at(PathStep step) {
        return new JsonNode(step, exists, values, shown, edits, children, hidden, parked);
    }

    JsonNode with(JsonEdits edits) {
        return new JsonNode(step, exists, values, shown, edits, children, hidden, parked);
    }

    /// The node with other entries at its path. If another value wins, other children may be shown.
    JsonNode with(boolean exists, List<Assigned> values, JsonEdits edits, @Nullable Dot owner) {
        var winner =
                owner != null && (exists || !(step instanceof PathStep.Element))
                        ? Assigned.winner(values, owner)
                        : null;
        if (winner == shown
                && exists == this.exists
                && values == this.values
                && edits == this.edits) {
            return this;
        }
        var keepsChildren =
                winner == null || shown == null
                        ? winner == shown
                        : winner.dot().equals(shown.dot()) && winner.parts() == null;
        return keepsChildren
                ? new JsonNode(step, exists, values, winner, edits, children, hidden, parked)
                : Regrouping.apply(this, exists, values, winner, edits);
    }

    static boolean hasOnlyParts(Children children) {
        return children.leaves().stream()
                .allMatch(leaf ->
                        leaf instanceof TextRun run
                                ? run.hasOnlyParts()
                                : ((JsonNode) leaf).hasOnlyParts());
    }

    boolean fitsInRun() {
        return isPackable() && cost() <= SMALL;
    }

    boolean hasOnlyParts() {
        return isPackable() && isPlainPart() && hasOnlyParts(children);
    }

    /// Whether all entries below it are parts of its values.
    boolean hasOnlyPartsBelow() {
        return !hasHidden() && hasOnlyParts(children);
    }

    /// Whether it shows a part that was not inserted.
    boolean isPlainPart() {
        return value().isPart() && firstKey().isLiteral();
    }

    /// Adds the value of a node that has only that value and its parts.
    JsonNode plus(JsonNode other, @Nullable Dot owner) {
        return plus(other, exists || other.exists, owner);
    }

    JsonNode plus(JsonNode other, boolean exists, @Nullable Dot owner) {
        var value = other.value().withParts(other.children);
        if (values.isEmpty()) {
            return with(exists, List.of(value), edits, owner); // nearly always
        }
        var all = new ArrayList<Assigned>(values.size() + 1);
        values.stream().filter(old -> !old.dot().equals(value.dot())).forEach(all::add);
        all.add(value);
        all.sort(Comparator.comparing(Assigned::dot));
        return with(exists, List.copyOf(all), edits, owner);
    }

    // --- changes below it

    /// Changes the node at a path, of which this node has the first `depth` steps.
    JsonNode update(List<PathStep> path, int depth, @Nullable Dot owner, Update update) {
        if (depth == path.size()) {
            return update.apply(this, owner);
        }
        var next = path.get(depth);
        return attach(next)
                .updateChild(next, (child, above) -> child.update(path, depth + 1, above, update));
    }

    /// Changes a child, shown or hidden. A missing one is empty.
    JsonNode updateChild(PathStep child, Update update) {
        if (parked.find(child, Content.TOP) != null) {
            return unparked().updateChild(child, update);
        }
        var spot = find(child);
        var wasHidden = spot == null ? HiddenChildren.find(hidden, child) : null;
        var before = spot != null ? spot.node() : wasHidden != null ? wasHidden : empty(child);
        var after = update.apply(before, ownerOf(child));
        if (after == before) {
            return this;
        }
        var visible = after.shown == null ? null : after;
        var invisible = visible == null && !after.isEmpty() ? after : null;
        var others =
                wasHidden == null && invisible == null
                        ? hidden
                        : HiddenChildren.with(hidden, child, invisible);
        return with(
                spot != null
                        ? children.with(spot, visible)
                        : visible != null ? children.with(visible) : children,
                others);
    }

    /// Changes the hidden children of a run. A change of another child may replace the run.
    ///
    /// @param drops accepts dots whose entries the update drops
    JsonNode updateRun(HiddenRun run, Predicate<Dot> drops, UnaryOperator<JsonNode> update) {
        var rest =
                run.run().notes().allDots(drops)
                        ? List.<JsonNode>of()
                        : run.nodes().stream().map(update).toList();
        return with(children, HiddenChildren.replace(Objects.requireNonNull(hidden), run, rest));
    }

    JsonNode with(Children children, @Nullable Siblings hidden) {
        return new JsonNode(step, exists, values, shown, edits, children, hidden, parked);
    }

    /// Replaces all children. Each must have been made under its [#ownerOf].
    JsonNode withChildren(Collection<JsonNode> all) {
        var visible = new ArrayList<JsonNode>();
        var others = new ArrayList<JsonNode>();
        all.stream()
                .filter(child -> !child.isEmpty())
                .forEach(child -> (child.shown == null ? others : visible).add(child));
        visible.sort((one, other) -> Children.compare(one, other.firstKey(), other.firstName()));
        others.sort(Comparator.comparing(child -> child.step));
        var packer = new Packer();
        visible.forEach(packer::add);
        return with(Children.of(packer.pieces()), HiddenChildren.of(others.iterator()));
    }

    /// Moves the [Assigned#parts] at one step to the child there.
    private JsonNode attach(PathStep child) {
        var node = this;
        for (var i = 0; i < values.size(); i++) {
            var value = values.get(i);
            var spot = value.parts() == null ? null : value.parts().find(child, value.dot());
            if (value.parts() != null && spot != null) {
                node =
                        node.withValue(i, value.withParts(value.parts().with(spot, null)))
                                .updateChild(child, (old, owner) -> old.plus(spot.node(), owner));
            }
        }
        return node;
    }

    /// The same for the steps of its unstable children.
    JsonNode attachedToUnstable() {
        var node = this;
        if (values.size() > 1) {
            for (var child :
                    LeafTree.list(children.pieces(), piece -> !piece.awaited().isEmpty())) {
                node = node.attach(((JsonNode) child).step);
            }
        }
        return node;
    }

    /// The same for all steps.
    JsonNode attached() {
        if (!parked.isEmpty()) {
            return unparked().attached();
        }
        if (values.stream().allMatch(value -> value.parts() == null)) {
            return this;
        }
        var all = new AttachedChildren(this);
        var packer = new Packer();
        all.shown().forEachRemaining(packer::add);
        var bare = values.stream().map(value -> value.withParts(null)).toList();
        return new JsonNode(
                step,
                exists,
                bare,
                shown,
                edits,
                Children.of(packer.pieces()),
                HiddenChildren.of(all.hidden()),
                parked);
    }

    JsonNode withValue(int index, Assigned hiddenValue) {
        var changed = new ArrayList<>(values);
        changed.set(index, hiddenValue);
        return new JsonNode(
                step, exists, List.copyOf(changed), shown, edits, children, hidden, parked);
    }

    // --- as text

    /// The note of a packable node.
    Note note() {
        return note(children.notes());
    }

    Note note(List<Note> inner) {
        var value = value();
        return new Note(0, firstKey(), value.isPart() ? null : value.dot(), value.folded(), inner);
    }

    /// A packable node as the only child of a slice.
    Slice slice() {
        var out = new ByteWriter(Math.toIntExact(length()));
        writeChildren(out);
        var notes = new ArrayList<Note>(1);
        Note.add(notes, note());
        return new Slice(out.toBytes(), 0, out.length(), 1, notes, step instanceof PathStep.Member);
    }

    void writeValue(ByteWriter out) {
        var text = value().text();
        if (value().isString()) {
            value().writeText(edits, out);
            return;
        }
        if (!value().isContainer()) {
            out.writeRaw(edits.applyTo(value().whole()));
            return;
        }
        out.writeByte(text.at(0));
        if (children.pieces() != null) {
            children.pieces().writeChildren(out);
        }
        out.writeByte(text.at(1));
    }

    @Override
    public void writeChildren(ByteWriter out) {
        Texts.writeStart(false, step instanceof PathStep.Member(var name) ? name : null, out);
        writeValue(out);
    }

    /// See [io.minidote.json.JsonValue#length].
    long valueLength() {
        if (shown == null || children.pieces() != null) {
            return children.pieces() == null ? 0 : children.pieces().length() + 1;
        }
        return shown.length() + (shown.isString() ? edits.tally().appended() : 0);
    }

    @Override
    public long length() {
        return valueLength() + (step instanceof PathStep.Member(var name) ? name.length() + 4 : 1);
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long noteBytes() {
        return NOTE_BYTES + (children.pieces() == null ? 0 : children.pieces().noteBytes());
    }

    @Override
    public OrderKey firstKey() {
        return step instanceof PathStep.Element element
                ? element.key()
                : OrderKey.literal(value().position());
    }

    @Override
    public Bytes firstName() {
        return step instanceof PathStep.Member(var name) ? name : Bytes.EMPTY;
    }

    @Override
    public DotSet awaited() {
        return awaited;
    }

    @Override
    public Summary summary() {
        var known = summary;
        if (known == null) {
            var firsts = Seen.firsts(children.firsts(), parked.firsts());
            firsts = Seen.firsts(firsts, edits.tally().firsts());
            for (var value : values) {
                firsts = Seen.firsts(firsts, value.dot());
            }
            if (exists && step instanceof PathStep.Element element) {
                firsts = Seen.firsts(firsts, element.dot());
            }
            if (hidden != null) {
                firsts = Seen.firsts(firsts, hidden.summary().firsts());
            }
            known = new Summary(firsts, isBound() ? 1 : 0);
            summary = known;
        }
        return known;
    }

    @Override
    public boolean isPackable() {
        return shown != null
                && values.size() == 1
                && (shown.time() == Assigned.NO_TIME || step instanceof PathStep.Root)
                && !shown.isPatch()
                && edits.isEmpty()
                && !hasHidden()
                && (children.pieces() == null || children.pieces().isPackable());
    }

    @Override
    public boolean isContested() {
        return values.size() > 1
                || !edits.isEmpty()
                || hasHidden()
                || children.pieces() != null && children.pieces().isContested();
    }

    @Override
    public long weight() {
        return Weighed.object(37)
                + step.weight()
                + Weighed.list(values)
                + edits.weight()
                + children.weight()
                + parked.weight()
                + (hidden == null ? 0 : hidden.weight());
    }
}
