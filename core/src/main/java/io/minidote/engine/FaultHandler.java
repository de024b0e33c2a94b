package io.minidote.engine;

import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import java.time.Instant;
import java.util.stream.Stream;

/// The defences against faulty members: [HeldOrigins], [FalseHistories], [ChainReports],
/// [Accusations] and [Expulsions].
final class FaultHandler {

    final HeldOrigins heldOrigins;
    final Accusations accusations;
    final FalseHistories histories;
    final ChainReports chains;
    final Expulsions expulsions;

    private final ReplicaContext context;
    private Instant nextRound = Instant.EPOCH;

    FaultHandler(ReplicaContext context, Writer writer) {
        this.context = context;
        heldOrigins = new HeldOrigins(context);
        accusations = new Accusations(context);
        histories = new FalseHistories(context, accusations);
        chains = new ChainReports(context);
        expulsions = new Expulsions(context, writer);
        context.broadcast.admitOnly(
                tagged -> heldOrigins.admits(tagged) && accusations.admits(tagged));
    }

    void handle(Input.OfFaults input) {
        switch (input) {
            case Input.Expel request -> context.reply(request.id(), expulsions.expel(request));
            case Input.Ban(var bans) -> expulsions.configure(bans);
            case Input.Expelled(var isExpelled) -> context.life.expelled(isExpelled);
            case Input.Hold(var held) -> heldOrigins.hold(held);
            case Input.Poison(var key) -> heldOrigins.poison(key);
        }
    }

    void tick() {
        if (!context.time.steady().isBefore(nextRound)) {
            nextRound = context.time.steady().plus(context.settings.limits().helloEvery());
            chains.send();
            accusations.tick();
            histories.tick(chains::differs);
        }
    }

    Faults status() {
        var held = Stream.concat(heldOrigins.all().stream(), histories.held().stream());
        var forks =
                Stream.concat(
                        histories.forks().stream(),
                        chains.forks().stream()
                                .filter(it -> !context.conflicts.contains(it.peer())));
        return new Faults(
                held.toList(), forks.toList(), accusations.disputes(), expulsions.refused());
    }
}
