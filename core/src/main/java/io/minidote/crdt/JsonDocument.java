package io.minidote.crdt;

import io.minidote.crdt.dots.Original;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.Content;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.Losses;
import io.minidote.crdt.json.Preparation;
import io.minidote.crdt.json.Shortening;
import io.minidote.json.JsonValue;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A JSON document whose concurrent changes merge.
///
/// An update addresses a path, and applies to whichever value wins there. Of concurrent assignments
/// at one path the newest wins as a whole. Concurrent inserts, increments and new members all stay.
/// A removal drops only the entries that it has seen, and hides concurrent updates inside them.
public record JsonDocument(Content content, Shortening shortening)
        implements Crdt<JsonDocument, JsonOperation, JsonEffect> {

    /// The format level of the type. See also [Content#EXTENDED].
    public static final int LEVEL = Capability.DOCUMENTS.level();

    public static final JsonDocument EMPTY = new JsonDocument(Content.EMPTY, Shortening.NONE);

    public static final DataType<JsonDocument, JsonOperation, JsonEffect> TYPE =
            new JsonDocumentType();

    /// The value that clients see; null if there is none.
    public @Nullable JsonValue root() {
        return content.root();
    }

    @Override
    public Prepared<JsonEffect> prepare(JsonOperation operation, ReplicaId self) {
        return prepare(operation, self, LEVEL);
    }

    @Override
    public Prepared<JsonEffect> prepare(JsonOperation operation, ReplicaId self, int level) {
        return outcome(() -> content.prepare(operation, self, level, shortening));
    }

    private static <T> Prepared<T> outcome(Supplier<Optional<T>> preparation) {
        try {
            return preparation.get().map(Prepared::as).orElseGet(Prepared::nothing);
        } catch (Preparation.Refusal refusal) {
            return Prepared.refused(refusal.why());
        }
    }

    @Override
    public JsonDocument apply(JsonEffect effect, Stamp stamp) {
        var next = shortening.apply(effect, stamp);
        return with(
                next.map(content.apply(shortening.map(effect, stamp), stamp), shortening, _ -> {}),
                next);
    }

    private JsonDocument with(Content changed, Shortening next) {
        return changed == content && next == shortening
                ? this
                : new JsonDocument(changed, next.beside(changed));
    }

    @Override
    public JsonDocument merge(VectorClock mine, JsonDocument other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public JsonDocument merge(
            VectorClock mine, JsonDocument other, VectorClock theirs, LongConsumer room) {
        // A state from before a stable shortening has other order keys, but no update of its own.
        if (mine.covers(theirs) != theirs.covers(mine)
                && !content.isEmpty()
                && !other.content.isEmpty()) {
            return mine.covers(theirs) ? this : other;
        }
        var next = shortening.merge(mine, other.shortening, theirs);
        return with(mapped(next, room).merge(mine, other.mapped(next, room), theirs, room), next);
    }

    private Content mapped(Shortening next, LongConsumer room) {
        return next.map(content, shortening, room);
    }

    @Override
    public Prepared<JsonEffect> again(JsonEffect effect, Original original) {
        return outcome(() -> content.again(effect, original));
    }

    /// The compact text; empty bytes if there is no document.
    @Override
    public Bytes value() {
        var root = root();
        return root == null ? Bytes.EMPTY : root.text();
    }

    @Override
    public boolean exists() {
        return content.exists();
    }

    @Override
    public List<Beaten> beaten() {
        return Losses.assignments(content);
    }

    /// A later effect of the same transaction may show the entries again, so see [#lossesSince].
    @Override
    public List<Beaten> beaten(JsonEffect effect) {
        return List.of();
    }

    /// A search for the updates of a replica that an earlier state showed, and this one hides.
    public Losses lossesSince(JsonDocument earlier, ReplicaId origin) {
        return Losses.of(origin, () -> earlier.mapped(shortening, _ -> {}), content);
    }

    @Override
    public Optional<HybridTime> assignedAt(ReplicaId origin) {
        return content.assignedAt(origin);
    }

    /// Any change inside the document counts: without the assignment of the root it shows nothing.
    @Override
    public boolean incrementedSince(ReplicaId origin, long seen) {
        return content.changedSince(origin, seen);
    }

    @Override
    public JsonDocument stabilize(VectorClock stable) {
        return stabilize(stable, Quota.unlimited());
    }

    /// Each step would list all due children again. `limit.value` bounds their number.
    @Override
    public JsonDocument stabilizeInSteps(VectorClock stable) {
        return stabilize(stable);
    }

    @Override
    public JsonDocument stabilize(VectorClock stable, Quota quota) {
        var rest = content.stabilize(stable, quota);
        var isCutShort = quota.isSpent() && rest.awaitsStability().anyMatch(stable::contains);
        return with(rest, isCutShort ? shortening : shortening.stabilize(stable));
    }

    @Override
    public DotSet awaitsStability() {
        return shortening.awaited(content.awaitsStability());
    }

    @Override
    public long weight() {
        return Weighed.object(8) + content.weight() + shortening.weight();
    }

    @Override
    public String toString() {
        return content.toString();
    }
}
