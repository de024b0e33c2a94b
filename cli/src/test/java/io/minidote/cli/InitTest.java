package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.link.TlsFiles;
import io.minidote.link.tls.Tls;
import io.minidote.node.Configuration;
import io.minidote.node.PortWarnings;
import io.minidote.node.Setting;
import io.minidote.programs.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/// The files of `minidote init`. [InstallingPageTest] runs them.
@Tag("slow")
class InitTest {

    private static final String TWO = "a@10.0.0.1,b@10.0.0.2";

    @TempDir private Path temporary;

    private Path folder;
    private Shell shell;

    @BeforeEach
    void chooseFolder() {
        Program.OPENSSL.require();
        folder = temporary.resolve("Ada's shop");
        shell = new Shell(folder);
    }

    /// No run calls a hub: the addresses are not those of this test.
    private Said run(String... options) {
        return Said.by(
                Stream.concat(Stream.of("init", "--offline", folder.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private String init(String... options) {
        var said = run(options);
        assertThat(said.exitCode()).as(said.err()).isZero();
        return said.out();
    }

    private void refused(String message, String... options) throws IOException {
        var before = files();
        var said = run(options);
        assertThat(said.err()).contains(message);
        assertThat(said.exitCode()).isEqualTo(ExitCode.USAGE.number());
        assertThat(files()).isEqualTo(before);
    }

    private Map<Path, String> files() throws IOException {
        var texts = new TreeMap<Path, String>();
        try (var paths = Files.walk(temporary)) {
            for (var path : paths.toList()) {
                texts.put(path, Files.isDirectory(path) ? "" : Files.readString(path));
            }
        }
        return texts;
    }

    /// Also checks that the node is protected, and that its certificate is for its name.
    private Configuration load(String node) throws IOException {
        var settings = Configuration.load(folder.resolve(node).resolve("minidote.toml"));
        assertThat(PortWarnings.of(settings)).isEmpty();
        assertThat(settings.get(Setting.REDIS_PASSWORD_FILE).orElseThrow())
                .hasSameBinaryContentAs(folder.resolve("password"));
        var tls =
                new Tls(
                        settings.get(Setting.NODE_NAME),
                        new TlsFiles(
                                settings.get(Setting.PEER_TLS_CERTIFICATE).orElseThrow(),
                                settings.get(Setting.PEER_TLS_KEY).orElseThrow(),
                                folder.resolve("ca.pem")));
        tls.read();
        assertThat(tls.isUnnamed()).isFalse();
        return settings;
    }

    @Test
    void eachMachineGetsAProtectedNode() throws Exception {
        var said =
                init(
                        "--nodes",
                        "a@10.0.0.1, b@DB2.Example.org.:7800:6380,c@[FD00:0::3]:7900,",
                        "--nodes",
                        "d@fd00::4");
        assertThat(said)
                .contains("Ada'\\''s shop/c' '[fd00::3]:'", "ssh fd00::4 d/service start")
                .doesNotContain(shell.run("cat password"));
        for (var node : "abcd".split("", 4)) {
            assertThat(load(node).text(Setting.NODES))
                    .isEqualTo(
                            "a@10.0.0.1:7800,b@db2.example.org:7800,c@[fd00::3]:7900,d@[fd00::4]:7800");
        }
        assertThat(load("a").get(Setting.REDIS_HOST)).isEqualTo("0.0.0.0");
        assertThat(load("b").get(Setting.HTTP_NAMES)).containsExactly("db2.example.org");
        assertThat(load("c").get(Setting.PEER_HOST)).isEqualTo("::");
        assertThat(folder.resolve("clients.txt"))
                .hasContent(
                        "rediss://10.0.0.1:6379\nrediss://db2.example.org:6380\nrediss://[fd00::3]:7901\nrediss://[fd00::4]:6379\n");
        assertThat(new Yaml().<Object>load(shell.run("cat prometheus.yml")).toString())
                .contains(
                        "targets=[10.0.0.1:8080, db2.example.org:8080, [fd00::3]:7902, [fd00::4]:8080]");
        shell.run(
                """
                verify() { openssl verify -x509_strict -trusted ca.pem "$@"; }
                verify -verify_ip 10.0.0.1 a/node.pem && verify -verify_hostname db2.example.org b/node.pem &&
                    verify -verify_ip fd00::3 c/node.pem && ! verify -verify_ip 10.0.0.1 c/node.pem
                """);
        assertThat(
                        shell.run("stat -c %a . a ca.key password a/node.key a/password a/service")
                                .lines())
                .containsExactly("700", "700", "600", "600", "600", "600", "755");
        assertThat(shell.run("ls -A a").lines())
                .containsExactly(
                        "ca.pem", "minidote.toml", "node.key", "node.pem", "password", "service");
    }

    @Test
    void enrolmentChangesNoOtherFolder() throws Exception {
        init("--nodes", TWO, "--edges", "till1@192.168.1.11/Kiel");
        // A run without --edges would restore these.
        shell.run("rm a/service b/password till1/ca.pem");
        var before = files();
        var said = init("--edges", "shop17, till2@192.168.1.12/kiel", "--edges", "shop18");
        assertThat(said)
                .contains("shop/shop17' DEVICE:", "ssh 192.168.1.12 till2/service start")
                .contains("minidote grant set shop17 --write 'shop17:*' --channel 'shop17:*'")
                .contains("minidote grant set till2 --write 'kiel:*'")
                .doesNotContain(shell.run("cat shop17/password"));
        var changed = files();
        changed.entrySet().removeAll(before.entrySet());
        assertThat(files().keySet()).containsAll(before.keySet());
        assertThat(changed.keySet().stream().map(path -> folder.relativize(path).getName(0) + ""))
                .containsOnly(".checksums", "edges.txt", "shop17", "shop18", "till2");

        var enrolled = files();
        assertThat(init("--edges", "shop17,till2/kiel")).contains("has these edges already");
        assertThat(files()).isEqualTo(enrolled);
    }

    @Test
    void anEdgeHasItsRoleItsOwnPasswordAndTheAddressesOfHubsAndNeighbours() throws Exception {
        init("--nodes", TWO, "--edges", "shop17,t1@192.168.1.11/kiel,t2@192.168.1.12/kiel");
        init("--edges", "t3@192.168.1.11/oslo");
        var hubs = "a@10.0.0.1:7800,b@10.0.0.2:7800";
        assertThat(load("a").text(Setting.NODES)).isEqualTo(hubs);
        assertThat(edge("shop17").text(Setting.NODES)).isEqualTo(hubs);
        assertThat(edge("shop17").get(Setting.REDIS_HOST)).isEqualTo("127.0.0.1");
        assertThat(edge("t1").text(Setting.NODES)).isEqualTo(hubs + ",t2@192.168.1.12:7800");
        assertThat(edge("t3").text(Setting.NODES)).isEqualTo(hubs);
        assertThat(edge("t3").get(Setting.REDIS_PORT)).isEqualTo(6379);
        assertThat(shell.run("cat password */password | sort -u").lines()).hasSize(5);
        assertThat(shell.run("stat -c %a t1 t1/password t1/node.key").lines())
                .containsExactly("700", "600", "600");

        shell.run("minidote-certificates --renew .");
        assertThat(shell.run("for e in shop17 t1; do openssl x509 -in $e/node.pem -text; done"))
                .contains("node:shop17:edge,", "node:t1:edge:kiel,", "192.168.1.11");
        assertThat(shell.run(1, "minidote-certificates --add --edges a ."))
                .contains("another role or site");

        init("--nodes", "c@10.0.0.3");
        assertThat(edge("shop17").text(Setting.NODES)).endsWith("c@10.0.0.3:7800");
    }

    @Test
    void hubsOfANewClusterHaveTheGrantsOfItsEdges() throws Exception {
        init(
                "--nodes",
                TWO,
                "--edges",
                "shop17,till/kiel",
                "--read",
                "product:*",
                "--login",
                "till");
        init("--nodes", "c@10.0.0.3");

        assertThat(List.of("a", "c"))
                .allSatisfy(hub ->
                        assertThat(load(hub).text(Setting.EDGE_GRANTS))
                                .isEqualTo(
                                        "shop17 write shop17:* read product:* channel shop17:* user till;"
                                                + " till write kiel:* read product:* channel kiel:* user till"));
        assertThat(init("--edges", "shop17", "--write", "2/a*", "--login", "till"))
                .contains("grant set shop17 --write '2/a*' --login till --config a/minidote.toml");
        refused("a scope belongs to edges", "--read", "a");
        refused("is no pattern", "--edges", "e", "--read", "a*b");
        refused("has a space", "--edges", "e", "--read", "a b");
    }

    private Configuration edge(String name) throws IOException {
        var settings = Configuration.load(folder.resolve(name).resolve("minidote.toml"));
        assertThat(settings.isEdge()).isTrue();
        assertThat(PortWarnings.of(settings)).isEmpty();
        return settings;
    }

    @Test
    void edgesOnTheMachineOfTheHubsGetPortsOfTheirOwn() throws Exception {
        init("--nodes", "a@localhost", "--edges", "e1,e2");
        init("--nodes", "b@localhost");
        assertThat(shell.run("awk '!/^#/ { print $4 }' machines.txt edges.txt").lines())
                .containsExactly("6379", "6382", "6380", "6381");
    }

    @Test
    void wrongEdgesAreRefused() throws Exception {
        refused("edges need hubs", "--edges", "shop17");
        refused("with shards can't have edges", "--shards", "2", "--nodes", TWO, "--edges", "e");
        init("--nodes", TWO, "--edges", "shop17/kiel");
        refused("--edges is empty", "--edges", ",");
        refused("has 'E' twice", "--edges", "e,E");
        refused("a node keeps its role", "--edges", "A");
        refused("a node keeps its role", "--nodes", "shop17@10.0.0.3");
        refused("the site of an edge never changes", "--edges", "shop17/oslo");
        refused("has shop17@127.0.0.1:7800:6379:8080 already", "--edges", "shop17@10.1.1.1");
        refused("is not NAME[@HOST][/SITE]", "--edges", "e:7800");
        refused("is no name of a node", "--edges", "../e");
        refused("is no name of a site", "--edges", "e/");
        refused("is the name of a file", "--edges", "edges.txt");
        refused("can't be read; name the authority's key", "--edges", "e", "--ca-key", "/nowhere");
        var many = IntStream.range(0, 98).mapToObj(i -> "e" + i).toList();
        refused("would be 101, but a cluster has at most 100", "--edges", String.join(",", many));
    }

    @Test
    void nodesOfOneHostGetPortsOfTheirOwn() throws Exception {
        init("--shards", "2", "--nodes", "a@localhost:7801,b@127.0.0.1:7802,c@[::1]");
        init("--nodes", "d@127.0.0.1");
        assertThat(shell.run("tail -n +3 machines.txt | tr -s ' '"))
                .isEqualTo(
                        """
                        a 127.0.0.1 7801 7803 7804 s1 7805
                        a 127.0.0.1 7806 7807 7808 s2 7809
                        b 127.0.0.1 7802 7810 7811 s1 7812
                        b 127.0.0.1 7813 7814 7815 s2 7816
                        c [::1] 7800 6379 8080 s1 7001
                        c [::1] 7801 6380 8081 s2 7002
                        d 127.0.0.1 7800 6379 8080 s1 7003
                        d 127.0.0.1 7817 6380 8081 s2 7004\
                        """);
        assertThat(load("b/s2").text(Setting.NODES))
                .isEqualTo("a@127.0.0.1:7806,b@127.0.0.1:7813,c@[::1]:7801,d@127.0.0.1:7817");
        assertThat(load("b/s2").get(Setting.REDIS_HOST)).isEqualTo("127.0.0.1");
        refused("e needs 127.0.0.1:7809, which a uses", "--nodes", "e@localhost:7809");
        Program.HAPROXY.require();
        shell.run("/usr/sbin/haproxy -c -f a/haproxy.cfg");
    }

    @Test
    void sitesShareTheMapAndPreferTheirOwnNodes() throws Exception {
        init("--shards", "2", "--nodes", TWO);
        assertThat(load("b/s2").shards().orElseThrow().own().address()).isEqualTo("127.0.0.1:7002");
        assertThat(load("b/s2").text(Setting.SHARD_MAP))
                .isEqualTo(load("a/s1").text(Setting.SHARD_MAP));
        assertThat(folder.resolve("clients.txt")).hasContent("rediss://127.0.0.1:7001");
        assertThat(load("b/s2").get(Setting.HTTP_CONSOLES))
                .containsExactlyInAnyOrder(
                        "https://10.0.0.1:8080",
                        "https://10.0.0.1:8081",
                        "https://10.0.0.2:8080",
                        "https://10.0.0.2:8081");
        assertThat(load("b/s2").get(Setting.CONNECT_HAND_BACK)).isTrue();
        var balancer = Files.readAllLines(folder.resolve("b/haproxy.cfg"));
        assertThat(balancer)
                .endsWith(
                        "    bind 127.0.0.1:7002",
                        "    server b 10.0.0.2:6380 port 8081",
                        "    server a 10.0.0.1:6380 port 8081 backup rise 6")
                .containsAll(
                        Files.readAllLines(Path.of("../deploy/haproxy/haproxy.cfg")).stream()
                                .takeWhile(line -> !line.startsWith("listen"))
                                .filter(line -> !line.strip().startsWith("#"))
                                .toList());
        refused(
                "has 2; to change that while clients write, run minidote init --from",
                "--shards",
                "3");
    }

    /// Goes on with a new folder, and returns the present one.
    private String nextFolder(String name) {
        var old = folder.toString();
        folder = temporary.resolve(name);
        shell = new Shell(folder);
        return old;
    }

    @Test
    void aSuccessorHasTheOldSecretsAndOtherPorts() throws Exception {
        init("--shards", "2", "--nodes", "a@10.0.0.1,b@10.0.0.2:7800:6390");
        var secrets = shell.run("echo 'databases = 4' >>b/s2/minidote.toml; cat ca.* password");
        var before = files();
        var old = nextFolder("shop2");
        refused("which a of the old database uses", "--from", old, "--nodes", "x@10.0.0.1:7801");
        assertThat(init("--from", old, "--shards", "3"))
                .contains(
                        "shop2/a 10.0.0.1:shop2-a\n",
                        "ssh 10.0.0.1 shop2-a/service start",
                        "--switch rediss://10.0.0.1:6379",
                        "shop/b/s2/minidote.toml")
                .containsOnlyOnce("repeat the edits");
        assertThat(files()).containsAllEntriesOf(before);
        assertThat(shell.run("cat ca.* password")).isEqualTo(secrets);
        assertThat(shell.run("stat -c %a ca.key password")).isEqualTo("600\n600");
        assertThat(load("a/s1").text(Setting.NODES)).isEqualTo("a@10.0.0.1:7802,b@10.0.0.2:7802");
        assertThat(load("b/s1").get(Setting.REDIS_PORT)).isEqualTo(6392);
        assertThat(init("--from", old, "--shards", "3")).doesNotContain("wrote", "updated");

        init("--nodes", "c@10.0.0.3");
        assertThat(load("c/s3").text(Setting.SHARD_MAP))
                .contains(":7003", ":7004", ":7005")
                .isEqualTo(load("a/s1").text(Setting.SHARD_MAP));

        // The machines of clients run both balancers, also if the databases share no machine.
        init("--from", nextFolder("shop3"), "--nodes", "x@10.0.1.1");
        assertThat(load("x/s3").text(Setting.SHARD_MAP)).contains(":7006", ":7007", ":7008");
        assertThat(load("x/s1").get(Setting.REDIS_PORT)).isEqualTo(6379);
    }

    @Test
    void aSuccessorNeedsTheOldFolderAndItsKey() throws Exception {
        init("--nodes", "a@10.0.0.1");
        refused("needs another folder", "--from", folder + "/.");
        shell.run("mv ca.key ..");
        var old = nextFolder("shop2");
        refused("has no machines.txt", "--from", old + "/a");
        refused("--ca-key FILE", "--from", old);
        assertThat(init("--from", old, "--shards", "2", "--ca-key", temporary + "/ca.key"))
                .contains("cluster-enabled");
        assertThat(folder.resolve("ca.key")).doesNotExist();
        assertThat(load("a/s1").get(Setting.REDIS_PORT)).isEqualTo(6380);
        shell.run("echo other >password");
        refused("changes no secret", "--from", old);
    }

    @Test
    void theBalancerSharesNoPortWithAnotherOne() throws Exception {
        Program.HAPROXY.require();
        init("--shards", "1", "--nodes", "a@127.0.0.1");
        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            shell.run("sed -i s/:7001/:%d/ a/haproxy.cfg".formatted(other.getLocalPort()));
            assertThat(shell.run(1, "MINIDOTE=false a/service start"))
                    .contains(other.getLocalPort() + " of haproxy.cfg is taken", "--from");
        }
    }

    @Test
    void aLaterRunAddsAMachineAndKeepsSecretsAndEdits() throws Exception {
        init("--nodes", TWO);
        var before = files();
        assertThat(init("--nodes", TWO)).doesNotContain("wrote", "updated", "kept");
        assertThat(files()).isEqualTo(before);

        var edited =
                shell.run(
                        "echo 'databases = 4' >>b/minidote.toml; echo mine >b/minidote.toml.new; cat b/minidote.toml");
        var secrets = "cat ca.* password [ab]/{password,node.*,ca.pem}";
        var known = shell.run("chmod 600 a/minidote.toml; " + secrets);
        assertThat(init("--nodes", "b@10.0.0.2,c@10.0.0.3"))
                .contains(
                        "updated " + folder.resolve("a/minidote.toml"),
                        "b/minidote.toml.new2",
                        "c/service start")
                .doesNotContain("b/service start");
        assertThat(shell.run(secrets)).isEqualTo(known);
        assertThat(shell.run("cat b/minidote.toml")).isEqualTo(edited);
        assertThat(shell.run("cat b/minidote.toml.new; stat -c %a a/minidote.toml"))
                .isEqualTo("mine\n600");
        assertThat(folder.resolve("b/minidote.toml.new2")).content().contains("c@10.0.0.3:7800");
        assertThat(load("c").get(Setting.NODES)).hasSize(3).isEqualTo(load("a").get(Setting.NODES));

        before = files();
        assertThat(init()).contains("which was edited").doesNotContain(".new");
        assertThat(files()).isEqualTo(before);
        refused("has b@10.0.0.2:7800:6379:8080 already", "--nodes", "b@10.0.0.9");
        refused("has b@10.0.0.2:7800:6379:8080 already", "--nodes", "b@10.0.0.2:7801");
        refused("has no shards", "--shards", "2");
    }

    @Test
    void foldersAndTheAuthoritysKeyMayHaveMoved() throws Exception {
        init("--nodes", TWO);
        shell.run("mv b ca.key ..");
        folder = Files.move(folder, temporary.resolve("moved"));
        shell = new Shell(folder);
        var key = temporary.resolve("ca.key").toString();
        refused("--ca-key FILE", "--nodes", "c@10.0.0.3");
        refused("is not the key", "--nodes", "c@10.0.0.3", "--ca-key", temporary + "/b/node.key");
        assertThat(init("--nodes", "c@10.0.0.3", "--ca-key", key))
                .contains("skipped " + folder.resolve("b"));
        assertThat(folder.resolve("b")).doesNotExist();
        assertThat(load("../b").get(Setting.NODES)).hasSize(2);

        shell.run("mkdir b; mv a/node.key ..");
        refused("a/node.key is missing", "--ca-key", key);
        shell.run("mv ../node.key a");
        init("--ca-key", key);
        shell.run("minidote-certificates --renew --ca-key ../ca.key .");
        assertThat(load("b").get(Setting.NODES)).hasSize(3);

        shell.run("echo other >a/password");
        assertThat(init()).contains("a/password, which differs");
        shell.run("rm password");
        refused("copy it there", "--nodes", "d@10.0.0.4", "--ca-key", key);
        shell.run("rm machines.txt");
        refused("no machines.txt of an earlier run", "--nodes", "d@10.0.0.4");
    }

    @Test
    void theListOfMachinesCanBeEdited() throws Exception {
        init("--nodes", TWO);
        var list = folder.resolve("machines.txt");
        Files.writeString(list, "\uFEFF# ours\r\na\t10.0.0.1 7800 6390 8080  # beside Valkey");
        init("--nodes", "c@10.0.0.3");
        assertThat(list).content().contains("beside Valkey\nc ");
        assertThat(load("a").get(Setting.REDIS_PORT)).isEqualTo(6390);
        assertThat(load("a").text(Setting.NODES)).isEqualTo("a@10.0.0.1:7800,c@10.0.0.3:7800");
        refused("b exists already", "--nodes", "b@10.0.0.2");
        for (var wrong :
                Map.of(
                                "a 10.0.0.1 7800",
                                "three ports",
                                "a h 1 2 3 s2 4",
                                "each shard",
                                "a h 1 2 2",
                                "uses already",
                                "",
                                "no nodes")
                        .entrySet()) {
            Files.writeString(list, wrong.getKey());
            refused(wrong.getValue());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ,                        | name the machines
                    10.0.0.1                 | is not NAME@HOST
                    ../a@10.0.0.1            | is no name
                    ..@10.0.0.1              | is no name
                    password@10.0.0.1        | the name of a file
                    a@10.0.0.1,a@10.0.0.2    | twice
                    a@10.0.0.1,A@10.0.0.2    | twice
                    a@                       | is no host
                    a@10.0.0.256             | is no host
                    a@10.0.1                 | is no host
                    a@db"1                   | is no host
                    a@-db                    | is no host
                    a@[fd00::1%eth0]         | is no host
                    a@0.0.0.0                | can't connect
                    a@[::]:7800              | can't connect
                    a@fd00::1:7800           | in brackets
                    a@db:0                   | is no port
                    a@db:                    | is no port
                    a@db:65536               | is no port
                    a@db:http                | is not HOST
                    a@db:65535               | too few
                    a@db:7801,b@DB:7801      | uses already
                    a@localhost,b@10.0.0.2   | can't reach loopback
                    """)
    void mistakesAreNamedAndWriteNothing(String nodes, String message) throws IOException {
        refused(message, "--nodes", nodes);
    }

    @Test
    void otherMistakesWriteNothing() throws IOException {
        refused("expected 1 to 256", "--nodes", TWO, "--shards", "0");
        refused("--ca-key is for", "--nodes", TWO, "--ca-key", "ca.key");
        Files.writeString(folder, "a file");
        refused("is no folder", "--nodes", TWO);
    }

    @Test
    void sitesAreKeptAndCanBeEdited() throws Exception {
        refused("'24' is no name of a site", "--nodes", "a@10.0.0.1/24");
        init("--nodes", "a@10.0.0.1:7800/Berlin,b@10.0.0.2");
        assertThat(load("b").get(Setting.NODE_SITE)).isEmpty();
        refused("machines.txt with site=paris", "--nodes", "b@10.0.0.2/paris");

        shell.run("sed -i '/^b /s/$/ site=paris/' machines.txt");
        init();
        assertThat(load("a").get(Setting.NODE_SITE)).isEqualTo("berlin");
        assertThat(load("b").get(Setting.NODE_SITE)).isEqualTo("paris");
    }
}
