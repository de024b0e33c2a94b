package io.minidote.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BandwidthTest {

    @Test
    void readsBitsAndBytesAndItsOwnNotation() {
        Map.of(
                        "10mbit",
                        1_250_000L,
                        "0.5 Mbit/s",
                        62_500L,
                        ".5mbit",
                        62_500L,
                        "100KBIT",
                        12_500L,
                        "1Gbps",
                        125_000_000L,
                        "2 MB/s",
                        2_000_000L,
                        "2MiB/s",
                        2_097_152L,
                        "20001 B/s",
                        20_001L,
                        "0",
                        0L,
                        " Off ",
                        0L)
                .forEach((text, bytes) -> {
                    var rate = Bandwidth.parse(text);
                    assertThat(rate.bytesPerSecond()).as(text).isEqualTo(bytes);
                    assertThat(Bandwidth.parse(rate.toString())).isEqualTo(rate);
                });
    }

    @Test
    void refusesUnclearUnitsAndTinyRates() {
        for (var text :
                List.of("", "10", "10mb", "10 Mb/s", "10MBps", "-1mbit", "99kbit", "1bit")) {
            assertThatThrownBy(() -> Bandwidth.parse(text), text).hasMessageContaining("20 Mbit/s");
        }
    }
}
