package io.minidote.spring;

import static io.minidote.spring.Sessions.LOGIN;
import static io.minidote.spring.Sessions.change;
import static io.minidote.spring.Sessions.find;
import static io.minidote.spring.Sessions.logIn;
import static io.minidote.spring.Sessions.login;
import static io.minidote.spring.Sessions.saveNew;
import static io.minidote.spring.Sessions.sessions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.spring.Programs.Sites;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.session.Session;
import org.springframework.session.events.AbstractSessionEvent;

/// The sessions of a user, their events, and logouts.
class LoginsTest {

    static final class Journal
            implements ApplicationListener<AbstractSessionEvent>, HttpSessionIdListener {
        final List<String> lines = new CopyOnWriteArrayList<>();

        @Override
        public void onApplicationEvent(AbstractSessionEvent event) {
            var kind = event.getClass().getSimpleName().replaceAll("Session|Event", "");
            lines.add(
                    kind.equals("Created")
                            ? kind
                            : kind + " " + event.getSession().getAttributeNames());
        }

        @Override
        public void sessionIdChanged(HttpSessionEvent event, String formerId) {
            lines.add("new id");
        }
    }

    @Test
    void eachInstanceFindsTheSessionsOfAUser() {
        atBothSites(
                Configuration.defaults(),
                (sites, kiel, oslo) -> {
                    var phone = logIn(kiel, "ada");
                    assertThat(of(kiel, "ada")).containsOnly(phone);
                    sites.cut();
                    var laptop = logIn(oslo, "ada");
                    var shared = logIn(oslo, "grace");
                    saveNew(oslo, Map.of(LOGIN, "no login"));
                    sites.heal();
                    assertThat(of(kiel, "ada")).containsOnly(phone, laptop);
                    assertThat(kiel.getBean(SessionRegistry.class).getAllSessions("ada", false))
                            .hasSize(2);

                    change(oslo, shared, session -> session.setAttribute(LOGIN, login("ada")));
                    change(oslo, phone, session -> session.removeAttribute(LOGIN));
                    change(
                            oslo,
                            laptop,
                            session -> session.setMaxInactiveInterval(Duration.ofNanos(1)));
                    sites.settle();
                    for (var site : List.of(kiel, oslo)) {
                        assertThat(of(site, "ada")).containsOnly(shared);
                        assertThat(of(site, "grace")).isEmpty();
                    }
                });
    }

    @Test
    void aSearchSeesEachEarlierSave() {
        atBothSites(
                Configuration.defaults(),
                (_, kiel, _) -> {
                    for (var i = 0; i < 100; i++) {
                        var id = logIn(kiel, "ada");
                        assertThat(of(kiel, "ada")).containsOnly(id);
                        sessions(kiel).deleteById(id);
                    }
                });
    }

