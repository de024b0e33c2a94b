package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.link.MemoryNetwork;
import io.minidote.membership.Upgrade;
import io.minidote.node.Administration;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.node.report.ShardReport;
import io.minidote.programs.Ports;
import io.minidote.scope.FirstGrants;
import io.minidote.shard.Shard;
import io.minidote.shard.Slots;
import io.minidote.state.StrongRule;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/// The console in a real browser. `-Dminidote.rewrite=true` takes the README's picture anew.
@Timeout(240)
@ResourceLock(Browser.LOCK)
@Tag("slow")
class ConsoleTest {

    private static final Path PICTURE = Path.of("../docs/console.png");
    private static final boolean TAKES_PICTURE = Boolean.getBoolean("minidote.rewrite");
    private static final String VALUES =
            "[...document.querySelectorAll('.side output')].map(each => each.textContent).join()";
    private static final String FOCUS =
            "document.activeElement.ariaLabel ?? document.activeElement.textContent";
    private static final String AGREEMENT = "[data-key=replicas] [role=status]";
    private static final String NOTES = "[data-key=replicas] .note";

    private static List<Minidote> nodes;
    private static Cluster shared;

    /// Only nodes with a Redis port form a near group. The picture shows its primary.
    private static final List<RedisDoor> redisDoors = new ArrayList<>();

    private final Browser browser = Browser.shared();

