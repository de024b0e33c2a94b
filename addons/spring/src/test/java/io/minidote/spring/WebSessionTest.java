package io.minidote.spring;

import static io.minidote.spring.Sessions.change;
import static io.minidote.spring.Sessions.find;
import static io.minidote.spring.Sessions.saveNew;
import static io.minidote.spring.Sessions.sessions;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.spring.Programs.Sites;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.SessionRepository;

class WebSessionTest {

    private static final String CLOCK = "minidote-clock";

    private final WebApplicationContextRunner program =
            Programs.withStarter(new WebApplicationContextRunner(), Map.of());
    private final WebApplicationContextRunner alone =
            program.withPropertyValues("minidote.in-memory=true");

    @Test
    void aRequestCostsTheSameInASessionOfAnySize() {
        alone.run(context ->
                assertThat(allocatedByARequest(context, 2_000))
                        .isLessThan(allocatedByARequest(context, 2) + 400_000));
    }

    /// The least bytes that all threads allocate for a request that reads one attribute.
    private static long allocatedByARequest(ApplicationContext context, int attributes) {
        var all = new HashMap<String, Object>();
        IntStream.range(0, attributes).forEach(i -> all.put("name " + i, "value " + i));
        var id = saveNew(context, all);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var least = Long.MAX_VALUE;
        for (var i = 0; i < 50; i++) {
            var before = threads.getTotalThreadAllocatedBytes();
            change(
                    context,
                    id,
                    session -> {
                        assertThat(session.<String>getAttribute("name 1")).isEqualTo("value 1");
                        session.setLastAccessedTime(Instant.now());
                    });
            least = Math.min(least, threads.getTotalThreadAllocatedBytes() - before);
        }
        return least;
    }

    @Test
    void attributesMergeSeparately() {
        atBothSites((sites, kiel, oslo) -> {
            var id = saveNew(kiel, Map.of("language", "de", "theme", "light", "coupon", "TEA"));
            sites.cut();
            change(kiel, id, session -> session.setAttribute("language", "no"));
            change(kiel, id, session -> session.removeAttribute("coupon"));
            change(oslo, id, session -> session.setAttribute("theme", "dark"));
            sites.heal();
            for (var site : List.of(kiel, oslo)) {
                var session = find(site, id);
                assertThat(session.getAttributeNames()).containsOnly("language", "theme");
                assertThat(session.<String>getAttribute("language")).isEqualTo("no");
                assertThat(session.<String>getAttribute("theme")).isEqualTo("dark");
            }
        });
    }

    @Test
    void aLogoutWinsOverALaterChangeAtAnotherSite() {
        atBothSites((sites, kiel, oslo) -> {
            var id = saveNew(kiel, Map.of("user", "ada"));
            sites.cut();
            sessions(kiel).deleteById(id);
            change(oslo, id, session -> session.setAttribute("user", "ada"));
            sites.heal();
            assertThat(sessions(kiel).findById(id)).isNull();
            assertThat(sessions(oslo).findById(id)).isNull();
            assertThat(sites.oslo().map("spring-sessions", id).size()).isZero();
        });
    }

    @Test
    void aLogoutWinsOverARunningRequest() {
        alone.run(context -> {
            for (var changesId : List.of(false, true)) {
                var id = saveNew(context, Map.of("user", "ada"));
                var running = find(context, id);
                sessions(context).deleteById(id);
                running.setAttribute("theme", "dark");
                if (changesId) {
                    running.changeSessionId();
                }
                sessions(context).save(running);
                assertThat(sessions(context).findById(running.getId())).isNull();
            }
        });
    }

    @Test
    void aNewIdTakesTheAttributesAndEndsTheOldOne() {
        alone.run(context -> {
            var id = saveNew(context, Map.of("theme", "dark"));
            var session = find(context, id);
            var newId = session.changeSessionId();
            sessions(context).save(session);
            assertThat(sessions(context).findById(id)).isNull();
            assertThat(find(context, newId).<String>getAttribute("theme")).isEqualTo("dark");
        });
    }

