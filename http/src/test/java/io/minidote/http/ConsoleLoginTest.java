package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.codec.ClockText;
import io.minidote.near.NearRole;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.programs.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/// The console and the feed of two nodes with passwords, in a real browser.
@Timeout(240)
@ResourceLock(Browser.LOCK)
@Tag("slow")
class ConsoleLoginTest {

    private static final List<HttpDoor> doors = new ArrayList<>();
    private static List<Minidote> nodes;
    private static ProtectedNode first;
    private static ProtectedNode second;

    /// Of n1, of n2, and a second one of n1.
    private static List<String> consoles;

    private final Browser browser = Browser.shared();

    @BeforeAll
    static void open() throws IOException {
        var distant = Configuration.defaults().with(Setting.PEER_NEAR, Optional.empty());
        nodes = Minidote.inMemory(List.of("n1", "n2"), distant);
        first = ProtectedNode.of(nodes.get(0).node());
        second = ProtectedNode.of(nodes.get(1).node());
        var ports = Ports.free(3);
        consoles =
                List.of(
                        "http://N1.localhost:" + ports.get(0),
                        "http://n_2.localhost:" + ports.get(1),
                        "http://127.0.0.1:" + ports.get(2));
        for (var i = 0; i < 3; i++) {
            doors.add(
                    HttpDoor.open(
                            HttpDoorOptions.at(ports.get(i)).withConsoles(consoles),
                            i == 1 ? second : first));
        }
    }

    @AfterAll
    static void close() {
        doors.forEach(HttpDoor::close);
        first.door().close();
        second.door().close();
        nodes.forEach(Minidote::close);
    }

    private void logIn(String view, String user, String password) {
        browser.open(URI.create(consoles.getFirst() + "/#/" + view));
        submit(user, password);
    }

    private void submit(String user, String password) {
        browser.fill("[name=user]", user);
        browser.fill("[name=password]", password);
        browser.click(".login button");
    }

    private void logOut() {
        browser.click("#log-out");
        browser.awaitElement(".login");
    }

    /// A page may show the form for the login while it loads again, which ends a running script.
    private void awaitNoStoredLogin() {
        browser.await("Object.values(sessionStorage).join()", "{\"authorization\":\"Basic\"}");
    }

    @Test
    void oneLoginShowsEachNodeOnce() {
        logIn("", "", "wrong");
        browser.awaitPart("#toast", "the password is wrong");
        logIn("", "", ProtectedNode.PASSWORD);
        browser.click("[aria-label='Add 1 at n2']");
        browser.awaitTexts(".side output", "1", "1");
        browser.awaitTexts("#nodes .pill", "n1", "n2");
        browser.awaitTexts("#nodes :is(.bad, .warn, .off)");
        logOut();
        awaitNoStoredLogin();
    }

    @Test
    void aLogoutLeavesNoConsoleOfItsTabLoggedIn() {
        logIn("", "", ProtectedNode.PASSWORD);
        browser.awaitElement("#log-out");
        browser.evaluate("window.isOld = true; location.reload()");
        browser.await("String(!window.isOld && !!document.querySelector('#log-out'))", "true");
        browser.open(URI.create(consoles.get(1) + "/#/"));
        submit("", ProtectedNode.PASSWORD);
        logOut();

        browser.evaluate("history.back()");

        browser.await(
                "document.querySelector('.login') ? location.origin : ''",
                consoles.getFirst().toLowerCase(Locale.ROOT));
        awaitNoStoredLogin();
    }

    @Test
    void aDisabledUserIsLoggedOut() throws IOException {
        first.client("ACL SETUSER eve on nopass ~* +@all").close();
        logIn("", "eve", "");
        browser.awaitElement("#log-out");

        first.client("ACL SETUSER eve off").close();

        browser.awaitElement(".login");
        awaitNoStoredLogin();
    }

    @Test
    void aUserWorksWithinItsRights() throws IOException {
        first.client(
                        "ACL SETUSER bob on nopass ~shared:* %W~inbox:* +@all -info -@admin",
                        "SET shared:n 5")
                .close();
        logIn("data/0/shared:n", "bob", "");
        browser.awaitTexts(".object .value", "5");
        browser.awaitTexts("#nav a", "Data", "Command line");

        // Only a request with `Prefer: return=minimal` needs no right to read.
        browser.click("#close");
        browser.fill("#new-key", "inbox:1");
        browser.fill(".new textarea", "hello");
        browser.click(".new .main");
        browser.click("dialog .danger");
        browser.awaitTexts("#toast", "Created inbox:1.");
        browser.awaitPart("[role=alert]", "may not read this key");
        browser.evaluate("location.hash = '#/clients'");
        browser.awaitPart("[data-key=denied]", "client|list");
        assertThat(browser.errors).noneMatch(error -> error.contains("status of 403"));
        logOut();
    }

