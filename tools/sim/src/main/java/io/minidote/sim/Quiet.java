package io.minidote.sim;

import io.minidote.clock.VectorClock;
import io.minidote.sim.checker.Event;
import io.minidote.sim.time.Pace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Waits for a cluster without faults to become quiet: all nodes are members, have the same
/// updates, and have answered all requests. The checkers are told how each wait ends.
final class Quiet {

    /// Maximum virtual time of a wait in which no node starts.
    private static final long PATIENCE_MICROS = 60_000_000;

    /// Maximum number of these periods. A crash that was set for the next write can come late, at
    /// the end of a state transfer. The transfer then needs its whole time again.
    private static final int ROUNDS = 3;

    /// The time for which a quiet cluster must stay so. Work that began before the faults stopped,
    /// such as the restoring of a disk, may end that state again.
    static final long LAST_REPORTS_MICROS = 500_000;

    private final Run run;
    private final Pace pace;
    private final Nodes nodes;
    private final List<Map.Entry<String, BooleanSupplier>> work;

    /// @param work the unfinished work of operators in words, each with the test of its end
    Quiet(Run run, Pace pace, Nodes nodes, List<Map.Entry<String, BooleanSupplier>> work) {
        this.run = run;
        this.pace = pace;
        this.nodes = nodes;
        this.work = work;
    }

    /// @param after the preceding phase, in words
    /// @return whether the cluster is quiet
    boolean await(String after) {
        return await(after, () -> obstacle(true));
    }

    /// The same while some nodes reach each other only through others. A forgotten node may need a
    /// link to each member for its return. Until then, only neighbours that take each other for
    /// members must have the same updates.
    ///
    /// @return whether the whole cluster is quiet
    boolean awaitInChain(Network network) {
        return await(
                        "the faults, in a chain",
                        () -> needsAllLinks() ? betweenNeighbours(network) : obstacle(false))
                && !needsAllLinks();
    }

    /// The founding of a cluster needs all links, too.
    private boolean needsAllLinks() {
        return nodes.hubs().stream().noneMatch(SimulatedNode::hasServed)
                || nodes.stream()
                        .anyMatch(node ->
                                !node.hasNothingAside()
                                        || nodes.stream()
                                                .map(SimulatedNode::published)
                                                .anyMatch(view ->
                                                        view.membership()
                                                                .isForgotten(node.self())));
    }

    private @Nullable Supplier<String> betweenNeighbours(Network network) {
        for (var one : nodes.hubs()) {
            for (var other : nodes.hubs()) {
                var members = one.published().membership().remaining();
                if (one != other
                        && network.works(one.name(), other.name())
                        && members.containsAll(List.of(one.self(), other.self()))
                        && members.equals(other.published().membership().remaining())
                        && !one.published().clock().equals(other.published().clock())) {
                    return difference(one, other);
                }
            }
        }
        return null;
    }

    private static Supplier<String> difference(SimulatedNode one, SimulatedNode other) {
        var first = one.published().clock();
        var second = other.published().clock();
        return () ->
                "%s lacks %s of %s, which lacks %s"
                        .formatted(
                                one.self(),
                                first.lacking(second),
                                other.self(),
                                second.lacking(first));
    }

    private boolean await(String after, Supplier<@Nullable Supplier<String>> obstacle) {
        BooleanSupplier isQuiet = () -> obstacle.get() == null;
        for (var round = 0; round < ROUNDS; round++) {
            var starts = starts();
            if (staysSo(isQuiet) || starts.equals(starts())) {
                break;
            }
        }
        var left = Optional.ofNullable(obstacle.get()).map(it -> it.get() + memberships());
        run.tell(new Event.AwaitedQuiet(after, left));
        return left.isEmpty();
    }

    private boolean staysSo(BooleanSupplier isQuiet) {
        var until = run.agenda.micros() + PATIENCE_MICROS;
        while (pace.runUntil(isQuiet, until - run.agenda.micros())) {
            var before = List.of(starts(), clocks());
            pace.runFor(LAST_REPORTS_MICROS);
            // Many nodes are rarely idle at a given moment, although they only exchange reports.
            BooleanSupplier hasChanged = () -> !before.equals(List.of(starts(), clocks()));
            pace.runUntil(
                    () -> isQuiet.getAsBoolean() || hasChanged.getAsBoolean(), PATIENCE_MICROS);
            if (isQuiet.getAsBoolean()) {
                return true;
            }
            if (run.agenda.micros() >= until) {
                break;
            }
        }
        return false;
    }

    private String memberships() {
        return nodes.stream()
                .map(node -> "%n  %s has %s".formatted(node.self(), node.published().membership()))
                .collect(Collectors.joining());
    }

    private List<Long> starts() {
        return nodes.stream().map(SimulatedNode::starts).toList();
    }

    private List<VectorClock> clocks() {
        return nodes.stream().map(node -> node.published().clock()).toList();
    }

    /// The first reason why the cluster is not quiet. It becomes text only when it is read.
    private @Nullable Supplier<String> obstacle(boolean endsRemovals) {
        var first = nodes.iterator().next();
        var clock = first.published().clock();
        for (var node : nodes) {
            var view = node.published();
            var membership = view.membership();
            if (!membership.remains(node.self())) {
                return () -> node.self() + " is no member";
            }
            if (!view.clock().equals(clock)) {
                return difference(node, first);
            }
            if (endsRemovals && !membership.leaving().isEmpty()) {
                return () ->
                        "%s still removes %s".formatted(node.self(), membership.leaving().keySet());
            }
        }
        for (var each : work) {
            if (!each.getValue().getAsBoolean()) {
                return each::getKey;
            }
        }
        for (var node : nodes) {
            if (!node.isIdle()) {
                return () -> node.self() + " has a request, an archive or a sync to finish";
            }
        }
        return null;
    }
}
