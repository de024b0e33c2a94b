package io.minidote.benchmark.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedisTest {

    private static final Redis VALKEY = peer("Valkey 9.1", "/opt/keydb-server/valkey-server");
    private static final Redis KEYDB = peer("6.3.4", "/opt/keydb-server");

    private static Redis peer(String name, String program) {
        return new Redis(name, program, Redis.Fsync.ALWAYS, true);
    }

    private static String command(Redis peer, int index, int servers) {
        var writers = List.of(21, 22, 23).subList(0, peer.writers(servers));
        return String.join(" ", peer.command(index, 11 + index, Path.of("data"), writers));
    }

    @Test
    void threeServersOfKeyDbFollowEachOther() {
        assertThat(command(KEYDB, 1, 3))
                .startsWith("/opt/keydb-server --port 12 --bind 127.0.0.1 --dir data ")
                .contains(" --appendonly yes --appendfsync always ")
                .endsWith(
                        " --enable-motd no --server-threads 1 --active-replica yes"
                                + " --multi-master yes --multi-master-no-forward yes"
                                + " --replicaof 127.0.0.1 21 --replicaof 127.0.0.1 23");
        assertThat(command(KEYDB, 0, 3))
                .endsWith("yes --replicaof 127.0.0.1 22 --replicaof 127.0.0.1 23");
        assertThat(KEYDB.guarantee()).contains("all servers take writes");
    }

    @Test
    void aLoneKeyDbFetchesNoMessageOfTheDayUnderAnyName() {
        for (var peer : List.of(KEYDB, peer("KeyDB 6.3.4", "./start.sh"))) {
            assertThat(command(peer, 0, 1)).endsWith(" --enable-motd no --server-threads 1");
        }
    }

    @Test
    void otherPeersHaveOnePrimary() {
        assertThat(command(VALKEY, 0, 3)).endsWith(" --auto-aof-rewrite-percentage 100");
        assertThat(command(VALKEY, 2, 3)).endsWith(" 100 --replicaof 127.0.0.1 21");
        assertThat(VALKEY.guarantee()).contains("only a primary takes writes");
    }
}
