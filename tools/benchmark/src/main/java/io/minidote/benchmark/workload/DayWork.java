package io.minidote.benchmark.workload;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The data and the single commands of an application with sessions, a cache and some collections.
/// A command is a text with spaces between its words. For one thread.
public final class DayWork {

    /// This number of users share a set, a list and a hash.
    private static final int GROUP = 100;

    private static final int BOARDS = 10;

    private final int users;
    private final SplittableRandom random;

    /// @param users each has four keys
    public DayWork(int users, long seed) {
        this.users = users;
        random = new SplittableRandom(seed);
    }

    /// The commands that create the data of one user.
    public List<String> data(int user) {
        var commands = new ArrayList<String>();
        commands.add("HSET session:%d seen 0 user %1$d data %s".formatted(user, text(60)));
        commands.add("EXPIRE session:" + user + " 86400");
        for (var i = 0; i < 3; i++) {
            commands.add(cache(3 * user + i));
        }
        if (user % GROUP == 0) {
            var group = user / GROUP;
            commands.add(
                    "ZADD board:" + group % BOARDS + many(GROUP, i -> user() + " u:" + (user + i)));
            commands.add("SADD members:" + group + many(400, _ -> "u:" + user()));
            commands.add("RPUSH news:" + group + many(200, _ -> text(40)));
            commands.add("HSET stock:" + group + many(300, i -> "item:" + i + " 500"));
        }
        return commands;
    }

    public String read() {
        return switch (random.nextInt(4)) {
            case 0 -> "GET cache:" + random.nextInt(3 * users);
            case 1 -> "HGET session:" + user() + " data";
            case 2 -> "SISMEMBER members:" + user() / GROUP + " u:" + user();
            default -> "ZREVRANK board:0 u:" + user();
        };
    }

    public String write() {
        return switch (random.nextInt(6)) {
            case 0 -> cache(random.nextInt(3 * users));
            case 1 -> "HSET session:" + user() + " seen " + user();
            case 2 -> "SADD members:" + user() / GROUP + " u:" + user();
            case 3 -> "ZINCRBY board:" + random.nextInt(BOARDS) + " 1 u:" + user();
            case 4 -> "LPUSH news:" + user() / GROUP + " " + text(40);
            default -> "HINCRBY stock:" + user() / GROUP + " item:" + random.nextInt(300) + " 1";
        };
    }

    private String cache(int key) {
        return "SET cache:" + key + " " + text(200) + " EX 86400";
    }

    private int user() {
        return random.nextInt(users);
    }

    private String text(int length) {
        var bytes = new byte[length / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static String many(int count, IntFunction<String> words) {
        return IntStream.range(0, count).mapToObj(words).collect(Collectors.joining(" ", " ", ""));
    }
}
