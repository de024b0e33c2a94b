package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeTest {

    /// A file system with a quota that it does not report.
    private static final class Store extends FileStore {

        private long usable = 1_000;
        private long total = 2_000;
        private boolean answers = true;

        private long report(long bytes) throws IOException {
            if (!answers) {
                throw new IOException("Function not implemented");
            }
            return bytes;
        }

        @Override
        public long getUsableSpace() throws IOException {
            return report(usable);
        }

        @Override
        public String name() {
            return "disk";
        }

        @Override
        public String type() {
            return "any";
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public long getTotalSpace() throws IOException {
            return report(total);
        }

        @Override
        public long getUnallocatedSpace() {
            return usable;
        }

        @Override
        public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
            return false;
        }

        @Override
        public boolean supportsFileAttributeView(String name) {
            return false;
        }

        @Override
        public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> type) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Object getAttribute(String attribute) {
            throw new UnsupportedOperationException(attribute);
        }
    }

    private final Store store = new Store();
    private final Volume volume = new Volume(Optional.of(store));

    @Test
    void whatWasFreeAtAFailedWriteIsNotFree() {
        assertThat(volume.free()).isEqualTo(1_000);
        volume.noteFull();
        assertThat(volume.free()).isZero();
        store.usable = 1_300; // a file was deleted
        assertThat(volume.free()).isEqualTo(300);
        store.usable = 900;
        assertThat(volume.free()).isZero();
        assertThat(new Volume(Optional.of(new Store())).free()).isEqualTo(1_000);
    }

    @Test
    void fileSystemWithoutASizeIsNotFullUntilAWriteFails() {
        store.usable = 0;
        assertThat(volume.free()).isZero();
        store.total = 0;
        assertThat(volume.size()).isEmpty();
        assertThat(volume.free()).isEqualTo(Long.MAX_VALUE);
        volume.noteFull();
        assertThat(volume.free()).isZero();
    }

    @Test
    void fileSystemThatDoesNotAnswerIsNotFull() {
        store.answers = false;
        assertThat(volume.size()).isEmpty();
        assertThat(volume.free()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void fileSystemThatIsNotFoundIsNotFull(@TempDir Path folder) throws IOException {
        assertThat(FileDisk.in(folder.resolve("unlisted")).free()).isEqualTo(Long.MAX_VALUE);
    }
}
