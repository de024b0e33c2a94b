package io.minidote.server.clients;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.time.Times;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Requests that wait until other members have an update, too (`WAIT`). Only hubs count: an edge
/// may be away for weeks, and a client of an edge asks whether its update has left the site.
///
/// The requests for each number of members form a queue, ordered by this replica's entry in their
/// clocks. A report is compared only with the front of each queue.
public final class Acknowledgements {
    /// @param own this replica's entry in the clock
    /// @param number ascending in the order of arrival
    private record Waiter(Input.Acknowledge request, long own, long number) {}

    private record Report(String hub, VectorClock clock) {}

    private static final Comparator<Waiter> BY_CLOCK =
            Comparator.comparingLong(Waiter::own).thenComparingLong(Waiter::number);
    private static final Comparator<Waiter> BY_DEADLINE =
            Comparator.comparing((Waiter waiter) -> waiter.request().deadline())
                    .thenComparingLong(Waiter::number);

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Times time;
    private final Contents data;
    private final Transfers exchange;
    private final ReplicaOutput output;

    /// By the number of members; no queue is empty.
    private final NavigableMap<Integer, NavigableSet<Waiter>> queues = new TreeMap<>();

    private final NavigableSet<Waiter> byDeadline = new TreeSet<>(BY_DEADLINE);
    private VectorClock awaited = VectorClock.EMPTY;
    private long next;

    public Acknowledgements(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Times time,
            Contents data,
            Transfers exchange,
            ReplicaOutput output) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
    }

    public int waiting() {
        return byDeadline.size();
    }

    /// A clock that covers all waiting requests; empty if none waits.
    public VectorClock awaited() {
        return awaited;
    }

    public void add(Input.Acknowledge request) {
        var most = settings.waitingRequests();
        var have = have(reports(), request);
        if (!life.may(Work.SERVE)) {
            output.reply(request.id(), life.loading());
        } else if (have >= request.members() || isLate(request)) {
            answer(request, have);
        } else if (waiting() >= most) {
            output.reply(
                    request.id(),
                    new Response.Busy(
                            "limit.waiting-requests",
                            most + " requests already wait for other members"));
        } else {
            var waiter = new Waiter(request, request.clock().get(self), next++);
            queues.computeIfAbsent(request.members(), _ -> new TreeSet<>(BY_CLOCK)).add(waiter);
            byDeadline.add(waiter);
            awaited = awaited.join(request.clock());
        }
    }

    /// Answers the requests that are fulfilled or late, after a report or a tick.
    public void answerReady() {
        if (byDeadline.isEmpty()) {
            return;
        }
        var reports = reports();
        var fulfilled = new ArrayList<Waiter>();
        queues.headMap(reports.size(), true)
                .forEach((members, queue) -> {
                    var reached = reports.get(reports.size() - members).clock().get(self);
                    queue.stream()
                            .takeWhile(waiter -> waiter.own() <= reached)
                            .filter(waiter -> have(reports, waiter.request()) >= members)
                            .forEach(fulfilled::add);
                });
        fulfilled.forEach(waiter -> end(waiter, reports));
        while (!byDeadline.isEmpty() && isLate(byDeadline.getFirst().request())) {
            end(byDeadline.getFirst(), reports);
        }
    }

    private boolean isLate(Input.Acknowledge request) {
        return !request.deadline().isAfter(time.now());
    }

    private void end(Waiter waiter, List<Report> reports) {
        queues.computeIfPresent(
                waiter.request().members(),
                (_, queue) -> {
                    queue.remove(waiter);
                    return queue.isEmpty() ? null : queue;
                });
        byDeadline.remove(waiter);
        if (byDeadline.isEmpty()) {
            awaited = VectorClock.EMPTY;
        }
        answer(waiter.request(), have(reports, waiter.request()));
    }

    private void answer(Input.Acknowledge request, int have) {
        output.replyNow(request.id(), new Response.Acknowledged(have));
    }

    /// The reported clocks of the other hubs, ascending by this replica's entry.
    private List<Report> reports() {
        var membership = data.published().membership();
        return exchange.peers().stream()
                .filter(peer ->
                        membership.contains(peer.replica()) && !membership.isEdge(peer.replica()))
                .map(peer -> new Report(peer.replica().name(), membership.completed(peer.clock())))
                .sorted(Comparator.comparingLong(report -> report.clock().get(self)))
                .toList();
    }

    private static int have(List<Report> reports, Input.Acknowledge request) {
        return (int)
                reports.stream()
                        .filter(it ->
                                request.among().isEmpty() || request.among().contains(it.hub()))
                        .filter(it -> it.clock().covers(request.clock()))
                        .count();
    }
}
