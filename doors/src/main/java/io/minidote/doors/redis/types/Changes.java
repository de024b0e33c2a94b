package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.heap.Charges;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The spots of a key that may have changed, as its effects name them.
public final class Changes {

    /// The estimated memory of a key without its name and spots, and of a spot without its bytes.
    public static final long WEIGHT = 160;

    static final long SPOT_WEIGHT = 96;

    sealed interface Spot {}

    /// A member or a field.
    record Name(Bytes name) implements Spot {}

    /// The bytes of a string from `from` up to, not including, `to`.
    record Span(long from, long to) implements Spot {}

    /// The elements of a list that an effect names.
    record ListEffect(Sequence.Effect effect, Dot dot) implements Spot {}

    record Entry(StreamId id) implements Spot {}

    record PendingEntry(Bytes group, StreamId id) implements Spot {}

    record GroupConsumer(Bytes group, Bytes name) implements Spot {}

    /// All consumers and pending entries of a group.
    record Group(Bytes group) implements Spot {}

    private final Set<Spot> spots = new HashSet<>();
    private boolean isWhole;
    private long weight;
    private int edits;
    private boolean dependOnIncrements;
    private StreamId trimmed = StreamId.ZERO;

    /// Whether any spot may have changed.
    public boolean isWhole() {
        return isWhole;
    }

    /// The estimated memory of the spots.
    public long weight() {
        return weight;
    }

    /// The number of edits of a string.
    int edits() {
        return edits;
    }

    /// Whether one of them has seen increments.
    boolean dependOnIncrements() {
        return dependOnIncrements;
    }

    /// The id up to which entries of a stream may have been trimmed.
    StreamId trimmed() {
        return trimmed;
    }

    <P extends Spot> List<P> all(Class<P> kind) {
        return spots.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    void edit(Span span, boolean hasSeenIncrements) {
        edits++;
        dependOnIncrements |= hasSeenIncrements;
        add(span, 0);
    }

    void trim(StreamId upTo) {
        trimmed = trimmed.max(upTo);
    }

    List<Bytes> names() {
        return all(Name.class).stream().map(Name::name).toList();
    }

    void name(Bytes name) {
        add(new Name(name), name.weight());
    }

    void pending(Bytes group, StreamId id) {
        add(new PendingEntry(group, id), group.weight());
    }

    void consumer(Bytes group, Bytes name) {
        add(new GroupConsumer(group, name), group.weight() + name.weight());
    }

    void add(Spot spot, long bytes) {
        if (!isWhole && spots.add(spot)) {
            weight += SPOT_WEIGHT + bytes;
        }
    }

    void addWhole() {
        isWhole = true;
        spots.clear();
        weight = 0;
    }

    /// The number of elements that a difference may list. With more the key is replaced.
    ///
    /// @param bytes the memory for each
    static long mostElements(long bytes) {
        return Charges.budget().size() / 16 / bytes;
    }
}
