package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.Stamp;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonValue;
import io.minidote.json.TextValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the updates that a document has stopped showing, although no update that saw them has
/// replaced them. Their entries are still there, hidden, until they are stable.
///
/// A hidden value is no loss if an equal one shows in its place. The search visits only contested
/// nodes that differ from the earlier state.
public final class Losses {

    /// A node on the way from the root.
    ///
    /// @param listed the dots of the values above that were found, whose texts include their parts
    private record Visit(@Nullable Visit above, JsonNode node, DotSet listed) {}

    /// The place of a node in the earlier state.
    ///
    /// @param node null if it showed nothing
    private record Earlier(JsonPlace place, @Nullable JsonNode node) {}

    /// Many entries at a path that are hidden together.
    ///
    /// @param kind that of the value which has shown them
    public record Group(List<PathStep> path, JsonValue.Kind kind) {}

    /// Fewer children are no [Group].
    private static final int MANY = 8;

    /// After this many losses, further elements of runs are only counted.
    private static final int MOST_OF_RUNS = 2_000;

    private final Supplier<Content> before;
    private final Visit root;
    private final Predicate<Dot> isMeant;
    private final List<Beaten> found = new ArrayList<>(0);
    private @Nullable JsonNode earlierRoot;
    private long unlisted;

    /// The list of lost writes shows only the beginning of a value.
    private int longestText = 4 << 10;

    /// Several effects may lead to the same run.
    private final Set<HiddenRun> counted = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /// Accepts the dots that count although the earlier state did not show them.
    private Predicate<Dot> isNew = _ -> false;

    /// Whether there may be such dots.
    private boolean hasNew;

    /// Whether it ignores the earlier state.
    private boolean isComplete;

    private Predicate<Group> isUnlisted = _ -> true;

    /// The effect that has hidden the entries, if it is known.
    private @Nullable Stamp cause;

    private Losses(Supplier<Content> before, Content after, Predicate<Dot> isMeant) {
        this.before = before;
        this.isMeant = isMeant;
        root = new Visit(null, after.node(), DotSet.EMPTY);
    }

    /// A search for the updates of one replica.
    ///
    /// @param before in the order keys of `after`
    public static Losses of(ReplicaId origin, Supplier<Content> before, Content after) {
        return new Losses(before, after, dot -> dot.replica().equals(origin));
    }

    /// The assignments of all replicas that other assignments hide.
    public static List<Beaten> assignments(Content content) {
        if (!content.isContested()) {
            return List.of();
        }
        var losses = new Losses(() -> content, content, _ -> true);
        losses.isNew = _ -> true;
        losses.hasNew = true;
        losses.isComplete = true;
        losses.longestText = Integer.MAX_VALUE;
        return losses.everywhere().stream()
                .filter(each ->
                        !each.time().equals(HybridTime.ZERO) && !each.by().equals(Beaten.UNKNOWN))
                .toList();
    }

    /// Lets it skip the groups that an earlier search has found. A container that is deleted and
    /// created again and again hides the same entries each time.
    ///
    /// @param isFirst notes a group, and tells whether it is new
    public Losses skipping(Predicate<Group> isFirst) {
        isUnlisted = isFirst;
        return this;
    }

    /// The number of losses that all searches have omitted.
    public long unlisted() {
        return unlisted;
    }

    public List<Beaten> everywhere() {
        search(root);
        return found;
    }

    /// The losses at the paths of one effect between the two states. An effect of an interactive
    /// transaction may itself be hidden from the start.
    public List<Beaten> at(JsonEffect effect, Stamp stamp) {
        var isOwn = isMeant.test(stamp.dot());
        isNew = stamp.dot()::equals;
        hasNew = isOwn;
        cause = stamp;
        found.clear();
        List<PathStep> listed = null;
        for (var change : effect.changes()) {
            var path = change.path();
            if (listed != null
                    && path.size() > listed.size()
                    && path.subList(0, listed.size()).equals(listed)) {
                continue; // a member of an object that the same patch has made
            }

            var hidesNothing =
                    change instanceof JsonEffect.Insert
                            || change instanceof JsonEffect.Edited(_, _, var edit)
                                    && !(edit instanceof JsonEdit.Calculate);
            var visit = hidesNothing && !isOwn ? null : root;
            for (var step : path) {
                visit = visit == null ? null : child(visit, step);
            }
            if (visit != null) {
                search(visit, change, stamp.dot());
            }
            if (isOwn
                    && change instanceof JsonEffect.Assign
                    && visit != null
                    && visit.node.shown == null) {
                listed = path;
            }
        }
        return List.copyOf(found);
    }

    private static @Nullable Visit child(Visit visit, PathStep step) {
        var node = visit.node.isContested() ? visit.node.child(step) : null;
        return node == null ? null : new Visit(visit, node, visit.listed);
    }

