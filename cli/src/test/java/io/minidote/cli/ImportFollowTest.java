package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.local.NodePlace;
import io.minidote.programs.Cases;
import io.minidote.programs.Program;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// `minidote import --follow` and `--switch`, with sources and importers that fail.
@Tag("slow")
class ImportFollowTest extends ImportFixture {

    @ParameterizedTest
    @MethodSource
    void allWritesArriveBeforeTheSwitch(Program program) throws IOException {
        var source =
                source(
                        program,
                        "--repl-diskless-sync",
                        program == Program.REDIS_SERVER ? "no" : "yes");
        var follower = follow(source);
        fill(source, program);
        change(source, program);
        var switched = switchOver(source, node);
        succeeds(switched);
        assertThat(switched.out())
                .as("%s", switched)
                .containsPattern("compared \\d\\d keys: 0 differed");
        var old = closing(Peer.at(source.port()));
        assertThat(old.connection().call("INCR", "number").failsWith("READONLY")).isTrue();
        assertThat(node.contents()).containsExactlyEntriesOf(old.contents());
        old.run("CLIENT KILL TYPE replica");
        succeeds(follower.join());
        assertThat(follower.join().err()).contains("lag");
    }

    static List<Program> allWritesArriveBeforeTheSwitch() {
        return Cases.first(1, Program.REDIS_8, Program.REDIS_SERVER, Program.VALKEY);
    }

    @Test
    void interruptionsLoseAndDoubleNothing() throws IOException {
        var source = source(Program.VALKEY);
        for (var round = 0; round < 3; round++) {
            var follower = follow(source);
            source.repeat(300, "SELECT 1; MULTI; INCR count; RPUSH queue #; EXEC; SELECT 0");
            source.run("CLIENT KILL TYPE replica; INCR count");
            catchUp(source, follower);
            source.repeat(2_000, "INCR count");
            interrupt(source, follower);
        }
        fails(
                node.imports("--switch", source.url(), "--timeout", "20ms"),
                ExitCode.FAILED,
                "not switched",
                "bytes behind");
        interrupt(source, follow(source));
        source.run("DECR wake");
        assertThat(node.contents()).isEqualTo(source.contents());
    }

    @Test
    void aLifeThatWasExtendedDuringABreakIsKept() throws IOException {
        var source = source(Program.VALKEY);
        source.run("HSET session user ann");
        interrupt(source, follow(source));
        // The flush stops the importer between the short life and its extension.
        source.run(
                "PEXPIRE session 300; SELECT 5; SET other 1; FLUSHDB; SELECT 0; HSET session page 2; EXPIRE session 1000");
        fails(node.imports("--follow", source.url()), ExitCode.FAILED, "FLUSHDB");
        alter(node, 0, "SET later 1 PX 700");
        Peer.until(() -> node.run("EXISTS session later").number() == 0);
        var _ = follow(source, "--mirror");
        assertThat(node.contents()).containsKey("0/session").isEqualTo(source.contents());
    }

    @Test
    void aFlushOrALostHistoryDeletesKeysOnlyOnRequest() throws IOException {
        var source = source(Program.VALKEY, "--enable-debug-command", "yes");
        var follower = follow(source);
        source.run("SET kept 1; FLUSHALL; SET after 1");
        fails(follower.join(), ExitCode.FAILED, "ran FLUSHALL at offset");
        assertThat(node.contents()).containsOnlyKeys("0/kept", "0/mark");
        interrupt(source, follow(source, "--mirror"));
        follower = follow(source);
        var before = source.contents();
        // A restart without data looks like this.
        source.run("MULTI; CLIENT KILL TYPE replica; DEBUG CHANGE-REPL-ID; FLUSHALL; EXEC");
        fails(follower.join(), ExitCode.FAILED, "can't continue at offset", "restarted");
        assertThat(node.contents()).isEqualTo(before);
        follower = follow(source, "--mirror");
        assertThat(node.contents()).containsOnlyKeys("0/mark");
        succeeds(node.imports("--abandon"));
        source.run("INCR wake");
        succeeds(follower.join());
    }

    @Test
    void theImportContinuesAfterAFailover() throws IOException {
        var primary = source(Program.REDIS_8);
        var replica = source(Program.REDIS_8, "--replicaof", NodePlace.HOST, "" + primary.port());
        Peer.until(() -> replica.run("INFO replication").text().contains("link_status:up"));
        interrupt(primary, follow(primary));
        primary.run("INCR count; ARSET array 0 x; DEL array; WAIT 1 0");
        replica.run("REPLICAOF NO ONE; INCR count");
        var follower = follow(replica);
        assertThat(node.contents()).isEqualTo(replica.contents());
        fails(node.imports("--switch", replica.url()), ExitCode.FAILED, "has skipped 1");
        replica.run("CONFIG SET replica-read-only no");
        fails(
                node.imports("--switch", replica.url(), "--allow-skipped", "--max-pause", "20s"),
                ExitCode.FAILED,
                "would still take writes");
        catchUp(replica, follower);
        interrupt(replica, follower);
        assertThat(follower.join().err()).contains("failed over", "skipped ARSET 'array'");
    }

    @Test
    void aSourceWithoutPsyncIsCopiedButNotFollowed() throws IOException {
        var source =
                source(
                        Program.REDIS_SERVER,
                        "--rename-command",
                        "PSYNC",
                        "",
                        "--rename-command",
                        "PEXPIRETIME",
                        "");
        source.run("SET key 1 EX 1000");
        fails(
                node.imports("--follow", source.url()),
                ExitCode.FAILED,
                "can't follow a source that forbids PSYNC");
        assertThat(node.run("TTL key").number()).isBetween(800L, 1_000L);
    }
}
