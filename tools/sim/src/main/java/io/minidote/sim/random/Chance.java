package io.minidote.sim.random;

import java.util.List;
import java.util.SplittableRandom;

/// The only source of randomness in a run, from one seed.
public final class Chance {

    private final SplittableRandom random;

    public Chance(long seed) {
        this(new SplittableRandom(seed));
    }

    private Chance(SplittableRandom random) {
        this.random = random;
    }

    /// Another source. Numbers drawn from it don't affect this one.
    public Chance split() {
        return new Chance(random.split());
    }

    public long seed() {
        return random.nextLong();
    }

    /// A number from 0 to `bound`, exclusive.
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /// A number from `least` to `most`, inclusive.
    public long between(long least, long most) {
        return random.nextLong(least, most + 1);
    }

    /// True with this probability, in percent.
    public boolean percent(double percent) {
        return random.nextDouble() * 100 < percent;
    }

    public <T> T pick(List<T> list) {
        return list.get(below(list.size()));
    }
}