    @BeforeAll
    static void open() throws IOException {
        nodes = TestNodes.TABLES.start(List.of("n1", "n2", "n3"));
        shared = Cluster.of(nodes);
        if (TAKES_PICTURE) {
            for (var node : nodes) {
                redisDoors.add(
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                node.node(),
                                Admin.none(),
                                NodeInfo.none()));
            }
        }
    }

    @AfterAll
    static void close() {
        redisDoors.forEach(RedisDoor::close);
        shared.close();
    }

    private void show(String path) {
        browser.open(URI.create(shared.console(0) + path));
    }

    private void add(String node, int times) {
        for (var i = 0; i < times; i++) {
            browser.click("[aria-label='Add 1 at " + node + "']");
        }
    }

    @Test
    void aRealInstallationShowsAChosenKeyAndOffersNoIncrement() throws IOException {
        try (var node = Node.inMemory(Configuration.defaults(), new MemoryNetwork());
                var door = HttpDoor.open(HttpDoorOptions.at(0), node)) {
            browser.open(URI.create("http://localhost:" + door.address().getPort()));
            browser.awaitPart(".advice", "It has no other members");
            browser.awaitTexts(".side");
            browser.fill("#live-key", "orders");
            browser.click("#live-key + button");
            browser.await(VALUES, "none");
            browser.awaitTexts(".side button");
            show("/");
        }
    }

    @Test
    void sitesAreShownWithTheRouteOfAChosenOrigin() {
        show("/");
        browser.awaitElement(".map");
        browser.evaluate(
                """
                (async () => {
                  const status = await (await fetch('/v1/status')).json();
                  const [, near, far] = status.members;
                  status.members.forEach(each => Object.assign(each,
                    { site: each === far ? '<i>' : 'x', connected: true, lacks_updates: 5, lag_seconds: 1.6 }));
                  status.sources = { [near.replica]: near.replica, [far.replica]: near.replica };
                  const { clusterView } = await import('./cluster.js');
                  const render = () => document.querySelector('[data-key=sites]').replaceWith(sites());
                  const sites = () => clusterView({ nodes: new Map([['', status]]), may: () => false, render })
                    .map(each => each?.querySelector?.('[data-key=sites]')).find(Boolean);
                  document.body.append(sites());
                  status.members[1].connected = false;
                  window.pathsAfterCut = sites().querySelectorAll('.sites path.near').length;
                  status.members[1].connected = true;
                })()
                """);
        browser.await("pathsAfterCut", "0");
        browser.awaitTexts(".site h3", "<i>", "x");
        browser.awaitTexts(".sites .warn-edge:not([title^=n1]) b", "n2");
        browser.awaitTexts(".sites path.far.assumed", "n3 to n2");
        browser.awaitTexts(".sites path.near", "n2 to n1");
        browser.click(".sites [title^=n2]");
        browser.awaitTexts(".sites path", "n2 to n1");
    }

    /// Nodes in memory whose consoles list each other. Each can be stopped by itself.
    private record Cluster(List<Minidote> nodes, List<HttpDoor> doors, List<String> consoles)
            implements AutoCloseable {

        static Cluster of(List<Minidote> nodes) throws IOException {
            var ports = Ports.free(nodes.size());
            var consoles = ports.stream().map(port -> "http://localhost:" + port).toList();
            var doors = new ArrayList<HttpDoor>();
            for (var i = 0; i < nodes.size(); i++) {
                var options = HttpDoorOptions.at(ports.get(i)).withConsoles(consoles);
                doors.add(HttpDoor.open(options, nodes.get(i).node()));
            }
            return new Cluster(nodes, doors, consoles);
        }

        URI console(int node) {
            return URI.create(consoles.get(node));
        }

        void stop(int node) {
            doors.get(node).close();
            nodes.get(node).close();
        }

        @Override
        public void close() {
            doors.forEach(HttpDoor::close);
            nodes.forEach(Minidote::close);
        }
    }

    private static void administer(Minidote node, String... words) {
        var answer = new CompletableFuture<Administration.Answer>();
        node.node().administration().run(List.of(words), answer::complete);
        assertThat(answer.join()).isInstanceOf(Administration.Answer.Told.class);
    }

    @Test
    void edgesAndStoppedNodesAreShownAsTheyAre() throws IOException {
        var all = Minidote.inMemory(List.of("h1", "h2"), List.of("shop"), Configuration.defaults());
        var edge = all.getLast();
        try (var cluster = Cluster.of(all)) {
            browser.open(cluster.console(0));
            browser.awaitPart(".edges h3", "Through h");
            browser.click("[aria-label='Take offline: shop']");
            browser.awaitTexts(".edges :is(h3, b, button)", "Offline", "shop", "Bring online");
            edge.counter("shop", "sales").increment(1);
            browser.awaitPart(".edges li", "1 unsent");
            browser.awaitTexts(
                    ".advice p",
                    "All hubs are connected and up to date.",
                    "Of the edges, shop is offline.");
            browser.open(cluster.console(2));
            browser.awaitPart(".advice", "shop is offline");
            browser.click("[aria-label='Bring online: shop']");
            browser.awaitPart(".advice p", "This edge is online, through h");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> all.getFirst().counter("shop", "sales").value() == 1);

            administer(all.get(0), "cut", "shop");
            browser.awaitTexts(
                    ".edges :is(h3, .small, button)",
                    "Through h2",
                    "cut from h1",
                    "Take offline",
                    "Heal");
            browser.click("[aria-label='Heal: shop']");
            browser.awaitTexts(".edges button", "Take offline");

            browser.awaitPart(".map", "uplink");
            administer(all.get(0), "cut", "h2");
            browser.awaitTexts(".place > span", "cut off", "cut off");
            administer(all.get(0), "heal", "h2");
            browser.await(
                    """
                    (async () => {
                      const [edge, hub] = await Promise.all(['', '%s'].map(async node => (await fetch(`${node}/v1/status`)).json()));
                      edge.uplink = 'h2';
                      hub.members.find(each => each.name === 'h1').connected = false;
                      const parts = (await import('./cluster.js')).clusterView({ nodes: new Map([['', edge], ['h2', hub]]), may: () => false });
                      return parts.find(part => part?.dataset.key === 'map').querySelector('.place > span').textContent;
                    })()
                    """
                            .formatted(cluster.console(1)),
                    "not heard");

            // Only hubs change indexes and the other internal data.
            browser.evaluate("location.hash = '#/search'");
            browser.awaitTexts(".indexes > p", "There is no index.");
            browser.evaluate("location.hash = '#/data/minidote:releases'");
            browser.awaitPart("[data-key=none]", "You may not write in this bucket");

            browser.open(cluster.console(0));
            browser.awaitTexts(AGREEMENT, "all agree");
            cluster.stop(2);
            browser.awaitTexts(".edges :is(h3, button)", "Offline");
            browser.awaitTexts(AGREEMENT + ".quiet", "the 2 shown agree");
            browser.awaitElement("#nodes [title$='the edge shop is offline'] .off");

            cluster.stop(1);
            browser.awaitPart(".advice", "h2 is not reachable");
            browser.awaitTexts(AGREEMENT);
            browser.awaitPart("[data-key=replicas]", "h2, shop are not read");

            cluster.stop(0);
            browser.awaitPart(".advice", "This node does not answer");
            browser.awaitTexts("main .card, .dot:not(.bad, .off)");
            show("/");
        }
    }

    @Test
    void aScopedEdgeShowsItsScopeAndOffersNothingOutside() throws IOException {
        var grants = FirstGrants.parse("shop write shop:* read product:*");
        var configuration = Configuration.defaults().with(Setting.EDGE_GRANTS, grants);
        var all = Minidote.inMemory(List.of("hub"), List.of("shop"), configuration);
        all.getFirst().string("0", "product:1").assign("tea");
        try (var cluster = Cluster.of(all)) {
            browser.open(cluster.console(0));
            browser.awaitTexts(".edges .scope", "write shop:*, read product:*");
            browser.awaitPart("[data-key=replicas]", "outside the scope of shop");
            browser.await(VALUES, "none");

            browser.open(cluster.console(1));
            browser.awaitTexts(NOTES, "This key is outside the scope of shop.");
            browser.await(VALUES, "none");
            browser.fill("#live-key", "product:1");
            browser.click("#live-key + button");
            browser.await(VALUES, "tea,tea");
            browser.awaitTexts(".side:has(button) > span", " hub");

            // The replies for a user without rights to this key.
            browser.evaluate(
                    """
                    (real => {
                      window.fetch = async (url, options) => (url.includes('/v1/rights?')
                        ? Response.json({ ...await (await real(url, options)).json(), commands: [] }) : real(url, options));
                    })(window.fetch)
                    """);
            browser.click("#live-key + button");
            browser.awaitTexts("[data-key=replicas] > p", "You may not read product:1.");

            browser.evaluate("location.hash = '#/search'");
            browser.awaitTexts(
                    ".indexes > p",
                    "This edge has only its scope: write shop:*, read product:*",
                    "There is no index in it.");

            show("/");
            browser.open(URI.create(cluster.console(1) + "/#/data/0/product:1"));
            browser.awaitPart(".keys", "only its scope: write shop:*");
            browser.awaitTexts(".object :is(.value, button), #delete", "tea");
            browser.evaluate("location.hash = '#/data/0/other'");
            browser.awaitPart("[role=alert]", "The scope of this edge is");
            assertThat(browser.errors).noneMatch(error -> error.contains("status of 409"));
            show("/");
        }
    }

    @Test
    void oneCutLinkIsShownAsRelayed() {
        nodes.get(1).counter("0", "relayed").increment(7);
        show("/");
        browser.awaitTexts(".advice p", "All members are connected and up to date.");
        browser.click(".map [aria-label='Cut the link of n2 and n3']");
        browser.awaitTexts(".link small", "relayed");
        browser.awaitPart(".advice", "The link n2–n3 is cut on purpose");
        browser.awaitPart(".advice", "relayed through n1");
        browser.fill("#live-key", "relayed");
        browser.click("#live-key + button");
        browser.await(VALUES, "7,7,7");
        add("n3", 1);
        browser.await(VALUES, "8,8,8");
        assertThat(nodes.get(1).counter("0", "relayed").value()).isEqualTo(8);
        browser.evaluate("localStorage.clear()");

        // The same status without those of the other nodes.
        browser.await(
                """
                (async () => (await import('./advice.js')).advice(await (await fetch('/v1/status')).json())[0].textContent)()
                """,
                "This node is connected to all members, and none lags behind this node.");
        browser.click(".map .cut");
        browser.awaitTexts(".advice p", "All members are connected and up to date.");
    }

    @Test
    void allShardsAreShown() throws IOException {
        var shards =
                List.of(
                        new Shard("s1", "127.0.0.1", 1, 0, 99),
                        new Shard("s2", "127.0.0.1", 2, 100, 16_383));
        var configuration =
                Configuration.defaults()
                        .with(Setting.SHARD_MAP, shards)
                        .with(Setting.SHARD_NAME, "s1");
        try (var node = Node.inMemory(configuration, new MemoryNetwork());
                var door = HttpDoor.open(HttpDoorOptions.at(0), node)) {
            node.shard().orElseThrow().heard(shards.getLast(), ShardReport.failed("refused"));
            browser.open(URI.create("http://localhost:" + door.address().getPort()));
            browser.await(
                    "[...document.querySelectorAll('[data-key=shards] td:nth-child(4)')].map(each => each.textContent).join()",
                    "serving,down");
            assertThat(browser.evaluate("document.querySelector('.advice').textContent"))
                    .contains("s2 is not available");
            show("/");
        }
    }

    @Test
    void aShardShowsItsOwnKeysAndLinksToTheOwnerOfOthers() throws IOException {
        var all =
                List.of(
                        new Shard("s1", "127.0.0.1", 1, 0, 99),
                        new Shard("s2", "127.0.0.1", 2, 100, 9_999),
                        new Shard("s3", "127.0.0.1", 3, 10_000, 16_383));
        var sharded =
                Configuration.defaults()
                        .with(Setting.SHARD_MAP, all)
                        .with(Setting.TEST_FAULTS, true);
        var ports = Ports.free(2);
        var consoles = ports.stream().map(port -> "http://localhost:" + port).toList();
        try (var one = Node.inMemory(sharded.with(Setting.SHARD_NAME, "s1"), new MemoryNetwork());
                var two =
                        Node.inMemory(sharded.with(Setting.SHARD_NAME, "s2"), new MemoryNetwork());
                var _ =
                        HttpDoor.open(
                                HttpDoorOptions.at(ports.get(0)).withConsoles(consoles), one);
                var _ =
                        HttpDoor.open(
                                HttpDoorOptions.at(ports.get(1)).withConsoles(consoles), two)) {
            // The console of s2 is in http.consoles. That of s3 is known from its report.
            var own = one.shard().orElseThrow();
            own.heard(
                    all.get(2),
                    ShardReport.of(
                            Map.of(
                                    "shard_identity",
                                    own.map().identity(all.get(2)),
                                    "shard_node",
                                    "n",
                                    "shard_console",
                                    "http://localhost:3")));
            browser.open(URI.create(consoles.getFirst()));
            browser.awaitPart("#nodes a", "s2/");
            browser.click(".side button");
            browser.await(VALUES, "1");
            browser.awaitTexts(".conflict");

            var link = "document.querySelector('%s [data-key=owner] a')?.href";
            browser.open(URI.create(consoles.getFirst() + "/#/data/0/b"));
            browser.await(link.formatted("[data-key=foreign]"), consoles.get(1) + "/#/data/0/b");
            browser.awaitPart("[data-key=scope]", "cover only shard s1. Other shards: s2, s3");
            browser.fill("#search", "a");
            browser.await(link.formatted(".keys"), "http://localhost:3/#/data/0/a");
            assertThat(browser.errors).isEmpty();

            for (var key : List.of("", "ä€", "{a}b", "x{}{a}", "{{a}}", "}{b}{a}", "{a")) {
                var slot = Slots.of(Bytes.of(key));
                var script =
                        "import('./shards.js').then(it => it.otherOwner([{ name: 'owner', slots: '%d-%d' }], '%s')?.name)"
                                .formatted(slot, slot, key);
                assertThat(browser.evaluate(script)).as(key).isEqualTo("owner");
            }
            show("/");
        }
    }

    @Test
    void refusedWritesAreShownAndAnExpelledNodeNeedsNoAdvice() {
        show("/");
        browser.awaitElement(".advice");
        var advice =
                browser.evaluate(
                        """
                        (async () => {
                          const status = await (await fetch('/v1/status')).json();
                          status.redis_writes_refused = true;
                          Object.assign(status, { move: 'why', move_state: 'held' });
                          status.members.push({ name: 'n4', state: 'expelled', connected: false });
                          return (await import('./advice.js')).advice(status).map(line => line.textContent).join();
                        })()
                        """);
        assertThat(advice)
                .contains("refuses writes", "MINIDOTE.WRITES ON", "holds all writes", "--abandon")
                .doesNotContain("n4");
    }

    @Test
    void nearGroupsAndTheirTroublesAreShown() {
        show("/");
        browser.awaitElement(".advice");
        var page =
                browser.evaluate(
                        """
                        (async () => {
                          const status = await (await fetch('/v1/status')).json();
                          Object.assign(status.near, { members: ['n1', 'n2', 'n3'], primary: 'n2', absent: ['n3'],
                            distant: [{ members: ['n4', 'n5'], primary: 'n5' }], warning: 'this site has several groups' });
                          status.members.forEach(each => Object.assign(each, { connected: true, lag_seconds: 0 }));
                          const parts = (await import('./cluster.js')).clusterView({ nodes: new Map([['', status]]), may: () => false });
                          return parts.filter(Boolean).map(part => part.textContent).join();
                        })()
                        """);
        assertThat(page)
                .contains(
                        "Act as one Redisn1, n2Not heardn3",
                        "Primaryn2",
                        "n4, n5 with the primary n5")
                .contains(
                        "n2up to dateprimary",
                        "may have split: n3",
                        "Each side may have a primary",
                        "This site has several groups");
    }

    @Test
    void aLaggingMemberIsShownWithTheOriginOfItsMissingUpdates() {
        show("/");
        browser.awaitElement(".advice");
        var page =
                browser.evaluate(
                        """
                        (async () => {
                          const status = await (await fetch('/v1/status')).json();
                          const [n2, n3] = ['n2', 'n3'].map(name => status.members.find(each => each.name === name));
                          status.members.forEach(each => Object.assign(each, { connected: true, cut_off: false, lag_seconds: 0 }));
                          status.members.push({ name: 'shop', replica: 'shop#1', role: 'edge', state: 'member' });
                          Object.assign(n3, { lag_seconds: 2, lacks_updates: 4, lacks_updates_of: { 'shop#1': 4 } });
                          const { clusterView } = await import('./cluster.js');
                          const text = () => clusterView({ nodes: new Map([['', status]]), may: () => false }).map(part => part?.textContent).join();
                          const whileConnected = text();
                          Object.assign(n2, { cut_off: true, round_trip_seconds: 0.777 });
                          return whileConnected + text();
                        })()
                        """);
        assertThat(page).contains("n3 lags behind", "n1n2n3shopn3···4").doesNotContain("777 ms");
    }

    @Test
    void theLastComparisonAndItsFindingsAreShown() {
        show("/");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> nodes.getFirst().node().view().level() == Upgrade.LEVEL);
        nodes.getFirst().node().administration().run(List.of("verify"), _ -> {});
        browser.await("/ago: 0 of .* keys differ/.test(document.body.textContent) + ''", "true");
        var advice =
                browser.evaluate(
                        """
                        (async () => {
                          const status = await (await fetch('/v1/status')).json();
                          Object.assign(status.comparison,
                            { differing_keys: 1, differences: [{ bucket: '0', key: 'cart' }], contradicted: ['n3#1'] });
                          return (await import('./advice.js')).advice(status)[0].textContent;
                        })()
                        """);
        assertThat(advice).contains("differs at 0/cart", "contradicts n3.");
    }

    @Test
    void leaderAndQuorumOfStrongKeysAreShown() throws IOException {
        var rules = List.of(new StrongRule(Bytes.of("0"), Bytes.of("lock:*")));
        var configuration =
                Configuration.defaults()
                        .with(Setting.NODE_NAME, "solo")
                        .with(Setting.STRONG_VOTERS, List.of("Solo"))
                        .with(Setting.STRONG_KEYS, rules);
        try (var node = Node.inMemory(configuration, new MemoryNetwork());
                var door = HttpDoor.open(HttpDoorOptions.at(0), node)) {
            browser.open(URI.create("http://localhost:" + door.address().getPort()));
            browser.await(
                    "[...document.querySelectorAll('[data-key=strong] dd')].slice(0, 4).map(each => each.textContent).join('|')",
                    "0/lock:*|solo|solo|yes, 1 of 1 voters reachable");
            assertThat(browser.evaluate("document.body.textContent"))
                    .contains("strong.voters names Solo, which is no member");
            show("/");
        }
    }

    @Test
    void keysAreGroupedAndMarked() throws IOException {
        var rules = List.of(new StrongRule(Bytes.of("0"), Bytes.of("lock:*")));
        var configuration = Configuration.defaults().with(Setting.STRONG_KEYS, rules);
        try (var node = Node.inMemory(configuration, new MemoryNetwork());
                var door = HttpDoor.open(HttpDoorOptions.at(0), node)) {
            var server = ProtectedNode.of(node);
            try (var _ = server.door()) {
                browser.open(URI.create("http://localhost:" + door.address().getPort()));
                browser.awaitPart("[data-key=strong]", "yes, 1 of 1");
                server.client(
                                "HMSET user:1:profile name Ann",
                                "MSET user:1:visits 3 user:2 x <b>:1 a <b>:2 b \"\\xff:1\" c \"\\xff:2\" d",
                                "SET lock:report ann",
                                "SET plain text")
                        .close();
            }
            browser.press("2");
            var lines = ".keys li a";
            var top =
                    new String[] {
                        "\"\\xff:\"*2 keys ›",
                        "<b>:*2 keys ›",
                        "user:*3 keys ›",
                        "lock:reportstrongstring",
                        "plainstring"
                    };
            browser.awaitTexts(lines, top);
            browser.click("[data-key='group user:'] a");
            browser.awaitTexts(lines, "‹ user:back", "user:1:*2 keys ›", "user:2string");
            browser.click("[data-key='group user:1:'] a");
            browser.awaitTexts(lines, "‹ user:1:back", "user:1:profilehash", "user:1:visitsstring");
            browser.click("[data-key='key user:1:profile'] a");
            browser.awaitPart(".object .type", "hash · 1 element");
            browser.awaitTexts(".badge.strong");
            browser.click("[data-key=up] a");
            browser.awaitPart("[data-key=up]", "‹ user:back");
            browser.click("[data-key=up] a");
            browser.awaitTexts(lines, top);
            browser.click(".keys li:first-child a");
            browser.awaitTexts(".keys li .mono", "‹ \"\\xff:\"", "\"\\xff:1\"", "\"\\xff:2\"");

            browser.fill("#search", "lock");
            browser.click("[data-key='key lock:report'] a");
            browser.awaitTexts(".head .strong", "strong");

            browser.awaitTexts(".keys option", "database 0 · 9");
            browser.click(".internal input");
            browser.awaitPart(".keys select", "minidote:releases");
            assertThat(browser.errors).isEmpty();
            show("/");
        }
    }

    private void type(String lines, String... replies) {
        browser.evaluate("document.querySelector('.commands .plain')?.click()");
        browser.fill("#command", lines);
        browser.click(".commands .main");
        browser.awaitTexts(".reply", replies);
    }

    @Test
    void commandsRunWithTheRightsOfTheUser() throws IOException {
        try (var node = Minidote.inMemory()) {
            var server = ProtectedNode.of(node.node());
            try (var _ = server.door();
                    var door = HttpDoor.open(HttpDoorOptions.at(0), server)) {
                server.client("ACL SETUSER bob on nopass ~b* +@all -@admin").close();
                browser.open(URI.create("http://localhost:" + door.address().getPort()));
                browser.fill("[name=user]", "bob");
                browser.click(".login button");
                browser.awaitElement("#log-out");
                browser.press("6");
                browser.await(FOCUS, "Command");
                browser.press("P", "I", "N", "G", "Enter");
                browser.awaitTexts(".reply", "PONG");
                browser.press("ArrowUp", "Enter");
                browser.awaitTexts(".reply", "PONG", "PONG");

                type(
                        "rpush b '<img src=x>' \"\\xff é\"\r\n\r\nLRANGE b 0 -1",
                        "(integer) 2",
                        "1) \"<img src=x>\"\n2) \"\\xff \\xc3\\xa9\"");
                type(
                        "GET secret\nSET b:later 1",
                        "(error) NOPERM No permissions to access a key",
                        "not run");
                type("SELECT 2\nMULTI\nINCR b", "OK", "waits for EXEC", "waits for EXEC");
                assertThat(node.string("2", "b").value().text()).isEmpty();
                type("exec", "OK", "QUEUED", "1) (integer) 1");
                assertThat(node.string("2", "b").value().text()).isEqualTo("1");
                browser.awaitTexts(".commands label", "2>");

                type("flushdb");
                browser.click("dialog .danger");
                browser.awaitTexts(".reply", "OK");
                type(
                        "MONITOR",
                        "(error) MONITOR needs a connection that lasts: use the Redis port");
                show("/");
            }
        }
    }

    @Test
    void cutBothSidesCountAndMerge() throws Exception {
        show("/");
        browser.await("document.querySelectorAll('.side').length + ''", "3");
        browser.await(VALUES, "none,none,none");
        add("n2", 2);
        browser.await(VALUES, "2,2,2");

        browser.click(".map [aria-label='Cut off n3']");
        browser.await("document.querySelectorAll('.link .cut').length + ''", "2");
        add("n1", 1);
        add("n3", 3);
        browser.await(VALUES, "3,3,5");
        browser.awaitTexts(AGREEMENT, "they differ");
        browser.awaitTexts(".advice p:first-of-type", "n3 is cut off on purpose");
        var more = TAKES_PICTURE ? takePicture() : 0;

        browser.click(".map [aria-label='Reconnect n3']");
        browser.awaitTexts(AGREEMENT, "all agree");
        browser.await(VALUES, "%1$d,%1$d,%1$d".formatted(6 + more));
        assertThat(browser.errors).isEmpty();
    }

    /// After both sides have counted for a while.
    ///
    /// @return how often
    private int takePicture() throws IOException, InterruptedException {
        var count = 0;
        for (var second = 0; second < 24; second++) {
            add(second % 3 == 0 ? "n3" : "n1", second % 4 == 3 ? 0 : 1);
            count += second % 4 == 3 ? 0 : 1;
            Thread.sleep(1_000);
        }
        browser.await("document.querySelector('#toast').textContent", "");
        Files.write(PICTURE, browser.picture());
        return count;
    }

    /// The page is told of fifty members, each with a console.
    @Test
    void aLargeClusterIsShownInTables() {
        show("/");
        browser.await("document.querySelectorAll('.side').length + ''", "3");
        browser.evaluate(
                """
                (() => {
                  const real = window.fetch;
                  window.asked = 0;
                  window.fetch = async (address, options) => {
                    const { port, pathname, search } = new URL(address);
                    if (pathname.startsWith('/v1/changes')) return new Promise(() => {});
                    queueMicrotask(() => { window.asked = 0; });
                    if (pathname === '/v1/status' && port !== location.port) window.most = Math.max(window.most ?? 0, ++window.asked);
                    const body = await (await real(pathname + search, options)).json();
                    if (body.replica && port >= 9100 && port < 9150) body.replica = `n${port - 9099}#1`;
                    const other = body.members?.find(each => !each.self);
                    for (let i = 50; i >= 4 && other; i--) {
                      body.members.push({ ...other, name: `n${i}`, replica: `n${i}#${i}`, lag_seconds: 9, lacks_updates: 9, lacks_updates_of: { [body.replica]: 9 } });
                    }
                    if (body.consoles) body.consoles = Array.from({ length: 50 }, (_, i) => `http://localhost:${9100 + i}`);
                    return new Response(JSON.stringify(body));
                  };
                })()
                """);
        browser.await("document.querySelectorAll('[data-key=members] tbody tr').length + ''", "50");
        browser.await(
                "[...document.querySelectorAll('.wall li')].slice(0, 11).map(each => each.textContent).join()",
                "n1,n2,n3,n4,n5,n6,n7,n8,n9,n10,n11");
        browser.await("document.querySelectorAll('.wall li').length + ''", "50");
        browser.await("(document.querySelectorAll('#nodes .pill').length > 10) + ''", "true");
        assertThat(browser.evaluate("document.querySelectorAll('.side').length + ''"))
                .isEqualTo("9");
        assertThat(Integer.parseInt(browser.evaluate("window.most + ''"))).isEqualTo(8);
    }

    @Test
    void valuesAreShownAndEditedAsText() {
        var markup = "<img src=x onerror=document.title='hit'>";
        nodes.getFirst().set("0", markup).add(markup, "milk");
        var address = URLEncoder.encode(markup, StandardCharsets.UTF_8).replace("+", "%20");
        show("/#/data/0/" + address);
        browser.await("document.querySelectorAll('.chips li').length + ''", "2");
        assertThat(browser.evaluate("document.querySelector('.chips li').textContent"))
                .startsWith(markup);
        assertThat(browser.evaluate("document.title")).isEqualTo("n1 · Minidote");

        browser.evaluate(
                "document.querySelector('[name=element]').value = 'bread';"
                        + "document.querySelector('.object form button').click()");
        browser.await("document.querySelectorAll('.chips li').length + ''", "3");
        assertThat(nodes.getFirst().set("0", markup).contains("bread")).isTrue();

        // What others change is there without being asked for.
        nodes.get(1).set("0", markup).add("eggs");
        browser.await("document.querySelectorAll('.chips li').length + ''", "4");
        assertThat(browser.errors).isEmpty();
    }

    /// Cuts a link, reads and edits a key, and heals the link. Where the focus is shows after each
    /// refresh of the page, too.
    @Test
    void theKeyboardIsEnough() throws InterruptedException {
        nodes.getFirst().set("0", "list:a").add("one", "two", "three");
        nodes.getFirst().set("0", "list:b").add("four");
        show("/");
        browser.await("document.querySelectorAll('.link button').length + ''", "3");
        browser.tabTo(".link [aria-label=\"Cut the link of n1 and n2\"]");
        browser.press("Enter");
        browser.await(FOCUS, "Heal the link of n1 and n2");

        browser.press("/");
        browser.await(FOCUS, "Search keys");
        browser.press("l", "i", "s", "t", ":");
        browser.awaitTexts(".keys li .mono", "list:a", "list:b");
        browser.press("ArrowDown", "ArrowDown", "ArrowUp", "Enter");
        browser.await("document.querySelectorAll('.chips li').length + ''", "3");
        browser.await(FOCUS, "list:a");
        assertThat(browser.evaluate("document.activeElement.matches(':focus-visible') + ''"))
                .isEqualTo("true");
        browser.tabTo("[aria-label='Remove three']");
        browser.press("Enter");
        browser.await("document.querySelectorAll('.chips li').length + ''", "2");
        browser.press("Enter");
        browser.await(FOCUS, "one×");
        nodes.getFirst().set("0", "list:a").add("another");
        browser.await("document.querySelectorAll('.chips li').length + ''", "3");
        browser.await(FOCUS, "one×");
        browser.tabTo("[name=element]");
        browser.press("4", "Enter", "Enter");
        browser.await("document.querySelectorAll('.chips li').length + ''", "4");
        browser.await("document.activeElement.value", "");
        browser.press("Enter");
        browser.await(FOCUS, "new element");
        browser.tabTo(".object summary");
        browser.press("Enter");
        browser.tabTo("[name=operation]");
        browser.press("Escape");
        browser.await(FOCUS, "All operations");
        browser.press("Escape");
        browser.await(FOCUS, "list:aset");

        browser.press("1");
        browser.await("document.querySelectorAll('.link .cut').length + ''", "1");
        browser.tabTo(".link .cut");
        browser.press("Enter");
        browser.await(FOCUS, "Cut the link of n1 and n2");
        assertThat(nodes.getFirst().set("0", "list:a").contains("")).isFalse();
        assertThat(browser.errors).isEmpty();
    }

    @Test
    void concurrentValuesAndLostWritesAreShown() {
        administer(nodes.get(2), "cut", "n1");
        administer(nodes.get(2), "cut", "n2");
        nodes.get(0).multiValueRegister("0", "plan").assign("sea");
        nodes.get(0).register("0", "name").assign("first");
        nodes.get(0).register("2", "name").assign("first");
        nodes.get(2).multiValueRegister("0", "plan").assign("hills");
        nodes.get(2).register("0", "name").assign("second");
        nodes.get(2).register("2", "name").assign("second");
        nodes.get(2).node().administration().run(List.of("heal", "all"), _ -> {});

        show("/#/data/0/plan");
        browser.await("document.querySelectorAll('.conflict button.mono').length + ''", "2");
        browser.click(".conflict button.mono:first-child");
        browser.await("document.querySelectorAll('.conflict').length + ''", "0");

        show("/#/lost");
        browser.awaitTexts("tbody td:nth-child(-n + 2)", "2", "name", "0", "name");
        browser.awaitPart(
                "tbody td:nth-child(5)", browser.evaluate("new Date().getFullYear() + ''"));
        assertThat(browser.errors).isEmpty();
    }
}
