package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamId;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.replica.KeyChange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The parts of a key that may have changed, as its effects name them.
final class ChangedParts {

    /// The estimated memory of a key without its name and parts, and of a part without its bytes.
    static final long WEIGHT = 160;

    private static final long PART_WEIGHT = 96;

    sealed interface Part {}

    /// A member or a field.
    record Name(Bytes name) implements Part {}

    /// The bytes of a string from `from` up to, not including, `to`.
    record Span(long from, long to) implements Part {}

    /// The elements of a list that an effect names.
    record ListEffect(Sequence.Effect effect, Dot dot) implements Part {}

    record Entry(StreamId id) implements Part {}

    record PendingEntry(Bytes group, StreamId id) implements Part {}

    record GroupConsumer(Bytes group, Bytes name) implements Part {}

    /// All consumers and pending entries of a group.
    record Group(Bytes group) implements Part {}

    private final Set<Part> parts = new HashSet<>();
    private boolean isWhole;
    private long weight;
    private long lowestRank = Long.MAX_VALUE;
    private StreamId trimmed = StreamId.ZERO;

    /// Whether any part may have changed.
    boolean isWhole() {
        return isWhole;
    }

    /// The estimated memory of the parts.
    long weight() {
        return weight;
    }

    /// The lowest rank of the edits of a string; 0 if one depends on increments.
    long lowestRank() {
        return lowestRank;
    }

    /// The id up to which entries of a stream may have been trimmed.
    StreamId trimmed() {
        return trimmed;
    }

    <P extends Part> List<P> all(Class<P> kind) {
        return parts.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    void add(KeyChange.OfKey change) {
        if (change instanceof KeyChange.Changed changed && changed.before() && changed.after()) {
            for (var effect : changed.effects()) {
                add(effect.effect(), changed.first().plus(effect.offset()));
            }
        } else if (!(change instanceof KeyChange.FieldsExpired)) {
            addWhole();
        }
    }

    private void add(Object effect, Dot dot) {
        switch (effect) {
            case Expiry.Operation _,
                    HyperLogLog.Effect _,
                    StreamEffect.SetLast _,
                    StreamEffect.MoveGroup _ -> {} // these parts are always compared
            case StreamEffect.OfGroup change
                    when StreamProducers.GROUPS.contains(change.group()) -> {}
            case AddWinsSet.Operation.Add(var elements) -> elements.forEach(this::name);
            case AddWinsSet.Operation.Remove(var elements) -> elements.forEach(this::name);
            case ScoredSet.Effect.Add(var members) -> members.forEach(each -> name(each.member()));
            case ScoredSet.Effect.AddIf(_, var members) ->
                    members.forEach(each -> name(each.member()));
            case ScoredSet.Effect.Remove(var members) ->
                    members.forEach(each -> name(each.member()));
            case ScoredSet.Effect.Increase increase -> name(increase.member());
            case RecursiveResetMap.Effect.Update(var inner) -> name(inner.field().key());
            case RecursiveResetMap.Effect.Assign(var all) ->
                    all.forEach(each -> name(each.field().key()));
            case RecursiveResetMap.Effect.Remove(var resets) ->
                    resets.forEach(each -> name(each.field().key()));
            case StringValue.Effect.Edited(var edit, var rank, var seen) -> {
                lowestRank = Math.min(lowestRank, seen.isEmpty() ? rank : 0);
                // A field of 64 bits may lie in nine bytes.
                var from =
                        edit instanceof Edit.SetRange range
                                ? range.offset()
                                : edit.reaches() - Long.BYTES - 1;
                part(new Span(Math.max(0, from), edit.reaches()), 0);
            }
            case Sequence.Effect.Insert insert ->
                    part(new ListEffect(insert, dot), PART_WEIGHT + insert.elements().weight());
            case Sequence.Effect.Delete delete ->
                    part(new ListEffect(delete, dot), PART_WEIGHT * delete.names().size());
            case Sequence.Effect.DeleteRanges delete ->
                    part(new ListEffect(delete, dot), PART_WEIGHT * delete.ranges().size());
            case Sequence.Effect.Set set ->
                    part(new ListEffect(set, dot), PART_WEIGHT + set.element().weight());
            case StreamEffect.Add add -> part(new Entry(add.id()), 0);
            case StreamEffect.Delete(var ids) -> ids.forEach(id -> part(new Entry(id), 0));
            case StreamEffect.Trim(var upTo) ->
                    trimmed = upTo.compareTo(trimmed) > 0 ? upTo : trimmed;
            case StreamEffect.Deliver(var group, var consumer, _, _, var ids) -> {
                consumer(group, consumer);
                ids.forEach(id -> pending(group, id));
            }
            case StreamEffect.Claim(var group, var consumer, _, var entries) -> {
                consumer(group, consumer);
                entries.forEach(each -> pending(group, each.id()));
            }
            case StreamEffect.Acknowledge(var group, var ids) ->
                    ids.forEach(id -> pending(group, id));
            case StreamEffect.CreateConsumer(var group, var consumer) -> consumer(group, consumer);
            case StreamEffect.OfGroup other ->
                    part(new Group(other.group()), other.group().weight());
            default -> addWhole();
        }
    }

    private void name(Bytes name) {
        part(new Name(name), name.weight());
    }

    private void pending(Bytes group, StreamId id) {
        part(new PendingEntry(group, id), group.weight());
    }

    private void consumer(Bytes group, Bytes name) {
        part(new GroupConsumer(group, name), group.weight() + name.weight());
    }

    private void part(Part part, long bytes) {
        if (!isWhole && parts.add(part)) {
            weight += PART_WEIGHT + bytes;
        }
    }

    private void addWhole() {
        isWhole = true;
        parts.clear();
        weight = 0;
    }
}
