package io.minidote.storage.side;

import io.minidote.codec.LostWritesCodec;
import io.minidote.state.LostWrites;
import io.minidote.storage.Disk;
import java.io.IOException;
import java.util.Optional;

/// The file beside the log that lists the lost writes. It is written before each snapshot, because
/// a start finds only those again that lost in the frames behind its snapshot.
public final class LostWritesFile {

    private static final CheckedFile FILE = new CheckedFile("lost", 1);

    private LostWritesFile() {}

    /// @return empty if the file is damaged, or has another version
    public static Optional<LostWrites.Saved> read(Disk disk) throws IOException {
        return FILE.read(disk, LostWrites.Saved.NONE, LostWritesCodec::read);
    }

    /// Writes nothing as long as no write has lost.
    public static void write(Disk disk, LostWrites.Saved saved) throws IOException {
        if (saved.count() > 0) {
            FILE.write(disk, out -> LostWritesCodec.write(out, saved));
        }
    }
}
