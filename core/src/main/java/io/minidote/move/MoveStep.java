package io.minidote.move;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.state.Move;
import io.minidote.state.MoveFact;
import io.minidote.state.MoveFact.Phase;
import java.util.List;

/// Adds a [MoveFact] if it may follow the last one.
///
/// An attempt begins with [Phase#FILLING] at the new database and [Phase#PREPARED] at the old one.
/// Each further step needs the one before it, so a later attempt stops all earlier ones.
public record MoveStep(long attempt, String id, Phase phase, List<String> words) implements Intent {

    public MoveStep {
        words = List.copyOf(words);
    }

    @Override
    public Outcome on(Writing writing) {
        var move = Move.of(writing.read(Move.KEY));
        var fact = new MoveFact(attempt, id, phase, writing.next(), words);
        if (!follows(move, fact.by().replica())) {
            return new Outcome.Refused(
                    "another minidote import has changed the move: %s of attempt %d can't follow %s of attempt %d"
                            .formatted(phase, attempt, move.phase(), move.attempt()));
        }
        if (phase == Phase.MOVED) {
            try {
                var _ = Move.shards(words);
            } catch (IllegalArgumentException wrong) {
                return new Outcome.Refused("the new shards are no map: " + wrong.getMessage());
            }
        }
        return add(writing, fact);
    }

    /// Makes the node that runs it refuse the writes of all its clients, or take them again.
    public static Intent readOnly(boolean isReadOnly) {
        return new MoveIntent(writing -> {
            var move = Move.of(writing.read(Move.KEY));
            var fact = move.readOnly(isReadOnly, writing.next());
            return move.isReadOnly(fact.id()) == isReadOnly
                    ? new Outcome.Done(fact)
                    : add(writing, fact);
        });
    }

    private static Outcome add(Writing writing, MoveFact fact) {
        var _ =
                ((TransactionBuilder) writing)
                        .updateReserved(
                                Move.KEY, new GrowOnlySet.Operation.Add(List.of(fact.write())));
        return new Outcome.Done(fact);
    }

    private boolean follows(Move move, ReplicaId self) {
        var last = move.last().filter(fact -> fact.id().equals(id));
        var isSame = last.filter(fact -> fact.attempt() == attempt).isPresent();
        var isNew = attempt > move.attempt() && !move.hasMoved() && !move.hasArrived(id);
        var was = move.phase();
        return switch (phase) {
            case PREPARED -> isNew && !move.isFilling() && (was != Phase.HELD || last.isPresent());
            case HELD -> isSame && was == Phase.PREPARED;
            case MOVED -> isSame && was == Phase.HELD;
            case FILLING -> isNew && was != Phase.HELD;
            case SEALED -> isSame && was == Phase.FILLING && last.get().by().replica().equals(self);
            case ARRIVED -> isSame && was == Phase.SEALED;
            case CANCELLED ->
                    isSame && List.of(Phase.PREPARED, Phase.HELD, Phase.FILLING).contains(was);
            case CONFIRMED, READ_ONLY, WRITABLE -> false;
        };
    }
}
