package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class CollectionHistoryTest {

    /// The checksums come from the implementation with an object for each entry, whose nodes must
    /// have the same bytes and digests in a mixed cluster.
    @ParameterizedTest
    @CsvSource({
        "1, ea9584fb d3633b90 b6aed15d",
        "2, e61c7dd1 65e18278 067a1729",
        "3, 55061416 a092d94a c1df3dbe",
        "4, c98d7241 7de6df31 686ae538",
        "5, 4fc937c9 ccb7caaf df95356b",
        "6, 8491995c 0d88fa0d 0f965c57",
    })
    void concurrentHistoriesEndAsInThePreviousRelease(int seed, String checksums) {
        assertThat(CollectionHistory.checksums(seed)).isEqualTo(checksums);
    }
}
