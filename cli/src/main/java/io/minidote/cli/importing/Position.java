package io.minidote.cli.importing;

/// The place from which an import resumes.
///
/// @param source identifies the data of the source, without spaces
record Position(Phase phase, String source, long offset, long database) {

    enum Phase {
        /// The source is a checksum of the files; the offset counts complete keys and commands.
        FILE,

        /// The source is a run of the server; the offset is a cursor.
        SCAN,

        /// The source is a replication id; the offset counts the keys that were begun.
        SNAPSHOT,

        /// The same in a cluster that has other keys, too.
        SHARED_SNAPSHOT,

        /// The source is a replication id, with its offset.
        COMMANDS,

        /// Keys are being deleted before the import begins.
        FLUSH
    }

    String text() {
        return phase + " " + source + " " + offset + " " + database;
    }

    /// Ignores further words.
    static Position parse(String text) {
        var words = text.split(" ", -1);
        try {
            return new Position(
                    Phase.valueOf(words[0]),
                    words[1],
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]));
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            throw new ImportFailed(
                    "the cluster has an import of another release: `minidote import --abandon` ends it");
        }
    }

    boolean isOf(Position other) {
        return phase == other.phase && source.equals(other.source);
    }
}
