package io.minidote.spring.cache;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.storage.Disk;
import io.minidote.storage.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file in the data directory for each cache with [OwedRemovals]. If the instance ends before it
/// has made them, its next start clears these caches.
final class OwedMarks {

    private static final String PREFIX = "spring-cache-owed-";

    private static final Logger LOG = LoggerFactory.getLogger(OwedMarks.class);

    /// Empty for a node in memory, which has no next start.
    private final Optional<Disk> folder;

    OwedMarks(Optional<Path> folder) {
        this.folder = folder.map(FileDisk::in);
    }

    /// The names of the marked caches.
    List<String> caches() throws IOException {
        var names = new ArrayList<String>();
        if (folder.isPresent()) {
            for (var file : folder.get().list()) {
                if (file.matches(PREFIX + "\\p{XDigit}+")) {
                    names.add(StandardCharsets.UTF_8.decode(folder.get().read(file)).toString());
                }
            }
        }
        return names;
    }

    /// @return whether the mark is stored, or needs no storing
    boolean add(String cache) {
        try {
            if (folder.isPresent()) {
                folder.get().replace(file(cache), Bytes.of(cache).asBuffer());
            }
            return true;
        } catch (IOException failed) {
            LOG.debug(
                    "the owed removals of the cache {} are not on disk: {}",
                    cache,
                    failed.getMessage());
            return false;
        }
    }

    void remove(String cache) {
        try {
            if (folder.isPresent()) {
                folder.get().deleteIfPresent(file(cache));
            }
        } catch (IOException failed) {
            LOG.debug("the next start clears the cache {}: {}", cache, failed.getMessage());
        }
    }

    private static String file(String cache) {
        var hash = Fingerprint.sha256().digest(Bytes.of(cache).toArray());
        return PREFIX + HexFormat.of().formatHex(hash, 0, 16);
    }
}
