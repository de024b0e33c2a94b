package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Sizes, shares and durations with a decimal point.
class FractionsTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "memory.total, 1.5 GiB, 1536 MiB",
        "memory.total, 1.5gb, 1536 MiB",
        "memory.total, .5 GiB, 512 MiB",
        "memory.total, 2.0GiB, 2 GiB",
        "log.retention.bytes, 0.1 GiB, 107374183",
        "log.retention.bytes, 1.0000001g, 1000000100",
        "log.retention.bytes, 1023.9 TiB, 1125789955679847",
        "memory.max, 12.50%, 12.5 %",
        "memory.max, 20.0 %, 20 %",
        "write.timeout, 1.5 s, 1500 ms",
        "search.timeout, 0.1ms, 1 ms",
        "snapshot.every, 0.5h, 30 min",
        "log.history.time, 1.5 d, 36 h"
    })
    void fileEnvironmentAndFlagsReadThemAlike(String key, String text, String printed)
            throws IOException {
        var setting = Setting.named(key).orElseThrow();
        var file = Files.writeString(folder.resolve("a.toml"), "%s = '%s'".formatted(key, text));
        assertThat(
                        List.of(
                                Configuration.load(file),
                                Configuration.load(
                                        folder,
                                        Optional.empty(),
                                        Map.of(setting.variable(), text),
                                        Map.of()),
                                withFlag(key, text),
                                withFlag(key, printed)))
                .extracting(each -> each.text(setting))
                .containsOnly(printed);
    }

    @ParameterizedTest
    @CsvSource({
        "memory.total, '1,5 GiB'",
        "memory.total, 1.5.0 GiB",
        "memory.total, . GiB",
        "memory.total, -1.5 GiB",
        "memory.total, 100.5 %",
        "memory.total, 99999999999.5 TiB",
        "log.history.bytes, 1.5",
        "write.timeout, 1.5",
        "write.timeout, 1e3 s",
        "write.timeout, 9999999999999999999.5 d"
    })
    void otherNumbersAreRefusedByName(String key, String text) {
        assertThatThrownBy(() -> withFlag(key, text))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageContainingAll(key, text, "must be");
    }

    @ParameterizedTest
    @CsvSource({
        "memory.total, '1,5 GiB', a fraction takes a point",
        "memory.max, '12,5 %', a fraction takes a point",
        "write.timeout, '0,5 s', a fraction takes a point",
        "peer.max-rate, '1,5 Mbit/s', a fraction takes a point",
        "memory.total, 1.5Gi, : the unit lacks its B",
        "memory.total, '1.5  GiB ', : remove the extra spaces",
        "write.timeout, 1.5 S, : write it in lower case",
        "log.sync, Always, : write it in lower case",
        "peer.max-rate, 10MBps, or off",
        "write.timeout, '1,5 Weeks', or 7 d"
    })
    void aMisspellingIsNamedIfItIsTheCause(String key, String text, String end) {
        assertThatThrownBy(() -> withFlag(key, text))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageEndingWith(end);
    }

    @Test
    void aShareKeepsItsFraction() throws IOException {
        assertThat(withFlag("memory.max", "12.5 %").get(Setting.MEMORY_MAX).bytes(8_000))
                .isEqualTo(1_000);
    }

    private Configuration withFlag(String key, String text) throws IOException {
        return Configuration.load(folder, Optional.empty(), Map.of(), Map.of(key, text));
    }
}
