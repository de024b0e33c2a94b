package io.minidote.engine;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Release;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import java.time.Instant;

/// The defences against faulty members: [HeldOrigins], [ChainReports], [Accusations] and
/// [Expulsions].
final class FaultHandler {

    /// The format level of their messages, and of hash chains in saved states.
    static final int LEVEL = 2;

    final ChainReports chains;
    final Expulsions expulsions;

    private final ReplicaContext context;
    private Instant nextRound = Instant.EPOCH;

    FaultHandler(ReplicaContext context, Writer writer) {
        this.context = context;
        chains = new ChainReports(context);
        expulsions = new Expulsions(context, writer);
        context.broadcast.admitOnly(
                tagged -> context.heldOrigins.admits(tagged) && context.accusations.admits(tagged));
    }

    /// Whether `member` is a peer, and both sides have the [#LEVEL].
    static boolean reads(ReplicaContext context, ReplicaId member) {
        var release = context.settings.release();
        return !member.name().equals(context.self.name())
                && release.level() >= LEVEL
                && (release == Release.ASSUMED
                        || context.state.upgrade().acceptedBy(member) >= LEVEL);
    }

    void handle(Input.OfFaults input) {
        switch (input) {
            case Input.Expel request -> context.reply(request.id(), expulsions.expel(request));
            case Input.Ban(var bans) -> expulsions.configure(bans);
            case Input.Expelled(var isExpelled) -> context.isExpelled = isExpelled;
            case Input.Hold(var held) -> context.heldOrigins.hold(held);
            case Input.Poison(var key) -> context.heldOrigins.poison(key);
        }
    }

    void tick() {
        if (!context.steadyTime.isBefore(nextRound)) {
            nextRound = context.steadyTime.plus(context.settings.limits().helloEvery());
            chains.send();
            context.accusations.tick();
        }
    }

    Faults status() {
        return new Faults(
                context.heldOrigins.all(),
                chains.forks(),
                context.accusations.disputes(),
                expulsions.refused());
    }
}
