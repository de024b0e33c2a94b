package io.minidote.migration.backup;

import static io.minidote.migration.backup.RestorePipeline.has;
import static io.minidote.replica.RefusalCode.NORIGHTS;
import static io.minidote.replica.RefusalCode.TOOLARGE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RestorePipelineTest {

    @Test
    void aCodeCountsWithAnyWords() {
        assertThat(has("other words (TOOLARGE)", TOOLARGE)).isTrue();
        assertThat(has("other words (NORIGHTS)", NORIGHTS)).isTrue();
        assertThat(has("other words (NORIGHTS)", TOOLARGE)).isFalse();
        assertThat(has("the key (TOOLARGE) is damaged", TOOLARGE)).isFalse();
    }

    @Test
    void theWordsOfEarlierReleasesCount() {
        assertThat(has("the transaction takes 9 bytes, but limit.transaction is 8", TOOLARGE))
                .isTrue();
        assertThat(has("a transaction has at most 9 changes", TOOLARGE)).isTrue();
        assertThat(has("lowering the counter_b needs rights of other replicas: 3", NORIGHTS))
                .isTrue();
    }
}
