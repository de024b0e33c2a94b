package io.minidote.doors.redis.access;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.ValueCondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The ways in which commands use their keys, in Redis's words. Proxies ask for it by COMMAND
/// GETKEYSANDFLAGS.
///
/// @param first of the first key
/// @param others of all others
public record KeyAccess(List<String> first, List<String> others) {

    private static final List<String> LOOKED_AT = List.of("RO");
    private static final List<String> READ = List.of("RO", "access");
    private static final List<String> CHANGED = List.of("RW", "access", "update");
    private static final List<String> UPDATED = List.of("RW", "update");
    private static final List<String> EXTENDED = List.of("RW", "insert");
    private static final List<String> SHORTENED = List.of("RW", "delete");
    private static final List<String> TAKEN_FROM = List.of("RW", "access", "delete");
    private static final List<String> REPLACED = List.of("OW", "update");
    private static final List<String> MADE = List.of("OW", "insert");
    private static final List<String> REMOVED = List.of("RM", "delete");

    /// Those that neither read all of it nor change it by what was there.
    private static final Map<String, KeyAccess> BY_NAME = new HashMap<>();

    static {
        put(
                LOOKED_AT,
                "scard hlen sismember type watch hstrlen exists strlen memory|usage llen zcard"
                        + " touch hexists xlen object|encoding object|freq object|idletime"
                        + " object|refcount");
        put(
                UPDATED,
                "expire pexpire expireat pexpireat persist hset hmset lset setrange zadd hexpire"
                        + " hpexpire hexpireat hpexpireat hpersist hsetex geoadd"
                        + " xadd xack xclaim xsetid xgroup|setid");
        put(
                EXTENDED,
                "append rpush rpushx lpush lpushx linsert sadd pfadd hsetnx xgroup|create"
                        + " xgroup|createconsumer");
        put(
                SHORTENED,
                "ltrim lrem srem hdel zrem zremrangebyrank zremrangebyscore zremrangebylex xdel xtrim"
                        + " xautoclaim xgroup|destroy xgroup|delconsumer");
        put(READ, "xreadgroup");
        put(
                TAKEN_FROM,
                "getdel hgetdel spop lpop rpop lmpop blpop brpop blmpop zpopmin zpopmax zmpop"
                        + " bzpopmin bzpopmax bzmpop");
        put(REPLACED, "set mset msetex setex psetex restore");
        put(MADE, "setnx msetnx");
        put(REMOVED, "del unlink delex delifeq");
        put(UPDATED, "xnack xcfgset xidmprecord");
        put(SHORTENED, "xdelex");
        put(List.of("RW", "update", "delete"), "xackdel");
        put(List.of("RW", "access"), "pfcount");
        put(CHANGED, "eval evalsha fcall");
        put(REPLACED, READ, "sunionstore sdiffstore bitop zunionstore zinterstore zdiffstore");
        put(REPLACED, READ, "zrangestore sinterstore");

        put(List.of("RW", "access", "insert"), READ, "pfmerge");
        put(TAKEN_FROM, EXTENDED, "lmove blmove rpoplpush brpoplpush smove");
        put(TAKEN_FROM, REPLACED, "rename");
        put(TAKEN_FROM, MADE, "renamenx");
        put(READ, REPLACED, "copy sort georadius georadiusbymember");
        put(REPLACED, READ, "geosearchstore");
    }

    private static void put(List<String> all, String names) {
        put(all, all, names);
    }

    private static void put(List<String> first, List<String> others, String names) {
        for (var name : names.split(" ")) {
            BY_NAME.put(name, new KeyAccess(first, others));
        }
    }

    public static KeyAccess of(Command command, List<Bytes> words) {
        var usual = command.flags().contains("write") ? CHANGED : READ;
        var said = BY_NAME.getOrDefault(command.name(), new KeyAccess(usual, usual));
        return switch (command.name()) {
            case "set" ->
                    has(words, 3, "GET")
                            ? new KeyAccess(CHANGED, CHANGED)
                            : compares(words, 3) ? new KeyAccess(UPDATED, UPDATED) : said;
            case "delex" -> compares(words, 2) ? new KeyAccess(SHORTENED, SHORTENED) : said;
            case "bitfield" -> onlyGets(words) ? new KeyAccess(READ, READ) : said;
            default -> said;
        };
    }

    private static boolean compares(List<Bytes> words, int from) {
        return ValueCondition.OPTIONS.stream().anyMatch(option -> has(words, from, option));
    }

    private static boolean has(List<Bytes> words, int from, String word) {
        for (var i = from; i < words.size(); i++) {
            if (Request.upper(words.get(i)).equals(word)) {
                return true;
            }
        }
        return false;
    }

    /// Whether BITFIELD has nothing but `GET bits place`, any number of times.
    private static boolean onlyGets(List<Bytes> words) {
        for (var i = 2; i < words.size(); i += 3) {
            if (!Request.upper(words.get(i)).equals("GET") || i + 2 >= words.size()) {
                return false;
            }
        }
        return true;
    }

    /// @param place of the key among the keys
    public List<String> flags(int place) {
        return place == 0 ? first : others;
    }
}
