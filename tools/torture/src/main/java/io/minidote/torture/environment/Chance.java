package io.minidote.torture.environment;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Random numbers from a seed: equal seeds and equal calls give equal results.
public final class Chance {

    private final SplittableRandom random;

    public Chance(long seed) {
        this(new SplittableRandom(seed));
    }

    private Chance(SplittableRandom random) {
        this.random = random;
    }

    /// An independent generator. Later calls of this one do not change its results.
    public Chance split() {
        return new Chance(random.split());
    }

    /// At least 0, below `bound`.
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /// True with a probability of `often` per cent.
    public boolean percent(int often) {
        return random.nextInt(100) < often;
    }

    public Duration between(Duration least, Duration most) {
        return Duration.ofMillis(random.nextLong(least.toMillis(), most.toMillis() + 1));
    }

    public <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    public <T> List<T> shuffled(List<T> values) {
        var rest = new ArrayList<>(values);
        var shuffled = new ArrayList<T>();
        while (!rest.isEmpty()) {
            shuffled.add(rest.remove(random.nextInt(rest.size())));
        }
        return shuffled;
    }

    /// A random subset in the same order, never empty. Subsets of one element are more frequent
    /// than those of any other size.
    public <T> List<T> some(List<T> values) {
        var many = percent(50) ? 1 : 1 + below(values.size());
        var chosen = shuffled(values).subList(0, many);
        return values.stream().filter(chosen::contains).toList();
    }
}
