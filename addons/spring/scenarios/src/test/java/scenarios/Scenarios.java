package scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.i18n.LocaleContextHolder;

/// The answers that an application gives with each store of its caches and sessions.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class Scenarios {

    private Provider provider;
    ConfigurableApplicationContext application;
    private Catalogue catalogue;

    /// The properties that choose the store.
    abstract List<String> store();

    @BeforeAll
    void start() throws Exception {
        provider = new Provider();
        application = Application.start(store(), provider);
        catalogue = application.getBean(Catalogue.class);
    }

    @AfterAll
    void aBeanMayEvictWhileTheApplicationStops() {
        var farewell = application.getBean(Farewell.class);
        application.close();
        provider.close();
        assertThat(farewell.hasEvicted).isTrue();
    }

    // --- logins

    @Test
    void aLoginKeepsItsClassAndReturnsToTheRequestedPage() {
        var ada = browser();
        ada.redirect("GET", "/me", "");
        assertThat(ada.submit("/login", "username=ada&password=wrong")).endsWith("error");
        var target = ada.submit("/login", "username=ada&password=secret");
        assertThat(ada.page(target)).isEqualTo("ada has 3 points");

        var stolen = ada.copy();
        ada.submit("/logout", "");
        assertThat(stolen.redirect("GET", "/me", "")).endsWith("/login");
    }

    @Test
    void aUserLogsInAtAnOpenIdProvider() {
        var grace = browser();
        var consent = grace.redirect("GET", "/oauth2/authorization/own", "");
        var back = browser().redirect("GET", consent, "");
        assertThat(grace.redirect("GET", back, "")).doesNotContain("error");
        assertThat(grace.page("/me")).isEqualTo("grace at grace@shop.example");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/staff"})
    void aLogoutFreesTheOnlyLogin(String area) {
        var form = "username=edsger" + area.length() + "&password=secret";
        var phone = browser();
        assertThat(phone.submit(area + "/login", form)).doesNotContain("error");
        assertThat(browser().submit(area + "/login", form)).contains("error");
        assertThat(phone.submit(area + "/login", form)).doesNotContain("error");
        phone.submit(area + "/logout", "");
        assertThat(browser().submit(area + "/login", form)).doesNotContain("error");
    }

    // --- sessions

    @Test
    void aBeanOfTheSessionUsesTheApplicationsServices() {
        var user = browser();
        user.page("/cart?product=tea");
        catalogue.value("milk", () -> "cached");
        assertThat(user.page("/cart?product=milk")).isEqualTo("[tea 3, milk cached]");
        var journal = emptyJournal();
        user.page("/session?steps=end");
        assertThat(journal).containsOnlyOnce("cart discarded");
    }

    @Test
    void flashedErrorsReachThePage() {
        var user = browser();
        assertThat(user.page(user.redirect("GET", "/submit", ""))).isEqualTo("short x");
    }

    @Test
    void onlyTheRedirectsRequestConsumesAFlashAttribute() {
        var user = browser();
        var target = user.redirect("GET", "/pay", "");
        assertThat(user.page("/other")).isEqualTo("null");
        assertThat(user.page(target)).isEqualTo("Receipt[number=7]");
        assertThat(user.page(target)).isEqualTo("null");
    }

    @Test
    void anAttributeChangesWithoutBeingSetAgain() {
        var user = browser();
        user.page("/visit");
        user.page("/visit");
        assertThat(user.page("/visit")).isEqualTo("[0, 1, 2] 1800");
    }

    @Test
    void aTimeoutOfZeroIsNone() {
        var user = browser();
        user.page("/visit");
        user.page("/session?steps=forever");
        assertThat(user.page("/visit")).isEqualTo("[0, 1] 0");
    }

    @Test
    void anEndAfterANewIdEndsTheOldOne() {
        var user = browser();
        user.page("/visit");
        var earlier = user.copy();
        user.page("/session?steps=renew,end");
        assertThat(earlier.page("/visit")).startsWith("[0] ");
    }

    @Test
    void listenersFollowTheLifeOfASession() {
        var journal = emptyJournal();
        var user = browser();
        for (var step : List.of("greet", "renew", "end")) {
            user.page("/session?steps=" + step);
        }
        assertThat(journal)
                .containsExactly(
                        "created",
                        "added hello",
                        "replaced hello",
                        "new id",
                        "destroyed hei",
                        "removed hei");
    }

    @Test
    void allCookiesFollowTheProperties() {
        assertThat(browser().send("GET", "/visit", "").headers().allValues("Set-Cookie"))
                .isNotEmpty()
                .allSatisfy(cookie ->
                        assertThat(cookie)
                                .contains(
                                        "Domain=" + Application.DOMAIN,
                                        "Secure",
                                        "SameSite=Strict"));
    }

    // --- caches

    @ParameterizedTest
    @MethodSource("scenarios.Values#all")
    void aValueComesBackEqual(Supplier<?> value) {
        catalogue.forget("value");
        var first = catalogue.value("value", value);
        var second = catalogue.value("value", () -> "a miss");
        assertThat(second).usingRecursiveComparison().isEqualTo(first);
        if (first != null) {
            assertThat(second).hasSameClassAs(first);
        }
    }

    @Test
    void anyKeyAndResultLetTheMethodReturn() {
        var thread = Thread.currentThread();
        assertThat(catalogue.value("thread", () -> thread)).isSameAs(thread);
        assertThat(catalogue.load("thread", () -> thread)).isSameAs(thread);
        assertThat(catalogue.value(new Object(), () -> "result")).isEqualTo("result");
    }

    @Test
    void anAsynchronousMethodRunsOnTheCallersThread() {
        LocaleContextHolder.setLocale(Locale.KOREA);
        try {
            for (var i = 0; i < 200; i++) {
                assertThat(catalogue.later(i, LocaleContextHolder::getLocale).join())
                        .isEqualTo(Locale.KOREA);
                assertThat(catalogue.later(i, () -> "a miss").join()).isEqualTo(Locale.KOREA);
            }
        } finally {
            LocaleContextHolder.resetLocaleContext();
        }
    }

    /// The local cache makes the put wait for the load.
    @Test
    void aPutWinsOverARunningLoad() throws InterruptedException {
        var put = new Thread(() -> catalogue.update("tea", "newer"));
        catalogue.load(
                "tea",
                () -> {
                    put.start();
                    while (put.isAlive() && put.getState() != Thread.State.BLOCKED) {
                        Thread.yield();
                    }
                    return "older";
                });
        put.join();
        assertThat(catalogue.load("tea", () -> "a miss")).isEqualTo("newer");
    }

    @Test
    void theActuatorKnowsAndClearsTheNamedCaches() {
        assertThat(browser().page("/actuator/caches")).contains("unused");
        assertThat(application.getBean(CacheManager.class).getCache("unnamed")).isNull();
        catalogue.value("rice", () -> "old");
        assertThat(browser().send("DELETE", "/actuator/caches", "").statusCode()).isEqualTo(204);
        assertThat(catalogue.value("rice", () -> "new")).isEqualTo("new");
    }

    Browser browser() {
        var port = application.getEnvironment().getProperty("local.server.port");
        return new Browser(URI.create("http://127.0.0.1:" + port));
    }

    private List<String> emptyJournal() {
        var lines = application.getBean(Pages.Journal.class).lines;
        lines.clear();
        return lines;
    }
}
