package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the keys in a request.
public final class RequestKeys {

    private static final Pattern INTEGER = Pattern.compile("\\s*([+-]?[0-9]{1,18})");

    /// The number of keys that are loaded at a time: more don't fit into the processor's cache.
    private static final int TOGETHER = 64;

    private RequestKeys() {}

    /// Loads the next keys together, from time to time. Called before each key of a request whose
    /// keys reach from word 1 to its end.
    ///
    /// @param at the position of the key
    /// @param step the distance between two keys
    static void fetch(ReadContext context, Request request, int at, int step) {
        if (at + step < request.size() && (at - 1) % (TOGETHER * step) == 0) {
            var keys = new ArrayList<Bytes>();
            for (var i = at; i < request.size() && keys.size() < TOGETHER; i += step) {
                keys.add(request.word(i));
            }
            context.fetch(request.bucket(), keys);
        }
    }

    /// The keys; empty if the request has an invalid number of keys.
    public static Optional<List<Bytes>> of(Command command, List<Bytes> words) {
        var found = new ArrayList<Bytes>();
        var keys = command.keys();
        if (keys.first() > 0) {
            var last = keys.last() < 0 ? words.size() + keys.last() : keys.last();
            for (var i = keys.first(); i <= Math.min(last, words.size() - 1); i += keys.step()) {
                found.add(words.get(i));
            }
        }
        if (keys == Command.Keys.STREAMS) {
            var streams = StreamReads.keys(words);
            return streams.isEmpty() ? Optional.empty() : Optional.of(streams);
        }
        var at = command.countAt();
        if (at > 0) {
            var count = count(words.get(at));
            var step = command.usage().startsWith("numkeys key value") ? 2 : 1;
            if (count < 1 || (count - 1L) * step >= words.size() - at - 1) {
                return Optional.empty();
            }
            for (var i = 0; i < count; i++) {
                found.add(words.get(at + 1 + i * step));
            }
        }
        if (keys == Command.Keys.ONE_AND_COUNTED && at == 0) {
            storeOption(command, words).ifPresent(found::add);
        }
        return Optional.of(found);
    }

    /// The integer at the beginning of a word, as Redis reads it here: the command itself may
    /// refuse the word.
    private static int count(Bytes word) {
        var whole = word.integer();
        if (whole.isPresent()) {
            return (int) whole.getAsLong(); // nearly always
        }
        var beginning = INTEGER.matcher(word.text());
        return beginning.lookingAt() ? (int) Long.parseLong(beginning.group(1)) : 0;
    }

    /// The key after STORE; if there are several, the last one counts.
    private static Optional<Bytes> storeOption(Command command, List<Bytes> words) {
        var found = Optional.<Bytes>empty();
        var isSort = command.name().startsWith("sort");
        var options = isSort ? 2 : command.name().equals("georadius") ? 6 : 5;
        for (var i = options; i + 1 < words.size(); i++) {
            switch (Request.upper(words.get(i))) {
                case "STORE", "STOREDIST" -> found = Optional.of(words.get(++i));
                case "BY", "GET" -> i += isSort ? 1 : 0;
                case "LIMIT" -> i += isSort ? 2 : 0;
                default -> {}
            }
        }
        return found;
    }
}