    @Test
    void aReaderSeesTimesToLiveAndNoButtonThatWrites() throws IOException {
        first.client(
                        "ACL SETUSER reader on nopass %R~* +@all -info -@admin -minidote.watch",
                        "HMSET session a 1 b 2 c 3", expire("a", 7_300_000))
                .close();
        logIn("", "reader", "");
        browser.click("[data-key='key session'] a");
        browser.awaitTexts(".object tr:first-child td", "a", "1", "in 2\u202fh", "");
        browser.awaitTexts(".object .type", "hash · 3 elements");
        first.client(expire("b", 1)).close();
        browser.awaitTexts(".object td:first-child", "a", "c");
        browser.awaitTexts("main :is(button, .button, textarea, summary)");
        assertThat(browser.errors).noneMatch(error -> error.contains("status of 403"));

        first.client("ACL SETUSER reader ~session").close();
        browser.awaitElement("#delete");
        logOut();
    }

    private static String expire(String field, int millis) {
        return "EVAL \"redis.call('HPEXPIRE', KEYS[1], %d, 'FIELDS', 1, '%s') return {ok='OK'}\" 1 session"
                .formatted(millis, field);
    }

    @Test
    void clientsAndSlowCommandsAreShownAndRemoved() throws IOException {
        first.door().slowLog().setSlowerThan(0);
        try (var client = first.client("CLIENT SETNAME shop", "SET greeting \"hello world\"")) {
            logIn("slow", "default", ProtectedNode.PASSWORD);
            browser.awaitPart("tbody", "SET greeting \"hello world\"");
            browser.click("#clear");
            browser.click("dialog .danger");
            browser.awaitTexts("tbody");

            browser.click("[href='#/clients']");
            browser.click("[aria-label='Disconnect shop']");
            browser.click("dialog .danger");
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
        logOut();
    }

    @Test
    void aFollowerNamesThePrimaryThatRunsItsClients() throws IOException {
        var near = Minidote.inMemory(List.of("a", "b"));
        var a = ProtectedNode.of(near.getFirst().node());
        var b = ProtectedNode.of(near.getLast().node());
        try (var _ = near.getFirst();
                var _ = near.getLast();
                var _ = a.door();
                var _ = b.door()) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> isFollower(a) || isFollower(b));
            var follower = isFollower(a) ? a : b;
            var primary = isFollower(a) ? b : a;
            var note = "to the primary " + (isFollower(a) ? "b" : "a");
            try (var atFollower = HttpDoor.open(HttpDoorOptions.at(0), follower);
                    var atPrimary = HttpDoor.open(HttpDoorOptions.at(0), primary);
                    var client = follower.client("CLIENT SETNAME shop", "SET a 1", "SELECT 2")) {
                var databaseAndCommand = "tbody td:is(:nth-child(6), :nth-child(9))";
                showClients(atFollower);
                browser.awaitTexts(databaseAndCommand, "–", "– relayed");
                for (var view : List.of("clients", "slow", "lost", "commands")) {
                    browser.click("#nav [href='#/%s']".formatted(view));
                    browser.awaitPart("[data-key=%s] [data-key=primary]".formatted(view), note);
                }

                showClients(atPrimary);
                browser.awaitTexts(databaseAndCommand, "2", "select at a follower");
                browser.awaitTexts("[data-key=primary]");
                browser.click("[aria-label='Disconnect shop']");
                browser.click("dialog .danger");
                assertThat(client.getInputStream().read()).isEqualTo(-1);
                logOut();
            }
        }
    }

    private static boolean isFollower(ProtectedNode node) {
        return node.inner().near().role(System.nanoTime()).kind() == NearRole.Kind.FOLLOWER;
    }

    private void showClients(HttpDoor door) {
        browser.open(
                URI.create("http://localhost:%d/#/clients".formatted(door.address().getPort())));
        submit("", ProtectedNode.PASSWORD);
    }

    /// Runs an example of the manual in a page of another origin, and expects a change in its log.
    private void runExample(int number, String page, String start) throws IOException {
        var now = ClockText.print(second.inner().view().clock());
        var example =
                Files.readString(Path.of("../docs/http.md"))
                        .split("```js\n", -1)[number]
                        .split("```", -1)[0]
                        .replace("8081", String.valueOf(doors.get(1).address().getPort()))
                        .replace("values=true", "values=true&from=" + now);
        browser.open(URI.create(page + "/livez"));
        browser.awaitPart("body", "alive");
        browser.evaluate(
                "console.log = changes => { document.title = changes[0].value; };"
                        + example
                        + start);
        first.client("SET cart:1 milk" + number).close();
        browser.await("document.title", "milk" + number);
    }

    @Test
    void anEventSourceOfTheSameSiteAsksForThePassword() throws IOException {
        browser.answerDialogs("default", ProtectedNode.PASSWORD);
        runExample(1, "http://localhost:" + doors.getLast().address().getPort(), "");
    }

    @Test
    void aPageOfAnotherSiteSendsThePasswordItself() throws IOException {
        runExample(
                2,
                consoles.getFirst(),
                "void follow('default', '%s')".formatted(ProtectedNode.PASSWORD));
    }
}