    @Test
    void sessionsExpire() {
        alone.withPropertyValues("server.servlet.session.timeout=600")
                .run(context -> {
                    var id = saveNew(context, Map.of());
                    var stored = context.getBean(Minidote.class).lifetime("spring-sessions", id);
                    assertThat(find(context, id).getMaxInactiveInterval()).hasMinutes(10);
                    assertThat(stored.expires().orElseThrow())
                            .isAfter(Instant.now().plusSeconds(500));

                    // A slower request does not bring the earlier timeout back.
                    var slower = find(context, id);
                    change(
                            context,
                            id,
                            session -> session.setMaxInactiveInterval(Duration.ofSeconds(-1)));
                    slower.setAttribute("theme", "dark");
                    sessions(context).save(slower);
                    assertThat(stored.expires()).isEmpty();

                    change(context, id, session -> session.setMaxInactiveInterval(Duration.ZERO));
                    assertThat(find(context, id).getMaxInactiveInterval()).isZero();
                    assertThat(stored.expires()).isEmpty();

                    change(
                            context,
                            id,
                            session -> session.setMaxInactiveInterval(Duration.ofNanos(1)));
                    assertThat(sessions(context).findById(id)).isNull();
                });
    }

    @Test
    void anInstanceWithoutTheUsersWritesShowsNoOlderData() {
        var impatient =
                Configuration.defaults().with(Setting.SESSION_TIMEOUT, Duration.ofSeconds(1));
        atBothSites(
                Sites.open(impatient),
                (sites, kiel, oslo) -> {
                    sites.cut();
                    var cookies =
                            send(
                                            kiel,
                                            (request, _) ->
                                                    request.getSession()
                                                            .setAttribute("user", "ada"))
                                    .getCookies();
                    Handler greet =
                            (request, response) ->
                                    response.getWriter()
                                            .print(request.getSession().getAttribute("user"));
                    var refused = send(oslo, greet, cookies);
                    assertThat(refused.getStatus()).isEqualTo(503);
                    assertThat(refused.getCookies()).isEmpty();
                    sites.heal();
                    assertThat(send(oslo, greet, cookies).getContentAsString()).isEqualTo("ada");
                });
    }

    @Test
    void theCookieCoversTheSessionHoweverTheResponseEnds() {
        var endings =
                List.<Handler>of(
                        (_, response) -> response.getWriter().print("short"),
                        (_, response) -> response.getWriter().print("x".repeat(20_000)),
                        (_, response) -> response.getWriter().close(),
                        (_, response) -> response.getOutputStream().write(new byte[20_000]),
                        (_, response) -> response.getOutputStream().flush(),
                        (_, response) -> response.flushBuffer(),
                        (_, response) -> response.sendRedirect("/"),
                        (_, response) -> response.sendError(404));
        alone.run(context -> {
            for (var ending : endings) {
                var sent =
                        send(
                                context,
                                (request, response) -> {
                                    request.getSession().setAttribute("user", "ada");
                                    ending.handle(request, response);
                                });
                var newest = clockOf(send(context, (_, _) -> {}, new Cookie("any", "cookie")));
                assertThat(sent.getHeaders("Set-Cookie"))
                        .hasSize(2)
                        .anyMatch(header -> header.startsWith(CLOCK + "=" + newest + ";"));
            }
        });
    }

    /// With these names, 14 writers have the clock of 50 with usual ones.
    @Test
    void theCookieOfManyWritersIsShortAndStillCoversTheirUpdates() {
        var names = IntStream.range(0, 15).mapToObj(i -> "n" + i + "-".repeat(58) + "x").toList();
        var patient = Configuration.defaults().with(Setting.SESSION_TIMEOUT, Duration.ofMinutes(1));
        var all = Minidote.inMemory(names, patient);
        try {
            var here = all.getFirst();
            all.getLast().close(); // nothing becomes stable any more
            for (var db : all.subList(1, all.size() - 1)) {
                db.counter("0", "visits").increment(1);
                here.readObjects(List.of(), db.node().view().clock());
            }
            program.withBean(Minidote.class, () -> here)
                    .run(context -> {
                        var seen = here.node().view().clock();
                        assertThat(ClockText.print(seen)).hasSizeGreaterThan(1_024);
                        var cookie =
                                clockOf(send(context, (_, _) -> {}, new Cookie("any", "cookie")));
                        assertThat(cookie).hasSizeLessThan(200);
                        var clock =
                                (Decoded.Value<VectorClock>)
                                        ClockText.parse(cookie.split("\\.", -1)[1]);
                        assertThat(seen.covers(clock.value())).as("names a later update").isFalse();
                        assertThat(
                                        all.get(1)
                                                .readObjects(List.of(), clock.value())
                                                .clock()
                                                .covers(seen))
                                .isTrue();
                    });
        } finally {
            all.parallelStream().forEach(Minidote::close);
        }
    }

