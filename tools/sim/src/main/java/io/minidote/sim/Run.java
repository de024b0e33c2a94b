package io.minidote.sim;

import io.minidote.membership.Release;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.List;

/// The shared state of the parts of one run.
final class Run {

    final Agenda agenda = new Agenda();
    final Trace trace = new Trace(agenda);
    final Tally tally = new Tally();
    final Groups groups = new Groups(this);
    private final List<Checker> checkers;
    private long requests;
    private boolean hasFaultyMember;

    /// Whether the nodes begin with the earlier release, and are upgraded one by one.
    final boolean isMixed;

    /// The releases that they begin with.
    List<Release> earlierReleases = List.of(Release.EARLIER, Release.LEVEL_ONE, Release.LEVEL_TWO);

    /// Whether the nodes pause between two pushes to their peers, as busy ones do.
    final boolean isPaced;

    /// Whether the nodes are full caches.
    final boolean isCache;

    /// Whether the links are slow, and that is the only fault.
    boolean isOnlySlow;

    boolean hasSlowLinks;

    Run(List<Checker> checkers, boolean isMixed) {
        this(checkers, isMixed, false, false);
    }

    Run(List<Checker> checkers, boolean isMixed, boolean isPaced, boolean isCache) {
        this.isCache = isCache;
        this.isPaced = isPaced;
        this.isMixed = isMixed;
        this.checkers = checkers;
    }

    void tell(Event event) {
        hasFaultyMember |= event instanceof Event.TurnedFaulty;
        for (var checker : checkers) {
            if (!hasFaultyMember || checker.judgesFaultyMembers()) {
                checker.on(event);
            }
        }
    }

    boolean hasFaultyMember() {
        return hasFaultyMember;
    }

    long nextRequest() {
        return ++requests;
    }

    void addChecks() {
        checkers.stream()
                .filter(checker -> hasFaultyMember || !checker.judgesFaultyMembers())
                .forEach(tally::add);
    }
}