    private void search(Visit visit, JsonEffect.Change change, Dot dot) {
        var node = visit.node;
        switch (change) {
            case JsonEffect.Insert(_, var gap, var values) -> {
                for (var i = 0; i < values.size(); i++) {
                    var element = child(visit, new PathStep.Element(gap.key(dot, i), dot));
                    if (element != null) {
                        search(element);
                    }
                }
            }
            case JsonEffect.Edited(_, _, var edit) -> {
                if (isMeant.test(dot) && !JsonEdits.fits(edit, node.shown)) {
                    add(visit, dot, describe(edit));
                } else if (hasEdits(node) && node.edits.overflow(node.shown)) {
                    addEdits(visit);
                }
            }
            case JsonEffect.RemoveRange _ -> searchHidden(visit, compared(visit), visit.listed);
            case JsonEffect.Assign _, JsonEffect.Remove _, JsonEffect.Clear _ -> search(visit);
        }
    }

    private void search(Visit visit, List<JsonNode> children, DotSet listed) {
        children.forEach(child -> search(new Visit(visit, child, listed)));
    }

    /// The node of the earlier state whose unchanged children need no search.
    private @Nullable JsonNode compared(Visit visit) {
        return isComplete ? null : earlier(visit).node;
    }

    private boolean isFirstLoss(Visit visit, @Nullable JsonNode old) {
        if (hasNew || old == null) {
            return true;
        }
        var path = new ArrayList<PathStep>();
        for (var each = visit; each.above != null; each = each.above) {
            path.addFirst(each.node.step);
        }
        return isUnlisted.test(new Group(path, new TextValue(old.value().text()).kind()));
    }

    private void searchHidden(Visit visit, @Nullable JsonNode old, DotSet listed) {
        if (old == null && !hasNew) {
            return;
        }
        var parked = visit.node.parked;
        var node =
                (old == null || old.parked.pieces() != parked.pieces())
                                && parked.firsts().anyMatch(isMeant)
                                && (parked.count() < MANY || isFirstLoss(visit, old))
                        ? visit.node.unparked()
                        : visit.node;
        for (var leaf : LeafTree.changed(node.hidden, old == null ? null : old.hidden, _ -> true)) {
            if (!(leaf instanceof HiddenRun run)) {
                search(new Visit(visit, (JsonNode) leaf, listed));
            } else if (run.awaited().anyMatch(isMeant)) {
                if (found.size() < MOST_OF_RUNS) {
                    search(visit, run.nodes(), listed);
                } else {
                    count(visit, run);
                }
            }
        }
    }

    /// Counts the elements of a run without listing them.
    private void count(Visit visit, HiddenRun run) {
        var array = earlier(visit).node;
        if (array != null && array.value().isArray() && counted.add(run)) {
            unlisted +=
                    run.run().slice().nodes(Content.TOP).stream()
                            .filter(each -> isMeant.test(each.value().dot()))
                            .count();
        }
    }

    private void search(Visit visit) {
        var old = compared(visit);
        if (old == null && !hasNew) {
            return; // it showed nothing here
        }
        var node = visit.node;
        var listed = visit.listed;
        var mayHideParts = false;
        for (var value : node.values) {
            if (value == node.shown
                    || !isMeant.test(value.dot())
                    || listed.contains(value.dot())
                    || !isNew.test(value.dot()) && !shows(old, value.dot())) {
                continue;
            }
            if (isLost(visit, value)) {
                add(visit, value.dot(), text(valueWith(node, value)));
                listed = listed.with(value.dot());
            } else {
                mayHideParts |= value.parts() != null;
            }
        }
        if (hasEdits(node)) {
            addEdits(visit);
        }
        // A hidden object may equal the shown one only because its members have lost, too.
        var children = (mayHideParts ? node.attachedToUnstable() : node).children.pieces();
        var unchanged = old == null ? null : old.children.pieces();
        for (var child : LeafTree.changed(children, unchanged, Siblings::isContested)) {
            search(new Visit(visit, (JsonNode) child, listed));
        }
        searchHidden(visit, old, listed);
    }

    /// @param value hidden, and new or shown by the earlier state
    private boolean isLost(Visit visit, Assigned value) {
        var node = visit.node;
        var isInserted =
                node.step instanceof PathStep.Element element && !element.key().isLiteral();
        if (value.isPart() && !isInserted && (node.shown == null || node.shown.isPart())) {
            return false; // it is hidden with its container
        }
        if (value.isPatch() && node.shown != null && node.shown.isObject()) {
            return false; // its members are in that object
        }
        return !shows(node, value.dot());
    }

    /// Whether a node shows the value with a dot, or an equal one.
    private static boolean shows(@Nullable JsonNode node, Dot dot) {
        return node != null
                && node.shown != null
                && node.values.stream()
                        .filter(value -> value.dot().equals(dot))
                        .anyMatch(value ->
                                value == node.shown
                                        || areEqual(valueWith(node, value), new NodeValue(node)));
    }

