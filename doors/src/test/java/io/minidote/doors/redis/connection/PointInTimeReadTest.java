package io.minidote.doors.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.state.PointInTime;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PointInTimeReadTest {

    private static void means(String moment, String instant) {
        assertThat(PointInTimeRead.moment(Bytes.of(moment), null))
                .isEqualTo(new Decoded.Value<>(new PointInTime.At(Instant.parse(instant))));
    }

    @Test
    void smallNumberIsASecondToItsEnd() {
        means("1769848200", "2026-01-31T08:30:00.999Z");
    }

    @Test
    void largeNumberIsAMillisecond() {
        means("1769848200000", "2026-01-31T08:30:00Z");
        means("946684800000", "2000-01-01T00:00:00Z");
    }

    @Test
    void dateIsAMoment() {
        means("2026-01-31T08:30:00Z", "2026-01-31T08:30:00Z");
    }
}
