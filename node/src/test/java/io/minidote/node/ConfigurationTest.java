package io.minidote.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.link.PeerAddress;
import io.minidote.link.TlsFiles;
import io.minidote.memory.MemoryPlan;
import io.minidote.replica.FailoverSettings;
import io.minidote.state.KeyPrefix;
import io.minidote.state.MemoryLimit;
import io.minidote.storage.SyncMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationTest {

    @TempDir Path folder;

    private Configuration load(
            String toml, Map<String, String> environment, Map<String, String> flags)
            throws IOException {
        Files.writeString(folder.resolve("minidote.toml"), toml);
        return Configuration.load(folder, Optional.empty(), environment, flags);
    }

    private void refused(String toml, String... words) {
        assertThatThrownBy(() -> load(toml, Map.of(), Map.of()))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void withoutAnythingAllIsDefault() throws IOException {
        var configuration =
                Configuration.load(folder, Optional.empty(), Map.of("PATH", "x"), Map.of());
        for (var setting : Setting.ALL) {
            assertThat(configuration.source(setting)).isEqualTo("default");
            assertThat((Object) configuration.get(setting)).isEqualTo(setting.byDefault());
        }
    }

    @Test
    void aFileIsLoadedByItsPath() throws IOException {
        var file = Files.writeString(folder.resolve("shop.toml"), "data.dir = 'data'");
        assertThat(Configuration.load(file).get(Setting.DATA_DIR)).isEqualTo(Path.of("data"));
        assertThatThrownBy(() -> Configuration.load(folder.resolve("none")))
                .hasMessage(folder.resolve("none") + ": there is no such file");
        assertThatThrownBy(() -> Configuration.load(folder)).hasMessageContaining("is a folder");
    }

    @Test
    void pathsInAFileCanBeginAtItsFolder() throws IOException {
        var configuration =
                load(
                        """
                        paths.relative-to = "config"
                        data.dir = "data"
                        redis.password-file = "../password"
                        redis.tls.certificate = "/etc/node.pem"
                        redis.tls.key = "node.key"
                        redis.tls.ca = ""
                        """,
                        Map.of(),
                        Map.of("redis.tls.key", "node.key"));
        assertThat(configuration.get(Setting.DATA_DIR)).isEqualTo(folder.resolve("data"));
        assertThat(configuration.get(Setting.REDIS_PASSWORD_FILE))
                .contains(folder.resolve("../password"));
        assertThat(configuration.get(Setting.REDIS_TLS_CERTIFICATE))
                .contains(Path.of("/etc/node.pem"));
        assertThat(configuration.get(Setting.REDIS_TLS_KEY)).contains(Path.of("node.key"));
        assertThat(configuration.get(Setting.REDIS_TLS_CA)).isEmpty();
    }

    @Test
    void theFileGivesWayToTheEnvironmentAndThatToFlags() throws IOException {
        var configuration =
                load(
                        """
                        node.name = "from-file"
                        [redis]
                        port = 1
                        host = "::1"
                        [log]
                        sync = "everysec"
                        """,
                        Map.of("MINIDOTE_REDIS_PORT", "2", "MINIDOTE_LOG_SYNC", "os"),
                        Map.of("redis.port", "3"));
        assertThat(configuration.get(Setting.NODE_NAME)).isEqualTo("from-file");
        assertThat(configuration.get(Setting.REDIS_HOST)).isEqualTo("::1");
        assertThat(configuration.get(Setting.LOG_SYNC)).isEqualTo(SyncMode.OS);
        assertThat(configuration.get(Setting.REDIS_PORT)).isEqualTo(3);
        assertThat(configuration.source(Setting.NODE_NAME)).endsWith("minidote.toml:1");
        assertThat(configuration.source(Setting.LOG_SYNC))
                .isEqualTo("environment MINIDOTE_LOG_SYNC");
        assertThat(configuration.source(Setting.REDIS_PORT)).isEqualTo("flag --redis-port");
    }

    @Test
    void tlsIsSetWholeOrNotAtAll() throws IOException {
        refused(
                """
                peer.tls.certificate = "node.pem"
                peer.tls.ca = "ca.pem"
                """,
                "peer.tls.certificate is 'node.pem' (",
                "minidote.toml:1), but peer.tls.key is not set: peers speak TLS with all three of"
                        + " peer.tls.certificate, peer.tls.key, peer.tls.ca");
        refused("peer.tls.ca = 'ca.pem'", "peer.tls.ca is 'ca.pem'", "is not set");

        var whole =
                load(
                        "nodes = 'a@127.0.0.1:1'\nnode.name = 'b'\npeer.tls.ca = 'ca.pem'",
                        Map.of("MINIDOTE_PEER_TLS_CERTIFICATE", "b.pem"),
                        Map.of("peer.tls.key", "b.key"));
        assertThat(whole.link(List.of()).tls())
                .contains(new TlsFiles(Path.of("b.pem"), Path.of("b.key"), Path.of("ca.pem")));
        assertThat(load("", Map.of(), Map.of()).link(List.of()).tls()).isEmpty();
    }

    @Test
    void theLargestMessageSettingGivesALink() throws IOException {
        var link = load("limit.message = '1 GiB'", Map.of(), Map.of()).link(List.of());

        assertThat(link.maxMessage()).isGreaterThan(1 << 30);
    }

    @Test
    void unitsAreRead() throws IOException {
        var configuration =
                load(
                        """
                        limit.inbox = "128 MiB"
                        limit.bulk = 4096
                        session.timeout = "250 ms"
                        transaction.timeout = "2 min"
                        """,
                        Map.of(),
                        Map.of());
        assertThat(configuration.get(Setting.LIMIT_INBOX)).isEqualTo(128L << 20);
        assertThat(configuration.get(Setting.LIMIT_BULK)).isEqualTo(4096);
        assertThat(configuration.get(Setting.SESSION_TIMEOUT)).isEqualTo(Duration.ofMillis(250));
        assertThat(configuration.get(Setting.TRANSACTION_TIMEOUT)).isEqualTo(Duration.ofMinutes(2));
    }

    @Test
    void thisNodesOwnEntrySaysWhereItListens() throws IOException {
        var configuration =
                load(
                        """
                        node.name = "b"
                        nodes = ["a@10.0.0.1:7801", "b@10.0.0.2:7802"]
                        """,
                        Map.of(),
                        Map.of());
        assertThat(configuration.peers()).containsExactly(new PeerAddress("a", "10.0.0.1", 7801));
        assertThat(configuration.get(Setting.PEER_HOST)).isEqualTo("10.0.0.2");
        assertThat(configuration.get(Setting.PEER_PORT)).isEqualTo(7802);
        assertThat(configuration.source(Setting.PEER_PORT)).isEqualTo("nodes");
        assertThat(configuration.with(Setting.PEER_HOST, "0.0.0.0").get(Setting.PEER_HOST))
                .isEqualTo("0.0.0.0");
    }

    @Test
    void aNodeSaysWhereItIsAsTheNodesHaveItOrAsItListens() throws IOException {
        var listed = "node.name = 'b'\nnodes = 'a@10.0.0.1:7801,b@10.0.0.2:7802'\n";
        assertThat(load(listed, Map.of(), Map.of("peer.host", "0.0.0.0")))
                .extracting(here -> here.link(List.of()).advertise())
                .hasToString("10.0.0.2:7802");
        assertThat(load(listed, Map.of(), Map.of("peer.advertise", "db.example.org:7000")))
                .extracting(here -> here.link(List.of()).advertise())
                .hasToString("db.example.org:7000");
        assertThat(load("join = 'h:1'\nnode.name = 'b'\npeer.host = '0.0.0.0'", Map.of(), Map.of()))
                .extracting(here -> here.link(List.of()).advertise())
                .hasToString("0.0.0.0:7800");
    }

    @Test
    void aNodeIsLinkedWhenItHasToDoWithOthers() throws IOException {
        assertThat(load("", Map.of(), Map.of()).linked()).isFalse();
        assertThat(load("", Map.of(), Map.of()).joinable().linked()).isTrue();
        assertThat(load("peer.port = 7801", Map.of(), Map.of()).linked()).isTrue();
        assertThat(load("peer.port = 7801", Map.of(), Map.of()).isAlone()).isTrue();
        var joining = load("join = 'h:1'\nnode.name = 'b'", Map.of(), Map.of());
        assertThat(joining.linked()).isTrue();
        assertThat(joining.isAlone()).isFalse();
    }

    @Test
    void joiningNeedsANameAndAnAddress() {
        assertThatThrownBy(() -> load("", Map.of(), Map.of("join", "10.0.0.1:7800")))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessage(
                        "node.name is 'minidote' (default), but join (flag --join) lets it join"
                                + " others: name this one");
        refused("join-expect = 3", "join-expect is 3", "minidote.toml:1", "join has no address");
        refused("join = 'h'", "join is 'h'", "minidote.toml:1", "expected host:port");
        refused(
                "nodes = 'a@h:1,b@h:2,c@h:3'\nnode.name = 'a'\nlimit.peers = 1",
                "limit.peers is 1",
                "the 2 other nodes");
    }

    @Test
    void anUnknownKeyIsRefusedWithTheNearestRightOne() {
        refused("data.dri = 'x'", "data.dri", "minidote.toml:1", "did you mean data.dir?");
        refused("\n[limit]\nqeue = 3", "limit.qeue", "minidote.toml:3", "limit.queue");
        assertThatThrownBy(() -> load("", Map.of("MINIDOTE_DATADIR", "x"), Map.of()))
                .hasMessage(
                        "there is no setting MINIDOTE_DATADIR (environment); did you mean"
                                + " MINIDOTE_DATA_DIR?");
        assertThatThrownBy(() -> load("", Map.of(), Map.of("nodes.name", "x")))
                .hasMessageContainingAll("--nodes-name", "did you mean node.name?");
    }

    @Test
    void variablesThatAreNoSettingsAreLeftAlone() throws IOException {
        load(
                "",
                Map.of(
                        "MINIDOTE_JAVA_OPTS", "-Xmx1g",
                        "MINIDOTE_PORT", "tcp://10.0.0.1:6379",
                        "MINIDOTE_SERVICE_HOST", "10.0.0.1",
                        "MINIDOTE_PORT_6379_TCP_ADDR", "10.0.0.1"),
                Map.of());
    }

    @Test
    void aWrongValueIsRefusedWithWhatWouldBeRight() {
        refused("redis.port = 70000", "redis.port is '70000'", "minidote.toml:1", "0 (any that");
        refused("redis.port = 'x'", "redis.port is 'x'", "a port");
        refused("log.sync = 'sometimes'", "'sometimes'", "one of always, everysec, os");
        refused("limit.inbox = '64 MX'", "limit.inbox is '64 MX'", "64 MiB");
        refused("session.timeout = 5", "session.timeout is '5'", "such as 500 ms, 5 s");
        refused("snapshot.every = '0 s'", "snapshot.every is '0 s'", "a duration from 1 s on");
        refused("test.faults = 'yes'", "true or false");
        refused("node.name = 'a b'", "node.name is 'a b'", "letters, digits");
        refused("nodes = 'a@h'", "nodes is 'a@h'", "name@host:port");
        refused("nodes = 'b@h:1,b@h:2'", "nodes is", "minidote.toml:1", "b@h:1 and b@h:2");
        refused("limit.bulk = '99999999999999 TiB'", "limit.bulk", "bytes");
        refused("redis.delete-wins = 'sess:*'", "0/sess:*,3/*: 'sess:*' begins with no database");
        refused("redis.delete-wins = ['3/*', '0/sess:']", "'0/sess:' needs one *, at its end");
        refused("redis.delete-wins = '0/*:sess*'", "'0/*:sess*' needs one *, at its end");
    }

    @Test
    void keysAreNamedByDatabaseAndBeginning() throws IOException {
        var prefixes =
                load("redis.delete-wins = ['0/sess:*', '3/*']", Map.of(), Map.of())
                        .get(Setting.REDIS_DELETE_WINS);
        assertThat(prefixes).hasToString("[0/sess:*, 3/*]");
        assertThat(prefixes.getFirst().has(Bytes.of("0"), Bytes.of("sess:7"))).isTrue();
        assertThat(prefixes.getFirst().has(Bytes.of("3"), Bytes.of("sess:7"))).isFalse();
        assertThat(prefixes.getFirst().has(Bytes.of("0"), Bytes.of("ses"))).isFalse();
        assertThat(prefixes.getLast().has(Bytes.of("3"), Bytes.EMPTY)).isTrue();
    }

    @Test
    void aNodeWithoutANameOfItsOwnMustBeAmongTheNodes() {
        assertThatThrownBy(() -> load("", Map.of(), Map.of("nodes", "a@h:1,b@h:2")))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessage(
                        "node.name is 'minidote' (default), but nodes (flag --nodes) has a, b:"
                                + " name this one");
    }

    @Test
    void aNodeWithANameMayListItsPeersAlone() throws Exception {
        var configuration = load("node.name = 'c'", Map.of(), Map.of("nodes", "a@h:1,b@h:2"));
        assertThat(configuration.peers()).hasSize(2);
    }

    @Test
    void twoNodesAtOneAddressAreRefusedWithWhereTheyWereFound() {
        refused(
                "node.name = 'a'\nnodes = 'a@h:1,b@h:1'",
                "nodes is 'a@h:1,b@h:1'",
                "minidote.toml:2",
                "peer b@h:1");
    }

    @Test
    void aNodeMayNotStandTwiceUnderItsOwnName() {
        assertThatThrownBy(() -> load("node.name = 'a'", Map.of(), Map.of("nodes", "a@h:1,a@h:2")))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageContainingAll("nodes is", "flag --nodes", "a@h:1 and a@h:2");
    }

    @Test
    void whatALargeValueNeedsFollowsFromOneSetting() throws IOException {
        var configuration = load("limit.value = '512 MiB'", Map.of(), Map.of());
        assertThat(configuration.get(Setting.LIMIT_BULK)).isEqualTo(512L << 20);
        assertThat(configuration.limits().transactionBytes()).isGreaterThan(512 << 20);
        assertThat(configuration.source(Setting.LIMIT_TRANSACTION)).isEqualTo("limit.value");
        assertThat(configuration.get(Setting.LIMIT_INBOX))
                .as("has room for one beside other messages")
                .isGreaterThan(2 * (512L << 20));
    }

    @Test
    void aSmallHeapLowersTheLimitOfValuesAndAllThatFollows() throws IOException {
        var configuration = load("limit.value = '512 MiB'", Map.of(), Map.of());
        assertThat(configuration.within(8L << 30)).isSameAs(configuration);

        var small = configuration.within(2L << 30);
        assertThat(small.get(Setting.LIMIT_BULK)).isEqualTo(128L << 20);
        assertThat(small.limits().transactionBytes()).isBetween(128 << 20, 130 << 20);

        var usual = load("", Map.of(), Map.of());
        assertThat(usual.within(1 << 20)).isSameAs(usual);
    }

    @Test
    void aSmallDiskLowersTheLimitOfValuesAndTheFilesOfTheLog() throws IOException {
        var configuration = load("limit.value = '512 MiB'", Map.of(), Map.of());
        assertThat(configuration.onDisk(8L << 30)).isSameAs(configuration);

        var small = configuration.onDisk(230 << 20);
        assertThat(small.get(Setting.LIMIT_VALUE)).isEqualTo(Setting.LIMIT_VALUE.byDefault());
        assertThat(small.get(Setting.LOG_SEGMENT_BYTES)).isLessThan((230 << 20) / 3);

        var usual = load("", Map.of(), Map.of());
        assertThat(usual.onDisk(1 << 20)).isSameAs(usual);
    }

    @Test
    void aSmallHeapLowersWhatMayWaitForAllClients() throws IOException {
        var usual = load("", Map.of(), Map.of());
        assertThat(usual.withClientLimits(8L << 30)).isSameAs(usual);

        var small = usual.withClientLimits(256 << 20);
        assertThat(small.get(Setting.LIMIT_OUTPUT)).isEqualTo(64 << 20);
        assertThat(small.get(Setting.LIMIT_HTTP_OUTPUT)).isEqualTo(64 << 20);
        assertThat(small.get(Setting.LIMIT_VALUE)).isEqualTo(usual.get(Setting.LIMIT_VALUE));

        var set = load("limit.client-output = '100 MiB'", Map.of(), Map.of());
        assertThat(set.withClientLimits(256 << 20).get(Setting.LIMIT_OUTPUT)).isEqualTo(100 << 20);
        assertThat(usual.withClientLimits(32 << 20).get(Setting.LIMIT_INPUT))
                .as("has room for one value")
                .isGreaterThan(usual.get(Setting.LIMIT_VALUE));
    }

    @Test
    void theUsualValueGivesWayToLimitsThatAreSet() throws IOException {
        for (var line :
                List.of(
                        "log.segment.bytes = '17 MiB'",
                        "limit.window = '8 MiB'",
                        "limit.query = '8 MiB'",
                        "limit.input = '16 MiB'",
                        "limit.transaction = '32 MiB'")) {
            assertThat(load(line, Map.of(), Map.of()).limits().transactionBytes())
                    .as(line)
                    .isGreaterThanOrEqualTo(8 << 20);
        }
    }

    @Test
    void valuesThatDoNotFitTogetherAreRefused() {
        refused(
                "limit.transaction = '8 MiB'\nlog.segment.bytes = '1 MiB'",
                "log.segment.bytes is 1 MiB",
                "twice limit.transaction, 8 MiB");
        refused(
                "limit.transaction = '8 MiB'\nlimit.window = '1 MiB'",
                "limit.window",
                "at least 8388608");
        refused(
                "limit.query = '16 MiB'\nlimit.bulk = '32 MiB'",
                "limit.query is 16 MiB",
                "limit.bulk, 32 MiB");
        refused("limit.output = '64 MiB'", "limit.output is 64 MiB", "limit.client-output");
        refused(
                "limit.query = '16 MiB'\nlimit.input = '8 MiB'",
                "limit.input is 8 MiB",
                "limit.query, 16 MiB");
        refused("memory.max = '95 %'", "memory.max is 95 %", "memory.reserve 10 %", "-Xmx");
    }

    @Test
    void memoryIsSaidInBytesOrAsAShareOfTheHeap() throws IOException {
        var heap = Runtime.getRuntime().maxMemory();
        var memory =
                load("memory.max = '25%'\nmemory.reserve = '1 MiB'", Map.of(), Map.of()).memory();
        assertThat(memory).isEqualTo(new MemoryLimit(heap / 100 * 25, 1 << 20, heap / 100 * 25));
        refused("memory.max = '0 %'", "memory.max is '0 %'", "such as 50 %");
        refused("memory.max = '101 %'", "memory.max is '101 %'");
        refused("memory.max = '1 KiB'", "memory.max is '1 KiB'", "from 1 MiB on");
    }

    @Test
    void whatHoldsForOneStartOnlyDoesNotStandInAFile() {
        refused("new-replica = true", "new-replica", "use the flag --new-replica");
    }

    @Test
    void brokenTomlIsRefusedWithItsLine() {
        refused("node.name = \"a\"\nnode name", "minidote.toml:2", "is not TOML");
    }

    @Test
    void aNamedFileMustExist() {
        var file = folder.resolve("absent.toml");
        assertThatThrownBy(() -> Configuration.load(folder, Optional.of(file), Map.of(), Map.of()))
                .hasMessage("--config %s: there is no such file", file);
    }

    @Test
    void aFolderIsNoFileOfSettings() {
        assertThatThrownBy(
                        () -> Configuration.load(folder, Optional.of(folder), Map.of(), Map.of()))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageContainingAll("--config " + folder, "is a folder");
    }

    @Test
    void aFileThatIsNotTextIsRefusedByName() throws IOException {
        var file = Files.write(folder.resolve("minidote.toml"), new byte[] {'#', (byte) 0xFF});
        assertThatThrownBy(() -> Configuration.load(folder, Optional.empty(), Map.of(), Map.of()))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageContainingAll(file.toString(), "UTF-8");
    }

    @Test
    void whatIsPrintedCanBeReadAgain() throws IOException {
        var configuration =
                Configuration.defaults()
                        .with(Setting.NODES, PeerAddress.parseList("a@h:1,b@[::1]:2"))
                        .with(Setting.NODE_NAME, "b")
                        .with(Setting.LIMIT_INBOX, 100_000_007L)
                        .with(Setting.TEST_FAULTS, true)
                        .with(Setting.REDIS_DELETE_WINS, KeyPrefix.parseList("0/sess:*, 3/*"))
                        .with(Setting.DATA_DIR, Path.of("C:\\data \"x\""));
        var again = load(configuration.print(), Map.of(), Map.of());
        for (var setting : Setting.ALL) {
            assertThat((Object) again.get(setting)).isEqualTo(configuration.get(setting));
        }
    }

    @Test
    void keysVariablesAndFlagsAreOfOneMake() {
        assertThat(Setting.DATA_DIR.variable()).isEqualTo("MINIDOTE_DATA_DIR");
        assertThat(Setting.DATA_DIR.flag()).isEqualTo("--data-dir");
        assertThat(Setting.SNAPSHOT_LOG_BYTES.variable()).isEqualTo("MINIDOTE_SNAPSHOT_LOG_BYTES");
        assertThat(Setting.ALL.stream().map(Setting::variable)).doesNotHaveDuplicates();
        assertThat(Setting.ALL.stream().map(Setting::flag)).doesNotHaveDuplicates();
        assertThat(List.copyOf(Setting.ALL)).doesNotHaveDuplicates();
    }

    private static final String TEXT = "[redis]\nport = 6390 # für alle\nhost = \"::1\"\n";

    private Configuration saved(byte[] bytes) throws IOException {
        var file = folder.resolve("saved.toml");
        Files.write(file, bytes);
        return Configuration.load(folder, Optional.of(file), Map.of(), Map.of());
    }

    @Test
    void aFileMayHaveAMarkAndTheLineEndsOfWindows() throws IOException {
        for (var mark : List.of("", "\uFEFF")) {
            for (var end : List.of("\n", "\r\n")) {
                var configuration = saved((mark + TEXT.replace("\n", end)).getBytes(UTF_8));
                assertThat(configuration.get(Setting.REDIS_PORT)).isEqualTo(6390);
                assertThat(configuration.get(Setting.REDIS_HOST)).isEqualTo("::1");
            }
        }
    }

    @Test
    void aFileThatCannotBeReadIsNamedWithTheCause() {
        assertThatThrownBy(() -> saved(TEXT.getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageEndingWith(
                        "saved.toml cannot be read: line 2 has a byte that is no UTF-8 (0xFC); save the file as UTF-8");
        for (var charset : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
            assertThatThrownBy(() -> saved(TEXT.getBytes(charset)))
                    .hasMessageContainingAll("saved.toml", "UTF-16", "save the file as UTF-8");
        }
        assertThatThrownBy(() -> saved("# one\rredis.port = 1\r".getBytes(UTF_8)))
                .hasMessageContainingAll("saved.toml:1 is not TOML", "\\r");
        assertThatThrownBy(() -> saved("redis.host = \u201C::1\u201D\n".getBytes(UTF_8)))
                .hasMessageContainingAll("saved.toml:1 is not TOML", "\\u201c");
        assertThatThrownBy(() -> saved("# one\nredis.port\u00A0= 1\n".getBytes(UTF_8)))
                .hasMessageContainingAll("saved.toml:2 is not TOML", "\\u00a0");
    }

    @Test
    void sizesAreUnderstoodAsRedisWritesThem() {
        assertThat(SettingType.parseBytes("512MB")).isEqualTo(512 << 20);
        assertThat(SettingType.parseBytes("512mb")).isEqualTo(512 << 20);
        assertThat(SettingType.parseBytes("1G")).isEqualTo(1_000_000_000);
        assertThat(SettingType.parseBytes("1gb")).isEqualTo(1 << 30);
        assertThat(SettingType.parseBytes("64 KiB")).isEqualTo(64 << 10);
        assertThat(SettingType.parseBytes("7b")).isEqualTo(7);
    }

    @Test
    void clientsAreListenedForAtSeveralAddresses() throws IOException {
        assertThat(saved("redis.host = [\"127.0.0.1\", \"-::1\"]".getBytes(UTF_8)))
                .extracting(configuration -> configuration.get(Setting.REDIS_HOST))
                .isEqualTo("127.0.0.1,-::1");
        assertThatThrownBy(() -> saved("peer.host = \"127.0.0.1 ::1\"".getBytes(UTF_8)))
                .hasMessageContaining("must be one address or host name");
    }

    @Test
    void printedDefaultOfTheCatchUpActsAsTheDefault() throws IOException {
        assertThat(load(Configuration.defaults().print(), Map.of(), Map.of()).failover())
                .isEqualTo(Configuration.defaults().failover())
                .matches(FailoverSettings::reportsBacklog);
        assertThat(load("start.catch-up = '5 s'", Map.of(), Map.of()).failover().reportsBacklog())
                .isFalse();
    }

    @Test
    void percentageOfMemoryBelowTheDefaultCausesAWarning() throws IOException {
        var gib = 1L << 30;
        var server = new MemoryPlan(8 * gib, 4 * gib, 4 * gib);
        var half = load("memory.max = '50 %'", Map.of(), Map.of());
        assertThat(TotalLimits.smallPercentage(half, server).orElseThrow())
                .contains("50 %", "minidote.toml:1", "half of memory.total", "default of 4");

        var smallServer = new MemoryPlan(gib, gib / 2, gib / 4);
        assertThat(TotalLimits.smallPercentage(half, smallServer)).isEmpty();
        var tenth = load("memory.max = '10 %'", Map.of(), Map.of());
        var withOwnHeap = new MemoryPlan(8 * gib, 6 * gib, 3 * gib);
        assertThat(TotalLimits.smallPercentage(tenth, withOwnHeap)).isEmpty();
        var size = load("memory.max = '16 MiB'", Map.of(), Map.of());
        assertThat(TotalLimits.smallPercentage(size, server)).isEmpty();
        assertThat(TotalLimits.smallPercentage(Configuration.defaults(), server)).isEmpty();
    }

    @Test
    void theWindowOfASmallNodeFitsItsFreeHeapUnlessItIsSet() {
        var small =
                Configuration.defaults().with(Setting.MEMORY_TOTAL, new Amount.Fixed(512L << 20));
        assertThat(small.limits().windowBytes()).isEqualTo(4 << 20);
        assertThat(small.with(Setting.LIMIT_WINDOW, 40L << 20).limits().windowBytes())
                .isEqualTo(40 << 20);
    }
}
