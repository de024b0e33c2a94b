package io.minidote.cli.warmup;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.InnerClient;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.protocol.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Common Redis commands, sent to two replicas in memory. These have no port and no file, and share
/// no data with the node of this process.
public final class SampleLoad {
    /// Fewer rounds leave first clients waiting twice as long. More only cost time.
    private static final int ROUNDS = 100;

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// `#` is the number of the round, `%` half of it, and `$` a value. So the collections become
    /// trees, and some updates find an earlier one.
    private static final String ROUND =
            """
            SET string:% $ EX 1000
            GET string:%
            SET plain:# $
            INCR number:%
            HSET hash:% a # b $
            HSET hash:% a %
            EXPIRE hash:% 1000
            HGET hash:% b
            HSET hash $:# #
            HINCRBY hash $:% 1
            SADD set $:#
            SISMEMBER set $:%
            ZADD scores # $:#
            ZINCRBY scores 1 $:%
            ZREVRANK scores $:%
            LPUSH list $
            XADD stream * a $
            """;

    /// Each tenth round has these, too. That links their code.
    private static final String RARER =
            """
            PING
            MGET string:# number:%
            TTL string:%
            DEL plain:%
            SREM set $:%
            SCARD set
            HDEL hash $:%
            HGETALL hash:%
            ZSCORE scores $:%
            ZRANGE scores 0 9 WITHSCORES
            ZREM scores $:%
            RPUSH list a b c
            LTRIM list 0 199
            LRANGE list 0 9
            RPOP list
            XRANGE stream - + COUNT 1
            PUBLISH channel $
            EVAL return(redis.call('GET',KEYS[1])) 1 string:%
            MULTI
            INCR number:#
            EXEC
            """;

    private SampleLoad() {}

    /// @param continues is asked before each round
    /// @throws IOException if a command fails
    public static void run(BooleanSupplier continues) throws IOException, InterruptedException {
        Unlogged.run(() -> {
            var replicas = Minidote.inMemory(List.of("sample-a", "sample-b"));
            try (var first = replicas.getFirst();
                    var _ = replicas.getLast();
                    var door = RedisDoor.withoutPort(first.node());
                    var client = door.connect("sample")) {
                for (var round = 0; round < ROUNDS && continues.getAsBoolean(); round++) {
                    send(client, round);
                }
            }
        });
    }

    /// Three of four rounds are pipelines.
    private static void send(InnerClient client, int round) throws IOException {
        var requests = requests(round);
        var depth = round % 4 == 0 ? 1 : requests.size();
        for (var from = 0; from < requests.size(); from += depth) {
            for (var answer : client.callAll(requests.subList(from, from + depth), PATIENCE)) {
                if (answer instanceof Answer.Failure(var why)) {
                    throw new IOException("a sample command failed: " + why);
                }
            }
        }
    }

    private static List<List<Bytes>> requests(int round) {
        return (round % 10 == 0 ? ROUND + RARER : ROUND)
                .replace("#", Integer.toString(round))
                .replace("%", Integer.toString(round / 2))
                .replace("$", "v".repeat(150))
                .lines()
                .map(line -> Stream.of(line.split(" ")).map(Bytes::of).toList())
                .toList();
    }
}
