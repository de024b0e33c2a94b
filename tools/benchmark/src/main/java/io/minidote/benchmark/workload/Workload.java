package io.minidote.benchmark.workload;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Work that applications give a server. Each client repeats one step.
///
/// Numbers of keys are fractions of a size, which is a million in a full run.
public enum Workload {
    SET,
    GET,
    SET_EX,
    SET_BESIDE_BLPOP,
    CACHE,
    SESSION,
    LIMIT_MULTI,
    LIMIT_SCRIPT,
    QUEUE,
    LEADERBOARD,
    TIMELINE,
    STREAM,
    JOB,
    LOCK,
    CART,
    VISITS,
    PRESENCE;

    /// The others run only if they are named.
    static final Set<Workload> USUAL = EnumSet.range(SET, STREAM);

    static final String SHORT = "v".repeat(64);
    private static final String LONG = "v".repeat(300);

    /// Tabs keep the script one word of its request.
    private static final String LIMIT =
            """
            local n = redis.call('INCR', KEYS[1])
            if n == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
            return {n, redis.call('PTTL', KEYS[1])}\
            """
                    .replace(' ', '\t');

    private static final String RELEASE =
            """
            if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
            return redis.call('DEL', KEYS[1])\
            """
                    .replace(' ', '\t');

    private static final String POSTS =
            IntStream.range(0, 200).mapToObj(i -> " post:" + i).collect(Collectors.joining());

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Fills an empty server.
    public Steps data(int size) {
        return data(size, 1);
    }

    /// Each site has its own queue. In a shared one, sites would pop the same elements.
    public Steps data(int size, int sites) {
        var random = new SplittableRandom(1);
        return switch (this) {
            case GET -> Steps.of(size / 5, i -> "SET k:" + i + " " + SHORT);
            case CACHE -> Steps.of(size / 10, Workload::cache);
            case QUEUE -> Steps.of(sites * (size / 100), i -> "LPUSH q" + i % sites + " " + LONG);
            case LEADERBOARD ->
                    Steps.of(size / 5, i -> "ZADD top " + random.nextInt(size) + " p:" + i);
            case TIMELINE -> Steps.of(size / 500, i -> "LPUSH t:" + i + POSTS);
            case STREAM -> Steps.of(1, _ -> "XGROUP CREATE e g $ MKSTREAM");
            case SET,
                    SET_EX,
                    SET_BESIDE_BLPOP,
                    SESSION,
                    LIMIT_MULTI,
                    LIMIT_SCRIPT,
                    JOB,
                    LOCK,
                    CART,
                    VISITS,
                    PRESENCE ->
                    Steps.of(0, _ -> "");
        };
    }

    /// Whether one more client waits in `BLPOP` meanwhile.
    public boolean hasBlockedClient() {
        return this == SET_BESIDE_BLPOP;
    }

    public Steps steps(int size) {
        return steps(size, 0);
    }

    public Steps steps(int size, int site) {
        var random = new SplittableRandom(2 + site);
        return Steps.of(size / 5, i -> step(i, size, site, random));
    }

    private String step(int i, int size, int site, SplittableRandom random) {
        var key = random.nextInt(size);
        return switch (this) {
            case SET, SET_BESIDE_BLPOP -> "SET k:" + key + " " + SHORT;
            case GET -> "GET k:" + key / 5;
            case SET_EX -> "SET k:" + key + " " + SHORT + " EX 3600";
            case CACHE -> random.nextInt(10) == 0 ? cache(key / 10) : "GET c:" + key / 10;
            case SESSION -> "HGETALL s:" + key / 10 + ";" + session(key / 10, i);
            case LIMIT_MULTI -> "MULTI; INCR l:%s; EXPIRE l:%<s 60; EXEC".formatted(key / 10);
            case LIMIT_SCRIPT -> "EVAL " + LIMIT + " 1 l:" + key / 10 + " 60000";
            case QUEUE -> "LPUSH q" + site + " " + i + LONG + "; RPOP q" + site;
            case LEADERBOARD ->
                    "ZINCRBY top %s p:%s; ZREVRANK top p:%<s; ZREVRANGE top 0 9 WITHSCORES"
                            .formatted(random.nextInt(50), key / 5);
            case TIMELINE ->
                    "LPUSH t:%1$s post:%2$s; LTRIM t:%1$s 0 199; LRANGE t:%3$s 0 19"
                            .formatted(key / 500, i, random.nextInt(size / 500));
            case STREAM ->
                    "XADD e MAXLEN ~ 10000 * kind click data "
                            + SHORT
                            + "; XREADGROUP GROUP g c COUNT 1 NOACK STREAMS e >";
            case JOB ->
                    """
                    HSET j:%1$s:%2$s name mail data %3$s tries 0; LPUSH q%1$s %2$s; RPOP q%1$s;\
                    HINCRBY j:%1$s:%2$s tries 1; HGETALL j:%1$s:%2$s; DEL j:%1$s:%2$s\
                    """
                            .formatted(site, i, LONG);
            case LOCK ->
                    "SET o:%1$s %2$s NX PX 30000; EVAL %3$s 1 o:%1$s %2$s"
                            .formatted(key, random.nextLong(), RELEASE);
            case CART ->
                    "HINCRBY a:%1$s item:%2$s 1; HDEL a:%1$s item:%3$s; EXPIRE a:%1$s 86400; HGETALL a:%1$s"
                            .formatted(key / 50, random.nextInt(12), random.nextInt(12));
            case VISITS ->
                    "SETBIT active %1$s 1; PFADD u:%2$s user:%1$s; HINCRBY h:%2$s %3$s 1"
                            .formatted(key, random.nextInt(200), random.nextInt(24));
            case PRESENCE ->
                    "SADD r:%1$s user:%2$s; SREM r:%1$s user:%3$s; SISMEMBER r:%1$s user:0; SCARD r:%1$s"
                            .formatted(key / 500, random.nextInt(100), random.nextInt(100));
        };
    }

    private static String cache(int key) {
        return "SET c:" + key + " " + LONG + " EX 3600";
    }

    static String session(int key, int seen) {
        var fields = " seen " + seen + " user " + key + " data " + SHORT;
        return "HSET s:" + key + fields + "; EXPIRE s:" + key + " 1800";
    }
}
