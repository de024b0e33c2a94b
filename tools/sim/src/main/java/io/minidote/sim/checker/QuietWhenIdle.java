package io.minidote.sim.checker;

import io.minidote.codec.PeerCodec;
import java.util.Map;
import java.util.TreeMap;

/// While no member issues an update, an edge costs at most [#BYTES] a second in both directions
/// together. A second is one interval of greetings here.
///
/// All messages between an edge and a node outside its site count, also those without a connection.
/// A span in which a replica starts or appends a transaction is not judged.
final class QuietWhenIdle extends Checker {

    private static final int BYTES = 10;

    /// The bytes and the latest message of each edge in the present span.
    private final Map<String, Long> bytes = new TreeMap<>();

    private final Map<String, Object> latest = new TreeMap<>();
    private boolean isIdle;

    QuietWhenIdle() {
        super("quiet when idle");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Settling() -> isIdle = true;
            case Event.Appended _, Event.Started _, Event.Adopted _ -> isIdle = false;
            case Event.IdleBegan() -> bytes.clear();
            case Event.SentBeyondSite(var edge, var envelope) when isIdle -> {
                bytes.merge(edge, (long) PeerCodec.write(envelope).length(), Long::sum);
                latest.put(edge, envelope);
            }
            case Event.IdleEnded(var greetings) when isIdle -> {
                isIdle = false;
                bytes.forEach((edge, sum) ->
                        check(
                                sum <= (long) BYTES * greetings,
                                "the idle edge %s has cost %d bytes in %d greetings, last by %s",
                                edge,
                                sum,
                                greetings,
                                latest.getOrDefault(edge, "")));
            }
            default -> {}
        }
    }
}
