package io.minidote.sim.link;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.comparison.ComparisonSettings;
import io.minidote.comparison.HashJob;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.Agenda;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The messages and jobs of comparisons that are on their way to one replica.
///
/// They are lost, repeated and delayed by a chance of their own, and arrive with steps that happen
/// anyway. So comparisons that find nothing don't change the run of a seed.
public final class ComparisonTraffic {
    public static final ComparisonSettings SETTINGS =
            new ComparisonSettings(Duration.ofMillis(200), 32 << 10, 1 << 20, 0);

    private final Agenda agenda;
    private final Chance chance;

    /// By the time of their arrival.
    private final TreeMap<Long, List<Input>> coming = new TreeMap<>();

    public ComparisonTraffic(Agenda agenda, Chance chance) {
        this.agenda = agenda;
        this.chance = chance;
    }

    public static boolean includes(Action action) {
        return action instanceof Action.Hash
                || action instanceof Action.Send(_, var envelope)
                        && envelope.message() instanceof PeerMessage.Compare;
    }

    public void carry(Envelope envelope) {
        var received =
                new Input.Received(
                        ((Decoded.Value<Envelope>) PeerCodec.read(PeerCodec.write(envelope)))
                                .value());
        if (!chance.percent(2)) {
            add(chance.between(0, 3_000), received);
        }
        if (chance.percent(5)) {
            add(chance.between(0, 500_000), received);
        }
    }

    public void run(HashJob job) {
        add(chance.between(0, chance.percent(2) ? 300_000 : 1_000), new Input.Hashed(job.run()));
    }

    private void add(long delayMicros, Input input) {
        coming.computeIfAbsent(agenda.micros() + delayMicros, _ -> new ArrayList<>()).add(input);
    }

    /// Moves the inputs that have arrived to those of a step.
    public void deliver(List<Input> inputs) {
        var arrived = coming.headMap(agenda.micros(), true);
        arrived.values().forEach(inputs::addAll);
        arrived.clear();
    }
}
