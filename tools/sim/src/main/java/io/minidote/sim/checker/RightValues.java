package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Response;
import io.minidote.sim.model.Mismatch;
import io.minidote.sim.model.Model;
import io.minidote.sim.time.DriftingClock;
import java.util.List;

/// Every object shows the meaning of the operations that clients have asked for, with its time to
/// live.
///
/// Looked at: the changed keys of every published view, and all keys whenever a replica was
/// inspected, when the cluster has healed, and in the end. The rules are those of the [Model].
final class RightValues extends Checker {

    private final Model model = new Model();

    RightValues() {
        super("right values");
    }

    @Override
    public boolean judgesForks() {
        return true;
    }

    @Override
    public void on(Event event) {
        try {
            judge(event);
        } catch (Mismatch mismatch) {
            check(false, "%s", String.valueOf(mismatch.getMessage()));
        }
    }

    private void judge(Event event) {
        switch (event) {
            case Event.Ran(var client, var request, var execution) ->
                    model.ran(client, request, execution);
            case Event.Appended(var at, var tagged) -> model.logged(at, tagged);
            case Event.Holds(var at, var ends) -> model.holds(at, ends);
            case Event.Answered(var at, var request, Response.Updated(var clock, _), _) ->
                    model.acknowledged(at, request.number(), clock);
            case Event.Published(var at, var view) -> count(model.compareChanged(at, view));
            case Event.Answered(var at, _, Response.Inspected _, var view) ->
                    count(model.compareAll(at, view));
            case Event.Healed(var outcomes) -> compare(outcomes);
            case Event.Ended(var outcomes) -> compare(outcomes);
            case Event.ForkEnded ended -> compare(ended.outcomes());
            case Event.Started started -> model.started(started.at());
            case Event.PutAside(_, var of, var from, var to) -> model.listed(of, from, to);
            case Event.MayEvict(var buckets) -> model.removals().mayEvict(buckets);
            case Event.ClockChanged() -> model.removals().clockJumped();
            case Event.OnlyWrongClock(var node) -> model.removals().onlyWrongClock(node);
            case Event.ClockHoursWrong _ -> model.removals().onlyWrongClock("");
            case Event.Stepped stepped -> {
                model.stepped(stepped.at());
                model.removals()
                        .rightTime(
                                DriftingClock.BEGINNING.toEpochMilli() + stepped.micros() / 1_000);
            }
            case Event.ReportStored(var at, var time) -> model.removals().told(at, time);
            case Event.Sent(var at, var envelope) -> {
                if (envelope.message() instanceof PeerMessage.Delivered report) {
                    model.removals().told(at, report.time());
                } else if (envelope.message() instanceof PeerMessage.Report report) {
                    model.removals().told(at, report.time());
                } else if (envelope.message() instanceof PeerMessage.Contacts contacts) {
                    model.removals().toldInContacts(at, contacts.time().max(contacts.reached()));
                }
            }
            default -> {}
        }
    }

    private void compare(List<Event.Outcome> outcomes) {
        outcomes.forEach(outcome -> count(model.compareAll(outcome.at(), outcome.view())));
    }
}
