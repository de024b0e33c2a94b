package io.minidote.spring.session;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.http.ResponseCookie;

/// The properties `server.servlet.session.cookie.*` that decide which requests carry a cookie. The
/// clock has to travel with the session's id.
record CookieRules(
        @Nullable String domain,
        @Nullable String path,
        @Nullable Boolean secure,
        @Nullable SameSite sameSite,
        @Nullable Boolean partitioned) {

    enum SameSite {
        OMITTED(null),
        NONE("None"),
        LAX("Lax"),
        STRICT("Strict");

        private final @Nullable String text;

        SameSite(@Nullable String text) {
            this.text = text;
        }
    }

    static CookieRules of(Environment environment) {
        return Binder.get(environment)
                .bindOrCreate("server.servlet.session.cookie", CookieRules.class);
    }

    ResponseCookie apply(ResponseCookie.ResponseCookieBuilder cookie, HttpServletRequest request) {
        var root = request.getContextPath().isEmpty() ? "/" : request.getContextPath();
        return cookie.domain(domain)
                .path(Objects.requireNonNullElse(path, root))
                .httpOnly(true)
                .secure(secure == null ? request.isSecure() : secure)
                .sameSite(Objects.requireNonNullElse(sameSite, SameSite.LAX).text)
                .partitioned(Boolean.TRUE.equals(partitioned))
                .build();
    }
}
