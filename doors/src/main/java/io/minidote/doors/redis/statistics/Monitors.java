package io.minidote.doors.redis.statistics;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;

/// The clients in the mode MONITOR. Each receives the commands of all clients of this door, as they
/// run. From any thread.
public final class Monitors {

    /// A longer line is cut: a byte may take four letters, and each monitor gets a copy.
    private static final int LONGEST_LINE = 4 << 20;

    private final Map<ClientInfo, ObjLongConsumer<Answer>> clients = new ConcurrentHashMap<>();

    /// @param receiver receives each line and its length, from any thread
    public void enter(ClientInfo client, ObjLongConsumer<Answer> receiver) {
        clients.put(client, receiver);
    }

    public boolean isEmpty() {
        return clients.isEmpty();
    }

    public boolean has(ClientInfo client) {
        return clients.containsKey(client);
    }

    public void leave(ClientInfo client) {
        clients.remove(client);
    }

    /// @param from the source of the command
    private void show(Command command, Request request, String from) {
        var flags = command.manner().flags();
        if (flags.contains("admin") || flags.contains("no_auth") && command.has(Trait.SECRET)) {
            return;
        }
        var now = Instant.now();
        var line =
                new StringBuilder(
                        String.format(
                                Locale.ROOT,
                                "%d.%06d [%s %s]",
                                now.getEpochSecond(),
                                now.getNano() / 1_000,
                                request.bucket().text(),
                                from));
        for (var word : request.from(0)) {
            line.append(" \"");
            append(word, line);
            line.append('"');
            if (line.length() > LONGEST_LINE) {
                line.append("...");
                break;
            }
        }
        var answer = new Answer.Status(line.toString());
        clients.values().forEach(receiver -> receiver.accept(answer, line.length()));
    }

    /// Shows a command of a client.
    public void show(Command command, Request request, ClientInfo client) {
        if (!clients.isEmpty() && Charges.shows()) {
            show(command, request, client.remote());
        }
    }

    /// Shows a command that a script has called.
    public void showCall(Command command, Request request) {
        if (!clients.isEmpty() && Charges.shows()) {
            show(command, request, "lua");
        }
    }

    /// Appends bytes in Redis's quoted form.
    private static void append(Bytes word, StringBuilder line) {
        for (var i = 0; i < word.length() && line.length() < LONGEST_LINE; i++) {
            var letter = word.at(i);
            switch (letter) {
                case '\\', '"' -> line.append('\\').append((char) letter);
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                case 7 -> line.append("\\a");
                case '\b' -> line.append("\\b");
                default -> {
                    if (letter >= ' ' && letter <= '~') {
                        line.append((char) letter);
                    } else {
                        HexFormat.of().toHexDigits(line.append("\\x"), letter);
                    }
                }
            }
        }
    }
}
