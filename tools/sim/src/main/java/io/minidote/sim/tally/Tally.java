package io.minidote.sim.tally;

import io.minidote.sim.checker.Checker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The numbers of faults and of checks.
public final class Tally {

    private final Map<Count, Long> counts = new EnumMap<>(Count.class);

    /// By promise, in the order of the promises' numbers.
    private final Map<String, Long> checks = new TreeMap<>(Tally::inOrder);

    /// By promise, the number of runs with a check, and of those among them without an excuse.
    private final Map<String, Long> judged = new TreeMap<>();

    private final Map<String, Long> judgedInFull = new TreeMap<>();
    private long runs;

    public Tally() {
        for (var count : Count.values()) {
            counts.put(count, 0L);
        }
    }

    public long of(Count count) {
        return counts.getOrDefault(count, 0L);
    }

    /// Number of checks by promise.
    public Map<String, Long> checks() {
        return new TreeMap<>(checks);
    }

    public void add(Count count) {
        add(count, 1);
    }

    public void add(Count count, long times) {
        counts.merge(count, times, Long::sum);
    }

    /// Adds the checks of one run.
    public void add(List<Checker> checkers) {
        runs++;
        for (var checker : checkers) {
            checks.merge(checker.promise(), checker.checks(), Long::sum);
            if (checker.checks() > 0) {
                judged.merge(checker.promise(), 1L, Long::sum);
                judgedInFull.merge(checker.promise(), checker.hasExcused() ? 0L : 1L, Long::sum);
            }
        }
    }

    public void add(Tally other) {
        runs += other.runs;
        other.judged.forEach((promise, times) -> judged.merge(promise, times, Long::sum));
        other.judgedInFull.forEach(
                (promise, times) -> judgedInFull.merge(promise, times, Long::sum));
        other.counts.forEach(this::add);
        other.checks.forEach((promise, times) -> checks.merge(promise, times, Long::sum));
    }

    /// The faults that never happened, and the checkers that never checked anything.
    public List<String> zeros() {
        var zeros = new ArrayList<String>();
        counts.forEach((count, times) -> {
            if (times == 0) {
                zeros.add(words(count));
            }
        });
        checks.forEach((promise, times) -> {
            if (times == 0) {
                zeros.add(promise);
            }
        });
        return zeros;
    }

    public void print(Appendable out) throws IOException {
        for (var count : counts.entrySet()) {
            out.append("%12d  %s%n".formatted(count.getValue(), words(count.getKey())));
        }
        for (var check : checks.entrySet()) {
            var promise = check.getKey();
            out.append(
                    "%12d  checks of %-34s judged in %3d %% of the runs, without an excuse in %3d %%%n"
                            .formatted(
                                    check.getValue(),
                                    promise,
                                    percent(judged, promise),
                                    percent(judgedInFull, promise)));
        }
    }

    /// Rounds down, so 100 means every run.
    private long percent(Map<String, Long> counted, String promise) {
        return 100 * counted.getOrDefault(promise, 0L) / runs;
    }

    private static String words(Count count) {
        return count.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    public static int inOrder(String one, String other) {
        var order = Integer.compare(number(one), number(other));
        return order != 0 ? order : one.compareTo(other);
    }

    private static int number(String promise) {
        var digits = promise.replaceFirst("^P(\\d+) .*", "$1");
        return digits.equals(promise) ? Integer.MAX_VALUE : Integer.parseInt(digits);
    }
}