    @Test
    void foreignAndDamagedClocksAreIgnored() {
        alone.run(earlier -> {
            var foreign = clockOf(send(earlier, (request, _) -> request.getSession()));
            alone.run(context -> {
                for (var value : List.of(foreign, foreign + "x", "", ".", "0.", "x.y.z")) {
                    assertThat(send(context, (_, _) -> {}, new Cookie(CLOCK, value)).getStatus())
                            .isEqualTo(200);
                }
                assertThat(send(context, (_, _) -> {}).getCookies()).isEmpty();
            });
        });
    }

    @Test
    void usersOfAFullNodeCanReadAndLogOut(@TempDir Path folder) {
        program.withPropertyValues("minidote.data.dir=" + folder)
                .run(context -> {
                    var id = saveNew(context, Map.of("user", "ada"));
                    // Only removals are accepted.
                    context.getBean(Minidote.class).node().eviction().setLogFull(true);
                    var later = Instant.now().plusSeconds(1);
                    change(context, id, session -> session.setLastAccessedTime(later));
                    assertThatThrownBy(() ->
                                    change(context, id, session -> session.setAttribute("a", "b")))
                            .isInstanceOf(NotDone.OutOfMemory.class);
                    sessions(context).deleteById(id);
                    assertThat(sessions(context).findById(id)).isNull();
                });
    }

    @Test
    void theProgramsOwnRepositoryAndRegistryStay() {
        alone.withBean(MapSessionRepository.class, () -> new MapSessionRepository(new HashMap<>()))
                .run(context ->
                        assertThat(context)
                                .hasSingleBean(SessionRepository.class)
                                .doesNotHaveBean(SessionRegistry.class));
        alone.withBean(SessionRegistryImpl.class)
                .run(context -> assertThat(context).hasSingleBean(SessionRegistry.class));
    }

    @Test
    void aShardRefusesSessionsAtTheStart(@TempDir Path folder) {
        program.withPropertyValues(Programs.shard(folder))
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("without shards"));
    }

    private interface Handler {
        void handle(HttpServletRequest request, HttpServletResponse response) throws IOException;
    }

    private static MockHttpServletResponse send(
            ApplicationContext context, Handler handler, Cookie... cookies)
            throws IOException, ServletException {
        var request = new MockHttpServletRequest("GET", "/");
        request.setCookies(cookies);
        var response =
                new MockHttpServletResponse() {
                    // A server drops headers after the commit.
                    @Override
                    public void addHeader(@Nullable String name, @Nullable String value) {
                        if (!isCommitted()) {
                            super.addHeader(name, value);
                        }
                    }
                };
        var servlet =
                new HttpServlet() {
                    @Override
                    protected void service(HttpServletRequest request, HttpServletResponse response)
                            throws IOException {
                        handler.handle(request, response);
                    }
                };
        var filters = context.getBeanProvider(Filter.class).orderedStream().toArray(Filter[]::new);
        new MockFilterChain(servlet, filters).doFilter(request, response);
        return response;
    }

    private interface Scene {
        void play(Sites sites, ApplicationContext kiel, ApplicationContext oslo) throws Exception;
    }

    private void atBothSites(Scene scene) {
        atBothSites(Sites.open(), scene);
    }

    private void atBothSites(Sites sites, Scene scene) {
        try (sites) {
            program.withBean(Minidote.class, sites::kiel)
                    .run(kiel ->
                            program.withBean(Minidote.class, sites::oslo)
                                    .run(oslo -> scene.play(sites, kiel, oslo)));
        }
    }

    private static String clockOf(MockHttpServletResponse response) {
        return requireNonNull(response.getCookie(CLOCK)).getValue();
    }
}
