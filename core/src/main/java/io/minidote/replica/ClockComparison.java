package io.minidote.replica;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The differences between the clocks of the members.
///
/// @param ahead how far each clock is ahead of the cluster's time; less than zero where it is
///   behind
/// @param maxDrift `clock.max-drift`: a clock that is off by more is wrong
public record ClockComparison(SortedMap<ReplicaId, Duration> ahead, Duration maxDrift) {

    public static final ClockComparison NONE =
            new ClockComparison(Collections.emptySortedMap(), Duration.ZERO);

    public ClockComparison {
        ahead = Collections.unmodifiableSortedMap(new TreeMap<>(ahead));
    }

    /// The members whose clocks are further from the cluster's time than they may be.
    public List<ReplicaId> far() {
        return wrong().map(Map.Entry::getKey).toList();
    }

    private Stream<Map.Entry<ReplicaId, Duration>> wrong() {
        return ahead.entrySet().stream()
                .filter(each -> each.getValue().abs().compareTo(maxDrift) > 0);
    }

    /// Whether most clocks agree, so that the others are wrong.
    public boolean hasMajority() {
        return 2 * far().size() < ahead.size();
    }

    /// Whether this member's clock is wrong.
    public boolean isWrong(ReplicaId member) {
        return hasMajority() && far().contains(member);
    }

    /// What is wrong with this member's clock, if anything is.
    public Optional<String> troubleOf(ReplicaId member) {
        return isWrong(member) ? trouble() : Optional.empty();
    }

    /// What an operator has to know, unless all is well.
    public Optional<String> trouble() {
        if (far().isEmpty()) {
            return Optional.empty();
        }
        if (hasMajority()) {
            return Optional.of(wrongClocks());
        }
        var most = Collections.max(ahead.values()).minus(Collections.min(ahead.values()));
        if (most.compareTo(maxDrift) <= 0) {
            return Optional.of(wrongClocks() + ", compared with the time that was last agreed on");
        }
        return Optional.of(
                "the clocks of %s differ by %d s, and no majority shows which is right"
                        .formatted(
                                ahead.keySet().stream()
                                        .map(ReplicaId::toString)
                                        .collect(Collectors.joining(" and ")),
                                most.toSeconds()));
    }

    private String wrongClocks() {
        return wrong().map(each ->
                        "the clock of %s is %s".formatted(each.getKey(), words(each.getValue())))
                .collect(Collectors.joining("; "));
    }

    private static String words(Duration ahead) {
        return "%d s %s"
                .formatted(ahead.abs().toSeconds(), ahead.isNegative() ? "behind" : "ahead");
    }
}
