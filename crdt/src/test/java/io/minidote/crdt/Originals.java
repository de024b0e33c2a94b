package io.minidote.crdt;

import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Original.Share;
import io.minidote.crdt.dots.Stamp;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Makes the [Original] of an effect that names no reissued events.
final class Originals {

    private Originals() {}

    static Original of(Predicate<Dot> saw, HybridTime time) {
        return of(saw, time, _ -> {});
    }

    static Original of(Predicate<Dot> saw, HybridTime time, Consumer<String> notes) {
        var past =
                new Original.Past() {
                    @Override
                    public boolean saw(Dot present) {
                        return saw.test(present);
                    }

                    @Override
                    public Share share(ReplicaId replica, long first, long last) {
                        return saw(new Dot(replica, last))
                                ? Share.ALL
                                : saw(new Dot(replica, first)) ? Share.SOME : Share.NONE;
                    }

                    @Override
                    public Dot current(Dot named) {
                        return named;
                    }

                    @Override
                    public boolean sawUnsent(ReplicaId origin) {
                        return false;
                    }

                    @Override
                    public boolean sawRetired() {
                        return false;
                    }
                };
        var dot = new Dot(new ReplicaId("successor", 1), 1);
        return new Original(
                past,
                dot,
                new Stamp(dot, dot, VectorClock.EMPTY, time),
                Capability.NEWEST_LEVEL,
                notes);
    }
}
