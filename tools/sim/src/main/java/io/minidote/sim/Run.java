package io.minidote.sim;

import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.sim.edge.EdgeLayout;
import io.minidote.sim.edge.ScopeLayout;
import io.minidote.sim.edge.WholeEvents;
import io.minidote.sim.model.Recording;
import io.minidote.sim.options.Feature;
import io.minidote.sim.tally.Tally;
import io.minidote.sim.time.Agenda;
import io.minidote.sim.time.Trace;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// The shared state of the parts of one run.
final class Run {

    final Setup setup;
    final Sites sites;
    final EdgeLayout roles;
    final Agenda agenda = new Agenda();
    final Trace trace = new Trace(agenda);
    final Tally tally = new Tally();
    final Groups groups = new Groups(this);
    private final List<Checker> checkers;
    private final WholeEvents wholeEvents = new WholeEvents();
    private long requests;
    private boolean hasFaultyMember;
    private boolean hasFork;

    /// Whether the faults have stopped.
    boolean isCalm;

    /// Gets a node whenever it has reissued a batch. Few faults at random times would meet that.
    Consumer<SimulatedNode> whileReissuing = _ -> {};

    Run(List<Checker> checkers, Setup setup) {
        this.checkers = checkers;
        this.setup = setup;
        var scopes =
                new ScopeLayout(setup.hasScopes() ? Feature.EDGES.chance(~setup.seed()) : null);
        roles = new EdgeLayout(has(Feature.EDGES), scopes, Feature.EDGES.chance(setup.seed()));
        sites = new Sites(this);
    }

    boolean has(Feature feature) {
        return setup.has(feature);
    }

    boolean is(Setup.Kind kind) {
        return setup.kind() == kind;
    }

    void tell(Event event) {
        if (roles.scopes.isEmpty() || hasFaultyMember) {
            tellCheckers(event);
        } else {
            wholeEvents.pass(event, this::tellCheckers);
        }
    }

    private void tellCheckers(Event event) {
        if (event instanceof Event.Lost(var replica, _)) {
            groups.lostDisk(replica);
        } else if (event instanceof Event.Measured measured) {
            groups.measured(measured.at(), measured.status().strong());
            sites.measured(measured.status());
        }
        hasFaultyMember |= event instanceof Event.TurnedFaulty || event instanceof Event.BeganToLie;
        hasFork |= event instanceof Event.Cloned;
        for (var checker : checkers) {
            if (hasFork
                    ? checker.judgesForks()
                    : !hasFaultyMember || checker.judgesFaultyMembers()) {
                checker.on(event);
            }
        }
    }

    /// The same request, whose operations the checkers get. An answer is about the first of a
    /// batch.
    Input.Request recorded(Event.Request request, Input.Request input) {
        return Recording.around(
                input,
                (item, execution) -> {
                    var number =
                            item == 0 ? OptionalLong.of(request.number()) : OptionalLong.empty();
                    tell(new Event.Ran(request.session(), number, execution));
                });
    }

    /// The same for a command that the leader of strong keys runs.
    Intent recorded(Intent command) {
        return Recording.around(
                command,
                (_, execution) ->
                        tell(new Event.Ran("a command", OptionalLong.empty(), execution)));
    }

    boolean hasFaultyMember() {
        return hasFaultyMember;
    }

    long nextRequest() {
        return ++requests;
    }

    void addChecks() {
        tally.add(
                checkers.stream()
                        .filter(checker -> hasFaultyMember || !checker.judgesFaultyMembers())
                        .toList());
    }
}
