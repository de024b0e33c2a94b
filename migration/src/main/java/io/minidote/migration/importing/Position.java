package io.minidote.migration.importing;

import java.util.Comparator;

/// The place from which an import resumes.
///
/// @param source identifies the data of the source, without spaces
/// @param cursor of SCAN
/// @param quiet the bytes of commands before the offset that change no data, such as pings
/// @param isUnsure whether keys may differ from the source's until the [Comparison] has seen them
record Position(
        Phase phase,
        String source,
        long offset,
        long database,
        long cursor,
        long quiet,
        boolean isUnsure) {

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

    Position(Phase phase, String source, long offset, long database, long cursor) {
        this(phase, source, offset, database, cursor, 0, false);
    }

    Position unsure(boolean is) {
        return new Position(phase, source, offset, database, cursor, quiet, is);
    }

    /// Whether a history that shares the commands up to `fork` lacks no write of this position.
    boolean isWithin(long fork) {
        return offset - quiet <= fork;
    }

    /// The same data in a history that shares the commands up to `fork`. That one begins with
    /// SELECT.
    Position in(String history, long fork) {
        var shared = Math.min(offset, fork);
        return new Position(
                phase, history, shared, database, cursor, quiet - (offset - shared), isUnsure);
    }

    String text() {
        return String.join(
                " ",
                phase.name(),
                source,
                "" + offset,
                "" + database,
                "" + cursor,
                "" + quiet,
                "" + isUnsure);
    }

    static Position parse(String text) {
        var words = text.split(" ", -1);
        try {
            return new Position(
                    Phase.valueOf(words[0]),
                    words[1],
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]),
                    words.length > 5 ? Long.parseLong(words[5]) : 0,
                    words.length > 6 && Boolean.parseBoolean(words[6]));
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
