package io.minidote.migration.importing;

import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.rdb.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Finds the keys that a command of the source may leave with other values here than there.
final class Doubts {

    /// Results that depend on the order of the source's tables, on its library of mathematics, or
    /// on a script. Redis before 7 may pass on scripts in place of their writes. Redis deletes a
    /// JSON document with its last member, but Valkey does not.
    private static final Pattern UNCERTAIN =
            Pattern.compile(
                    "SORT|GEORADIUS.*|GEOSEARCHSTORE|Z(UNION|INTER)STORE|EVAL(SHA)?"
                            + "|JSON\\.(DEL|FORGET|NUMPOWBY)");

    /// Commands with several keys, of which none depends on another.
    private static final Pattern INDEPENDENT = Pattern.compile("DEL|UNLINK|(JSON\\.)?MSET.*");

    private Doubts() {}

    /// The keys whose values are uncertain after a command, even if all were right before it.
    static List<KeyName> uncertain(Item item) {
        var name = Loader.command(item);
        if (!UNCERTAIN.matcher(name).matches()) {
            return List.of();
        }
        var keys = keys(item);
        if (keys.isEmpty() || name.startsWith("EVAL")) {
            return keys;
        }
        if (name.equals("SORT") || name.startsWith("GEORADIUS")) {
            var hasTies =
                    !name.equals("SORT")
                            || item.words().stream()
                                    .anyMatch(word -> word.text().equalsIgnoreCase("BY"));
            return hasTies ? List.of(keys.getLast()) : List.of();
        }
        // The sum of two scores is the same in each order.
        return name.startsWith("Z") && keys.size() <= 3
                ? List.of()
                : List.of(new KeyName(item.database(), item.words().get(1)));
    }

    /// The keys between which a command carries data, so that one wrong key makes the others wrong.
    static List<KeyName> connected(Item item) {
        if (INDEPENDENT.matcher(Loader.command(item)).matches()) {
            return List.of();
        }
        var keys = keys(item);
        return keys.size() > 1 ? keys : List.of();
    }

    static List<KeyName> keys(Item item) {
        var words = item.words();
        var keys = new ArrayList<KeyName>();
        Commands.itemSlots().keys(item).forEach(key -> keys.add(new KeyName(item.database(), key)));
        var name = Loader.command(item);
        for (var i = 2; i < words.size() && !keys.isEmpty(); i++) {
            if (name.equals("MOVE")
                    || (name.equals("COPY")
                            && i > 3
                            && words.get(i - 1).text().equalsIgnoreCase("DB"))) {
                keys.add(new KeyName(words.get(i).integer().orElse(0), keys.getLast().key()));
            }
        }
        return keys;
    }
}
