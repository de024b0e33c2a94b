package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.PeerCodec;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// While no member issues an update, an edge costs at most [#BYTES] a second in both directions
/// together. A second is one interval of greetings here.
///
/// All messages between an edge and a node outside its site count, also those without a connection.
/// A span in which a replica starts or appends a transaction is not judged. Neither is one within
/// [#CORRECTION_MICROS] of a jump in a replica's time, which the edges must learn.
final class QuietWhenIdle extends Checker {

    private static final int BYTES = 10;

    /// Three seconds, and some greetings until the last one is confirmed.
    private static final long CORRECTION_MICROS = 3_400_000;

    /// A little less than the least difference that a replica takes for a correction.
    private static final long JUMP_MILLIS = 900;

    /// The bytes and the latest message of each edge in the present span.
    private final Map<String, Long> bytes = new TreeMap<>();

    private final Map<String, Object> latest = new TreeMap<>();
    private boolean isIdle;

    /// How far each replica's reported time was ahead of the virtual time, in milliseconds.
    private final Map<ReplicaId, Long> ahead = new TreeMap<>();

    /// The replicas whose latest message had no agreed time.
    private final Set<ReplicaId> undecided = new TreeSet<>();

    private long now;
    private long correctedUntil;

    QuietWhenIdle() {
        super("quiet when idle");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Settling() -> isIdle = true;
            case Event.Appended _, Event.Started _, Event.Adopted _ -> isIdle = false;
            case Event.Stepped stepped -> now = stepped.micros();
            case Event.Sent(var at, var envelope) ->
                    WrongClocksLeaveNoTrace.timeIn(envelope.message())
                            .ifPresent(time -> told(at, time));
            case Event.IdleBegan() -> {
                bytes.clear();
                isIdle &= now >= correctedUntil;
            }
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

    private void told(ReplicaId at, PeerMessage.TimeOfDay time) {
        var millis = time.agreed().orElse(time.clock()).toEpochMilli() - now / 1_000;
        var before = ahead.put(at, millis);
        // Until a replica agrees, its messages show its clock, which may differ from its time.
        var hasAgreed = time.agreed().isPresent() && undecided.remove(at);
        if (time.agreed().isEmpty()) {
            undecided.add(at);
        }
        if (hasAgreed || before != null && Math.abs(millis - before) > JUMP_MILLIS) {
            correctedUntil = now + CORRECTION_MICROS;
            isIdle = false;
        }
    }
}
