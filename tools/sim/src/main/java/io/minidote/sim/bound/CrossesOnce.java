package io.minidote.sim.bound;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.codec.PeerCodec;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.HashSet;
import java.util.Set;

/// On calm links, each update crosses once to each other site, and reports between sites are short.
///
/// Looked at: all messages between sites in runs without faults, once the nodes have joined.
public final class CrossesOnce extends Checker {
    private static final long JOINED_MICROS = 1_500_000;

    /// The bytes that may cross again, in percent. A change of an entry repeats those on their way.
    private static final int PERCENT = 3;

    /// Maximum average size of a report among five members.
    private static final int REPORT_BYTES = 70;

    private record Copy(String site, Dot first) {}

    private final Set<Copy> crossed = new HashSet<>(); // never iterated
    private boolean isOn;
    private long needed;
    private long repeated;
    private long reports;
    private long reportBytes;

    public CrossesOnce() {
        super("crosses once");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Stepped stepped -> isOn = stepped.micros() >= JOINED_MICROS;
            case Event.Crossed(var from, var to, var envelope) when isOn ->
                    count(from, to, envelope);
            case Event.Ended _ when needed > 0 -> {
                check(
                        repeated <= needed * PERCENT / 100,
                        "%d bytes of updates had to cross between sites, and %d more did",
                        needed,
                        repeated);
                check(
                        reportBytes <= reports * REPORT_BYTES,
                        "%d reports between sites have taken %d bytes",
                        reports,
                        reportBytes);
            }
            default -> {}
        }
    }

    private void count(String from, String to, Envelope envelope) {
        var message = envelope.message();
        for (var frame : NothingSentTwice.frames(message)) {
            crossed.add(new Copy(from, frame.first()));
            if (crossed.add(new Copy(to, frame.first()))) {
                needed += frame.bytes().length();
            } else {
                repeated += frame.bytes().length();
            }
        }
        if (message instanceof PeerMessage.Report || message instanceof PeerMessage.Delivered) {
            reports++;
            reportBytes += PeerCodec.write(envelope).length();
        }
    }
}
