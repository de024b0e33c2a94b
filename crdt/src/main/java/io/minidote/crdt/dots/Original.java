package io.minidote.crdt.dots;

import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import java.util.function.Consumer;

/// The circumstances of a forgotten replica's effect, while its successor reissues it.
///
/// The reissued effect has seen all present data, but the original had seen only a part. A data
/// type chooses the new effect so that the result is that of the original after a healed partition.
public final class Original {

    /// The part of some dots that the original had seen.
    public enum Share {
        NONE,
        SOME,
        ALL
    }

    /// Relates the events that the original had seen to the present data.
    public interface Past {

        /// Whether the original had seen an event, perhaps under the dot of another reissue.
        boolean saw(Dot present);

        /// The same for a removal that wins over the original unless that had seen it.
        default boolean follows(Dot removal) {
            return saw(removal);
        }

        /// The same for the events of one replica from `first` to `last`.
        Share share(ReplicaId replica, long first, long last);

        /// The present dot of an event that the original names. It differs if the event was
        /// reissued.
        Dot current(Dot named);

        /// Whether the original had seen events of another node that the cluster lacks.
        boolean sawUnsent(ReplicaId origin);

        /// Whether the original had seen all events of all retired replicas, and so each [folded
        /// total][TotalsFold].
        boolean sawRetired();
    }

    /// Ends a note that stands once for a key.
    public static final String ALSO_LATER = "; that also holds for later updates of the key";

    private final Past past;
    private final Dot dot;
    private final Stamp stamp;
    private final int level;
    private final Consumer<String> notes;

    /// @param dot by which later effects of the forgotten replica name the original
    /// @param stamp of the reissued effect, with the time of the original
    /// @param level the format level that every member accepts
    /// @param notes receives each possible difference from a healed partition
    public Original(Past past, Dot dot, Stamp stamp, int level, Consumer<String> notes) {
        this.past = past;
        this.dot = dot;
        this.stamp = stamp;
        this.level = level;
        this.notes = notes;
    }

    public Past past() {
        return past;
    }

    public boolean saw(Dot present) {
        return past.saw(present);
    }

    public boolean sawAll(DotSet dots) {
        return !dots.anyMatch(each -> !past.saw(each));
    }

    public boolean sawAny(DotSet dots) {
        return dots.anyMatch(past::saw);
    }

    public Dot dot() {
        return dot;
    }

    public Stamp stamp() {
        return stamp;
    }

    /// The successor.
    public ReplicaId self() {
        return stamp.dot().replica();
    }

    public HybridTime time() {
        return stamp.time();
    }

    public int level() {
        return level;
    }

    /// Tells the operator that a value has lost, or that the result may differ from that of a
    /// healed partition.
    public void note(String difference) {
        notes.accept(difference);
    }

    /// Notes a difference that each later update of the key may have, too.
    public void noteOnce(String difference) {
        note(difference + ALSO_LATER);
    }

    /// The same for a field or member, whose name precedes its notes.
    public Original in(Object part) {
        return new Original(past, dot, stamp, level, note -> notes.accept(part + ": " + note));
    }
}
