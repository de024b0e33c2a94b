package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import org.junit.jupiter.api.Test;

class DatabasesTest {

    @Test
    void thereAreAsManyDatabasesAsTheSettingSays() throws Exception {
        var options = OneDoor.OPTIONS.with(it -> it.databases = 100);
        try (var door =
                        RedisDoor.open(
                                options,
                                Replicas.running("a").node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var me = new RespClient(door.address())) {
            assertThat(me.ask("SELECT", "100")).isEqualTo("-ERR DB index is out of range");
            assertThat(me.ask("SELECT", "99")).isEqualTo("+OK");
            assertThat(me.ask("SET", "k", "v")).isEqualTo("+OK");
            assertThat(me.ask("COPY", "k", "k", "DB", "42")).isEqualTo(":1");
            assertThat(me.ask("CONFIG", "GET", "databases")).isEqualTo("[\"databases\", \"100\"]");
            assertThat(me.ask("INFO", "keyspace")).contains("db42:keys=1", "db99:keys=1");
            assertThat(me.ask("FLUSHALL")).isEqualTo("+OK");
            assertThat(me.ask("INFO", "keyspace")).doesNotContain("db42", "db99");
        }
    }
}