    /// The value that a node would show if it had only this one.
    private static NodeValue valueWith(JsonNode node, Assigned value) {
        // The shown value must first take its parts along, or each would become a hidden node.
        return new NodeValue(node.under(null).with(true, List.of(value), node.edits, value.dot()));
    }

    private static boolean areEqual(NodeValue one, NodeValue other) {
        return fingerprint(one).equals(fingerprint(other));
    }

    private static Bytes fingerprint(NodeValue value) {
        var fingerprint = new Fingerprint();
        var _ = ByteWriter.stream(value.length(), value::writeTo, fingerprint::addRaw);
        return fingerprint.finishWhole();
    }

    private Bytes text(NodeValue value) {
        if (value.length() <= longestText) {
            return value.text();
        }
        var head = new ByteWriter();
        var _ =
                ByteWriter.stream(
                        value.length(),
                        value::writeTo,
                        bytes -> {
                            head.writeRaw(
                                    bytes,
                                    Math.min(bytes.remaining(), longestText - head.length()));
                            bytes.position(bytes.limit());
                        });
        return head.toBytes();
    }

    private boolean hasEdits(JsonNode node) {
        return node.edits.tally().firsts().anyMatch(isMeant);
    }

    private void addEdits(Visit visit) {
        var node = visit.node;
        var old = earlier(visit).node;
        if (!node.edits.overflow(node.shown)
                && (old == null
                        || JsonEdits.areAlike(old.shown, node.shown)
                        || node.edits.areMany() && !isFirstLoss(visit, old))) {
            return;
        }
        Set<Dot> applied = new TreeSet<>();
        if (old != null) {
            old.edits.list().forEach(each -> applied.add(each.dot()));
            old.edits.skipped(old.shown).forEach(each -> applied.remove(each.dot()));
        }
        for (var each : node.edits.skipped(node.shown)) {
            if (isMeant.test(each.dot())
                    && (applied.contains(each.dot()) || isNew.test(each.dot()))) {
                add(visit, each.dot(), describe(each.edit()));
            }
        }
    }

    private static Bytes describe(JsonEdit edit) {
        return Bytes.of(
                switch (edit) {
                    case JsonEdit.Append(var content) -> "append \"" + content.text() + '"';
                    case JsonEdit.Switch(var to) -> "toggle to " + to;
                    case JsonEdit.Calculate(var arithmetic, var operand, _) -> {
                        var verb =
                                switch (arithmetic) {
                                    case ADD -> "increment by ";
                                    case MULTIPLY -> "multiply by ";
                                    case RAISE -> "raise to ";
                                };
                        yield verb + JsonNumbers.print(operand).text();
                    }
                });
    }

    /// An element that was not shown has its index in its assignment or insert.
    private Earlier earlier(Visit visit) {
        if (visit.above == null) {
            earlierRoot = earlierRoot == null ? before.get().node() : earlierRoot;
            return new Earlier(JsonPlace.ROOT, earlierRoot.shown == null ? null : earlierRoot);
        }
        var parent = earlier(visit.above);
        var spot = parent.node == null ? null : parent.node.find(visit.node.step);
        var place =
                visit.node.step instanceof PathStep.Member member
                        ? parent.place.member(member.unescaped())
                        : parent.place.element(
                                parent.node == null || spot == null
                                        ? (int) visit.node.firstKey().offset
                                        : parent.node.children.indexOf(spot));
        return new Earlier(place, spot == null ? null : spot.node());
    }

    private void add(Visit visit, Dot lost, Bytes text) {
        var place = earlier(visit).place;
        var by = winner(visit);
        if (cause != null
                && !cause.dot().equals(lost)
                && (by.equals(Beaten.UNKNOWN) || isMeant.test(by) || cause.saw(by))) {
            by = cause.dot();
        }
        var field = place.isRoot() ? Bytes.EMPTY : Bytes.of(place.toString());
        found.add(new Beaten(field, lost, time(visit, lost), text, by, time(visit, by)));
    }

    /// The value that shows in place of a node's entries. A removal leaves no dot.
    private static Dot winner(Visit visit) {
        var highest = visit;
        while (highest.above != null && highest.above.node.shown == null) {
            highest = highest.above;
        }
        var parent = highest.above == null ? null : highest.above.node;
        var winner =
                parent != null && parent.ownerOf(highest.node.step) == null
                        ? parent.shown
                        : highest.node.shown;
        return winner == null ? Beaten.UNKNOWN : winner.dot();
    }

    /// A part has the time of its assignment. Edits and inserts keep none.
    private HybridTime time(Visit visit, Dot dot) {
        for (var each = visit; each != null; each = each.above) {
            for (var value : each.node.values) {
                if (value.dot().equals(dot) && value.time() != Assigned.NO_TIME) {
                    return new HybridTime(value.time());
                }
            }
        }
        return cause != null && cause.dot().equals(dot) ? cause.time() : HybridTime.ZERO;
    }
}
