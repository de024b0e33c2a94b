package io.minidote.spring.session;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.replica.Change;
import io.minidote.spring.store.Store;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseCookie;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.util.WebUtils;

/// Carries the node's clock in a cookie. The next request waits until its node has these updates,
/// so a user reads own writes at any instance.
///
/// The cookie needs no signature. A forged clock only makes its own request wait, and never reaches
/// a response or the data.
final class ClockFilter extends OncePerRequestFilter implements Ordered {

    private static final String COOKIE = "minidote-clock";

    /// A user whose site is lost continues with older data after this time.
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    /// Waiting requests take at most this number of the server's threads.
    private static final int MAX_WAITING = 64;

    /// The characters of a clock at most. Proxies limit all headers of a response to 4 KiB.
    private static final int LONGEST = 1_024;

    /// A key that never exists. Its deletion is an update, which even a full node accepts.
    private static final Change<?, ?, ?> MARK =
            Store.deletion(Bytes.of("spring-clock"), Bytes.of("mark"));

    private static final String UNKNOWN_CLUSTER = "0";

    private final Minidote db;
    private final CookieRules rules;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    ClockFilter(Minidote db, CookieRules rules) {
        this.db = db;
        this.rules = rules;
    }

    /// Around the loading and saving of the session.
    @Override
    public int getOrder() {
        return SessionRepositoryFilter.DEFAULT_ORDER - 1;
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected boolean shouldNotFilterErrorDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(
            HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        if (!clockOf(request).map(this::arrives).orElse(true)) {
            response.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
            response.setHeader(HttpHeaders.RETRY_AFTER, "1");
            return;
        }
        var cookie = new ClockCookie(request, response);
        try {
            chain.doFilter(request, new ObservedResponse(response, cookie::refresh));
        } finally {
            if (!request.isAsyncStarted()) { // else another thread may have the response
                cookie.refresh();
            }
        }
    }

    /// The clock of another cluster would never arrive, as after the restart of a node in memory.
    private Optional<VectorClock> clockOf(HttpServletRequest request) {
        var cookie = WebUtils.getCookie(request, COOKIE);
        var parts = cookie == null ? new String[0] : cookie.getValue().split("\\.", -1);
        return parts.length == 2
                        && isOwnCluster(parts[0])
                        && ClockText.parse(parts[1])
                                instanceof Decoded.Value<VectorClock>(var clock)
                ? Optional.of(clock)
                : Optional.empty();
    }

    private boolean isOwnCluster(String id) {
        var own = cluster();
        return id.equals(own) || id.equals(UNKNOWN_CLUSTER) || own.equals(UNKNOWN_CLUSTER);
    }

    private String cluster() {
        return db.node()
                .status()
                .map(status -> Long.toHexString(status.cluster()))
                .orElse(UNKNOWN_CLUSTER);
    }

    /// Waits for `session.timeout` at most.
    private boolean arrives(VectorClock clock) {
        if (present().filter(here -> here.covers(clock)).isPresent()) {
            return true;
        }
        if (!waiting.tryAcquire()) {
            return false;
        }
        try {
            db.readObjects(List.of(), clock);
            return true;
        } catch (NotDone.Refused neverArrives) {
            return true;
        } catch (NotDone missing) {
            return false;
        } finally {
            waiting.release();
        }
    }

    /// Empty while the node does not serve.
    private Optional<VectorClock> present() {
        try {
            return Optional.of(db.readObjects(List.of(), VectorClock.EMPTY).clock());
        } catch (NotDone notServing) {
            return Optional.empty();
        }
    }

    /// Makes an update, which follows all that this node has. Returns the clock after it.
    private Optional<VectorClock> mark() {
        try {
            new Store(db).update(List.of(MARK));
        } catch (NotDone refused) {
            // The latest own update still follows the user's writes.
        }
        return present();
    }

    /// No node shows an update without those that it follows.
    private VectorClock ownPart(VectorClock clock) {
        return db.node()
                .status()
                .map(status -> VectorClock.EMPTY.with(status.self(), clock.get(status.self())))
                .orElse(VectorClock.EMPTY);
    }

    /// The cookie of one response. It is replaced until the headers leave.
    private final class ClockCookie {
        private final HttpServletRequest request;
        private final HttpServletResponse response;
        private VectorClock sent = VectorClock.EMPTY;

        ClockCookie(HttpServletRequest request, HttpServletResponse response) {
            this.request = request;
            this.response = response;
        }

        void refresh() {
            if (!response.isCommitted() && hasUser()) {
                present()
                        .filter(clock ->
                                !clock.equals(sent)
                                        || !response.containsHeader(HttpHeaders.SET_COOKIE))
                        .ifPresent(this::send);
            }
        }

        /// An anonymous read gets no cookie, so that proxies may cache its response.
        private boolean hasUser() {
            return !List.of("GET", "HEAD", "OPTIONS").contains(request.getMethod())
                    || request.getCookies() != null
                    || response.containsHeader(HttpHeaders.SET_COOKIE);
        }

        private void send(VectorClock clock) {
            sent = clock;
            var text = ClockText.print(clock);
            if (text.length() > LONGEST) { // every member has the stable updates
                text = ClockText.print(db.node().view().stable().lacking(clock));
            }
            if (text.length() > LONGEST) {
                sent = mark().orElse(clock);
                text = ClockText.print(ownPart(sent));
            }
            var others = new ArrayList<>(response.getHeaders(HttpHeaders.SET_COOKIE));
            others.removeIf(header -> header.startsWith(COOKIE + "="));
            var cookie = ResponseCookie.from(COOKIE, cluster() + "." + text).maxAge(LIFETIME);
            response.setHeader(HttpHeaders.SET_COOKIE, rules.apply(cookie, request).toString());
            others.forEach(header -> response.addHeader(HttpHeaders.SET_COOKIE, header));
        }
    }
}
