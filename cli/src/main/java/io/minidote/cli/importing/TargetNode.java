package io.minidote.cli.importing;

import io.minidote.local.Reply;
import io.minidote.local.RespConnection;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The requests of an import to its node. Each failure is an [ImportFailed].
public record TargetNode(RespConnection connection) {

    static final String INGEST = "MINIDOTE.INGEST";

    /// @param token the stored position; empty if no import is unfinished
    /// @param obstacle the reason why the import can't resume at this node, or empty
    record State(String token, long skipped, String obstacle) {
        Optional<Position> position() {
            return token.isEmpty() ? Optional.empty() : Optional.of(Position.parse(token));
        }
    }

    public Capacity capacity() {
        var limits = call("MINIDOTE.EXPORT", "LIMITS").many();
        var databases = call("CONFIG", "GET", "databases").texts().getLast();
        var transaction = limits.get(1).number();
        return new Capacity(
                (int) Math.min(limits.get(0).number(), transaction),
                transaction,
                Integer.parseInt(databases),
                info("memory").number("maxmemory", Long.MAX_VALUE));
    }

    /// Ends the unfinished import, and keeps its data.
    public void endImport() {
        call(INGEST, "END");
    }

    State state() {
        var state = call(INGEST, "STATE").many();
        return new State(state.get(0).text(), state.get(1).number(), state.get(2).text());
    }

    InfoFields info(String section) {
        return InfoFields.of(call("INFO", section).text());
    }

    Reply call(String... words) {
        send(List.of(words));
        var reply = receive();
        if (reply instanceof Reply.Failure(var error)) {
            throw new ImportFailed(
                    error.startsWith("ERR unknown command")
                            ? "--at names no Minidote node of this release"
                            : "the node answered: " + error);
        }
        return reply;
    }

    void send(List<String> words) {
        try {
            connection.send(words);
            connection.flush();
        } catch (IOException lost) {
            throw lost(lost);
        }
    }

    Reply receive() {
        try {
            return connection.receive();
        } catch (IOException lost) {
            throw lost(lost);
        }
    }

    private static ImportFailed lost(IOException lost) {
        return new ImportFailed(
                ImportFailed.Reason.UNREACHABLE,
                "the connection to the node is lost (%s); %s"
                        .formatted(lost.getMessage(), Loader.RESUME));
    }
}
