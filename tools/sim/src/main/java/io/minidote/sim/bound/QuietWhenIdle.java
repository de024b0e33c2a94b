package io.minidote.sim.bound;

import io.minidote.codec.PeerCodec;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.Map;
import java.util.TreeMap;

/// While no member issues an update, an edge costs at most [#BYTES] a second in both directions
/// together. A second is one interval of greetings here.
///
/// All messages between an edge and a node outside its site count, also those without a connection.
public final class QuietWhenIdle extends Checker {

    private static final int BYTES = 10;

    /// The bytes and the latest message of each edge in the present span.
    private final Map<String, Long> bytes = new TreeMap<>();

    private final Map<String, Object> latest = new TreeMap<>();
    private boolean isIdle;

    public QuietWhenIdle() {
        super("quiet when idle");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.IdleBegan() -> isIdle = true;
            case Event.SentBeyondSite(var edge, var envelope) when isIdle -> {
                bytes.merge(edge, (long) PeerCodec.write(envelope).length(), Long::sum);
                latest.put(edge, envelope);
            }
            case Event.IdleEnded(var greetings) -> {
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
