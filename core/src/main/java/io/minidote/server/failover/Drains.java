package io.minidote.server.failover;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Availability;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The waits of a stopping or pausing replica until the reachable members have its view. If it
/// reaches none and has the only copy of an update, it waits for a member: one may be reading its
/// data.
///
/// Members that are reached only through others count, too.
final class Drains {
    private static final class Draining {
        final Instant deadline;
        final BooleanSupplier haveRun;
        final IntConsumer then;

        /// Whether clients can have seen the view. That stays so if the replica ends meanwhile.
        final boolean hadClients;

        /// The events that were delivered when the accepted requests had run.
        @Nullable VectorClock needed;

        Draining(Instant deadline, BooleanSupplier haveRun, IntConsumer then, boolean hadClients) {
            this.deadline = deadline;
            this.haveRun = haveRun;
            this.then = then;
            this.hadClients = hadClients;
        }
    }

    private final ReplicaId self;
    private final LifeState life;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final ReplicaOutput output;
    private final OwnHistory history;
    private final Availability availability;
    private final Relays relays;
    private final List<Draining> open = new ArrayList<>();

    Drains(
            ReplicaId self,
            LifeState life,
            Times time,
            Known knowledge,
            Contents data,
            ReplicaOutput output,
            OwnHistory history,
            Availability availability,
            Relays relays) {
        this.self = self;
        this.life = life;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
        this.history = history;
        this.availability = availability;
        this.relays = relays;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /// @param haveRun whether the accepted requests have run
    /// @param then gets the number of members that have confirmed
    void add(Instant deadline, BooleanSupplier haveRun, IntConsumer then) {
        var drain =
                new Draining(
                        deadline, haveRun, then, life.may(Work.TAKE_REQUESTS) || life.isPaused());
        open.add(drain);
        var _ = needed(drain);
    }

    private VectorClock needed(Draining drain) {
        if (drain.needed == null && drain.haveRun.getAsBoolean()) {
            drain.needed = data.delivered();
        }
        return drain.needed == null ? data.delivered() : drain.needed;
    }

    void step() {
        open.removeIf(this::answer);
    }

    /// @return whether the drain is over
    private boolean answer(Draining drain) {
        if (!drain.hadClients || availability.others().isEmpty()) {
            drain.then.accept(0);
            return true;
        }
        var needed = needed(drain);
        var reachable = relays.search();
        var obstacles = new ArrayList<String>();
        reachable
                .clocks()
                .forEach((member, clock) -> {
                    var has = data.membership().completed(clock);
                    var lacks = needed.total() - has.meet(needed).total();
                    if (lacks > 0) {
                        obstacles.add("%s lacks %d updates".formatted(member.name(), lacks));
                    }
                });
        var confirming = reachable.clocks().size() - obstacles.size();
        if (!reachable.isComplete()) {
            obstacles.add("further members may lack updates");
        } else if (reachable.clocks().isEmpty() && unconfirmed(needed) > 0) {
            obstacles.add(
                    "no member is reachable, and none has confirmed %d updates of this node; keep its disk, and start it again"
                            .formatted(unconfirmed(needed)));
        }
        if (drain.needed == null) {
            obstacles.add("requests on strong keys are unanswered");
        }
        if (!obstacles.isEmpty()) {
            if (drain.deadline.isAfter(time.now())) {
                return false;
            }
            output.emit(new Action.DrainExpired(String.join(", ", obstacles)));
        }
        drain.then.accept(confirming);
        return true;
    }

    /// The events of this replica that no member has reported, without the announcements of its
    /// starts.
    private long unconfirmed(VectorClock clock) {
        var confirmed =
                availability.others().stream()
                        .mapToLong(member -> knowledge.reported(member).get(self))
                        .reduce(knowledge.stable().get(self), Math::max);
        var needed = clock.get(self);
        var starts =
                history.runs().runs().stream()
                        .filter(run -> run.from() >= confirmed && run.from() < needed)
                        .count();
        return needed - confirmed - starts;
    }
}
