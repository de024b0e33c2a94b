package io.minidote.migration.importing;

import java.util.Comparator;

/// The place from which an import resumes.
///
/// @param source identifies the data of the source, without spaces
record Position(Phase phase, String source, long offset, long database, long cursor) {

    static final Position NONE = new Position(Phase.NONE, "-", 0, 0);
    static final Position FLUSH = new Position(Phase.FLUSH, "-", 0, 0);

    /// The order in which an import passes the positions of one source.
    static final Comparator<Position> ORDER =
            Comparator.comparing(Position::phase).thenComparingLong(Position::offset);

    enum Phase {
        /// Keys are being deleted before the source is read.
        FLUSH,

        /// The source has not been begun.
        NONE,

        /// The source is a checksum of the files; the offset counts complete keys and commands.
        FILE,

        /// The source is a run of the server; the offset counts the pages before the cursor.
        SCAN,

        /// The source is a replication id; the offset is at least the number of keys that were
        /// begun.
        SNAPSHOT,

        /// The same in a cluster that has other keys, too.
        SHARED_SNAPSHOT,

        /// The source is a replication id, with its offset.
        COMMANDS
    }

    Position(Phase phase, String source, long offset, long database) {
        this(phase, source, offset, database, 0);
    }

    String text() {
        return phase + " " + source + " " + offset + " " + database + " " + cursor;
    }

    static Position parse(String text) {
        var words = text.split(" ", -1);
        try {
            return new Position(
                    Phase.valueOf(words[0]),
                    words[1],
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]));
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            throw new ImportFailed(
                    "the cluster has an import of another release: `minidote import --abandon` ends it");
        }
    }

    /// Whether a shard at this position has the items at the other one, and must not get them
    /// again.
    boolean isPast(Position other) {
        return phase == other.phase
                && (phase == Phase.FILE || phase == Phase.COMMANDS)
                && offset > other.offset;
    }

    boolean isOf(Position other) {
        return phase == other.phase && source.equals(other.source);
    }
}