    @Test
    void aLogoutEverywhereWinsOverRequestsAtAnotherSite() {
        atBothSites(
                Configuration.defaults(),
                (sites, kiel, oslo) -> {
                    var phone = logIn(kiel, "ada");
                    var laptop = logIn(oslo, "ada");
                    sites.cut();
                    of(kiel, "ada").forEach(sessions(kiel)::deleteById);
                    change(oslo, phone, session -> session.setAttribute(LOGIN, login("ada")));
                    var renewed = find(oslo, laptop);
                    for (var i = 0; i < 2; i++) {
                        renewed.changeSessionId();
                        sessions(oslo).save(renewed);
                    }
                    assertThat(of(oslo, "ada")).hasSize(2);
                    sites.heal();
                    for (var site : List.of(kiel, oslo)) {
                        assertThat(of(site, "ada")).isEmpty();
                        assertThat(sessions(site).findById(renewed.getId())).isNull();
                    }
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> sites.oslo().keys("spring-sessions", "").count() == 0);
                    var again = logIn(oslo, "ada");
                    assertThat(of(oslo, "ada")).containsOnly(again);
                });
    }

    @Test
    void aLogoutWinsOverANewIdThatIsSavedFirst() {
        Programs.withStarter(new WebApplicationContextRunner(), Map.of())
                .withPropertyValues("minidote.in-memory=true")
                .run(context -> {
                    for (var earlierIds = 0; earlierIds < 2; earlierIds++) {
                        var id = logIn(context, "ada");
                        for (var i = 0; i < earlierIds; i++) {
                            change(context, id, Session::changeSessionId);
                        }
                        var found = of(context, "ada");
                        found.forEach(each -> change(context, each, Session::changeSessionId));
                        assertThat(of(context, "ada")).hasSize(1);
                        found.forEach(sessions(context)::deleteById);
                        assertThat(of(context, "ada")).isEmpty();
                    }
                    var db = context.getBean(Minidote.class);
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> db.keys("spring-sessions", "").count() == 0);
                });
    }

    @Test
    void eachInstanceGetsEachEventOnce() {
        atBothSites(
                Configuration.defaults(),
                (sites, kiel, oslo) -> {
                    var id = saveNew(kiel, Map.of("cart", 1));
                    expect(oslo, "Created");
                    var renewed = find(oslo, id);
                    renewed.changeSessionId();
                    sessions(oslo).save(renewed);
                    expect(kiel, "Created", "new id");
                    sites.settle();
                    sessions(oslo).deleteById(renewed.getId());
                    expect(kiel, "Created", "new id", "Deleted [cart]");

                    var idle = saveNew(kiel, Map.of("theme", 1));
                    expect(oslo, "Created", "new id", "Deleted [cart]", "Created");
                    change(
                            kiel,
                            idle,
                            session -> session.setMaxInactiveInterval(Duration.ofMillis(200)));
                    for (var site : List.of(kiel, oslo)) {
                        expect(
                                site,
                                "Created",
                                "new id",
                                "Deleted [cart]",
                                "Created",
                                "Expired [theme]");
                    }
                });
    }

    @Test
    void aLogoutTakesEffectWithoutCopies() {
        var careful =
                Configuration.defaults()
                        .with(Setting.WRITE_COPIES, 2)
                        .with(Setting.WRITE_TIMEOUT, Duration.ofSeconds(2));
        atBothSites(
                careful,
                (sites, kiel, _) -> {
                    var deleted = logIn(kiel, "ada");
                    var emptied = logIn(kiel, "grace");
                    var expired = logIn(kiel, "edsger");
                    sites.oslo().close();

                    sessions(kiel).deleteById(deleted);
                    assertThat(sessions(kiel).findById(deleted)).isNull();
                    change(kiel, emptied, session -> session.removeAttribute(LOGIN));
                    assertThat(of(kiel, "grace")).isEmpty();
                    var registry = kiel.getBean(SessionRegistry.class);
                    registry.getAllSessions("edsger", false).forEach(SessionInformation::expireNow);
                    assertThat(registry.getAllSessions("edsger", false)).isEmpty();

                    var later = Instant.ofEpochMilli(Instant.now().toEpochMilli() + 1000);
                    change(kiel, expired, session -> session.setLastAccessedTime(later));
                    assertThat(find(kiel, expired).getLastAccessedTime()).isEqualTo(later);
                    assertThatThrownBy(() -> logIn(kiel, "ada")).isInstanceOf(NotDone.class);
                });
    }

    @Test
    void aRequestThatOnlyReadsAnAttributeKeepsAConcurrentChange() {
        atBothSites(
                Configuration.defaults(),
                (_, kiel, _) -> {
                    var id = logIn(kiel, "ada");
                    var slower = find(kiel, id);
                    assertThat(slower.<Object>getAttribute(LOGIN)).isEqualTo(login("ada"));
                    change(kiel, id, session -> session.setAttribute(LOGIN, login("grace")));
                    slower.setLastAccessedTime(Instant.now());
                    sessions(kiel).save(slower);
                    assertThat(of(kiel, "grace")).containsOnly(id);
                });
    }

    private static Set<String> of(ApplicationContext context, String user) {
        return sessions(context).findByPrincipalName(user).keySet();
    }

    private static void expect(ApplicationContext context, String... events) {
        var lines = context.getBean(Journal.class).lines;
        await().atMost(Duration.ofMinutes(1)).until(() -> lines.size() >= events.length);
        assertThat(lines).containsExactly(events);
    }

    private interface Scene {
        void play(Sites sites, ApplicationContext kiel, ApplicationContext oslo);
    }

    private static void atBothSites(Configuration configuration, Scene scene) {
        var program =
                Programs.withStarter(new WebApplicationContextRunner(), Map.of())
                        .withBean(Journal.class);
        try (var sites = Sites.open(configuration)) {
            program.withBean(Minidote.class, sites::kiel)
                    .run(kiel ->
                            program.withBean(Minidote.class, sites::oslo)
                                    .run(oslo -> scene.play(sites, kiel, oslo)));
        }
    }
}
