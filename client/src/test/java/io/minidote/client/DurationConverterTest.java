package io.minidote.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class DurationConverterTest {

    private final DurationConverter converter = new DurationConverter();

    @ParameterizedTest
    @ValueSource(strings = {"3600000ms", "3600 s", "60min", "1h"})
    void flagsTakeWhatSettingsTake(String text) {
        assertThat(converter.convert(text)).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void aMisspellingIsNamed() {
        assertThatThrownBy(() -> converter.convert("1,5S"))
                .hasMessageContainingAll("no comma", "lower case");
    }

    @Test
    void everyDurationFitsIntoMilliseconds() {
        assertThat(converter.convert("99999999999d").toMillis()).isPositive();
        assertThatThrownBy(() -> converter.convert("999999999999d"))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageContaining("'999999999999d' is no duration");
    }
}
