package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.eviction.Eviction;
import io.minidote.memory.ProcessMemory;
import org.junit.jupiter.api.Test;

class HeapFilesTest {

    /// The weight is reported some time after the removal has reached the log.
    @Test
    void aSnapshotIsTriedAgainWhenTheDataHasShrunk() {
        var heap = Runtime.getRuntime().maxMemory();
        var files = new HeapFiles(ProcessMemory.guest(new Eviction()));
        files.noteWeight(heap);
        assertThat(files.admits(true, true, heap, 1)).isFalse();

        files.noteWeight(1000);
        assertThat(files.admits(true, true, heap, 1)).isTrue();
    }
}
