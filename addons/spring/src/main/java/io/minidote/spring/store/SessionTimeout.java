package io.minidote.spring.store;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;

/// The time for which a web session lives without a request.
public final class SessionTimeout {

    private SessionTimeout() {}

    public static Duration of(Environment environment) {
        var text =
                environment.resolvePlaceholders(
                        "${spring.session.timeout:${server.servlet.session.timeout:30m}}");
        return DurationStyle.detectAndParse(text, ChronoUnit.SECONDS);
    }
}
