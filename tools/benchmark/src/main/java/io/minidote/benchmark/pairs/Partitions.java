package io.minidote.benchmark.pairs;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Partitions in which two sites write one key, and the growth of their work with the number of
/// steps.
///
/// The work of a pair is that of the merge at both sites, until all is stable. If the steps take
/// turns, the writes count, too.
public final class Partitions {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /// Nanoseconds of this thread.
    public static final LongSupplier TIME = THREADS::getCurrentThreadCpuTime;

    /// The bytes that this thread has allocated. The load of the machine does not change them.
    public static final LongSupplier ALLOCATION = THREADS::getCurrentThreadAllocatedBytes;

    /// The number of steps by which two steps are compared.
    private static final int SAMPLE = 4;

    private static final Bytes BUCKET = Bytes.of(0);
    private static final Bytes KEY = Bytes.of(Site.KEY);

    private record Writes(String step, ReplicaId site, int count) {}

    private record Written(View view, List<Tagged<Transaction>> log) {}

    /// Ends a trial that has used up its work.
    private static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final TypeSteps type;
    private final LongSupplier meter;
    private final View start;
    private final Map<Writes, Written> written = new HashMap<>();

    /// The reading of the meter at which the running trial ends.
    private long end;

    private int ticks;

    public Partitions(TypeSteps type, LongSupplier meter) {
        this.type = type;
        this.meter = meter;
        start = Site.start(type);
    }

    /// All pairs of steps. Of steps with equal effects on the key only the first is used.
    public List<Pair> pairs() {
        var distinct = new LinkedHashMap<List<?>, String>();
        for (var step : type.steps()) {
            var effects =
                    sample(step).log.stream()
                            .flatMap(each -> each.payload().effects().stream())
                            .filter(each ->
                                    each.key().bucket().equals(BUCKET)
                                            && each.key().key().equals(KEY));
            distinct.putIfAbsent(effects.map(each -> each.effect()).toList(), step);
        }
        var steps = List.copyOf(distinct.values());
        var pairs = new ArrayList<Pair>();
        for (var i = 0; i < steps.size(); i++) {
            for (var j = 0; j < steps.size(); j++) {
                pairs.add(new Pair(steps.get(i), steps.get(j), false));
                if (i <= j) {
                    pairs.add(new Pair(steps.get(i), steps.get(j), true));
                }
            }
        }
        return pairs;
    }

    Site sample(String step) {
        var site = new Site(Site.A, start);
        for (var i = 1; i <= SAMPLE; i++) {
            site.run(step, i);
        }
        return site;
    }

    /// The work with `many` steps at each site, divided by that with `few`. A trial ends early when
    /// the result has passed `most`.
    public double growth(Pair pair, int few, int many, double most) {
        var little = Math.max(1, work(pair, few, Long.MAX_VALUE / 2));
        return (double) work(pair, many, (long) (most * little)) / little;
    }

    private long work(Pair pair, int steps, long most) {
        if (pair.isInTurns()) {
            return measured(
                    most,
                    () -> {
                        var a = inTurns(Site.A, pair.first(), pair.second(), steps);
                        merge(a, inTurns(Site.B, pair.second(), pair.first(), steps).log);
                    });
        }
        var a = written.computeIfAbsent(new Writes(pair.first(), Site.A, steps), this::write);
        var b = written.computeIfAbsent(new Writes(pair.second(), Site.B, steps), this::write);
        return measured(
                most,
                () -> {
                    merge(new Site(Site.A, a.view), b.log);
                    merge(new Site(Site.B, b.view), a.log);
                });
    }

    private long measured(long most, Runnable trial) {
        var before = meter.getAsLong();
        end = before + most;
        try {
            trial.run();
        } catch (Exceeded _) {
            // The work so far is too much already.
        }
        return meter.getAsLong() - before;
    }

    private Written write(Writes writes) {
        var site = new Site(writes.site, start);
        for (var i = 1; i <= writes.count; i++) {
            site.run(writes.step, i);
        }
        return new Written(site.view(), site.log);
    }

    private Site inTurns(ReplicaId id, String first, String second, int steps) {
        var site = new Site(id, start);
        for (var i = 0; i < steps; i++) {
            site.run(i % 2 == 0 ? first : second, i / 2 + 1);
            tick();
        }
        return site;
    }

    private void merge(Site site, List<Tagged<Transaction>> others) {
        for (var tagged : others) {
            site.receive(tagged);
            tick();
        }
        site.stabilize(this::tick);
    }

    private void tick() {
        if (++ticks % 64 == 0 && meter.getAsLong() > end) {
            throw new Exceeded();
        }
    }
}
