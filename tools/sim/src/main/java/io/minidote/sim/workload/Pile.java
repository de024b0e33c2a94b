package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.AddWinsSet.Operation;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Elements that clients put there, each once, and others wait for and take.
///
/// A consumer leaves its name behind in the same transaction, so each element can be attributed.
public final class Pile {

    /// The answer to a client that waited in vain.
    public static final Bytes NOTHING = Bytes.of("nothing");

    private static final Bytes BUCKET = Bytes.of("pile");

    public static final Key<AddWinsSet, Operation, Operation> THERE = set("there");
    private static final Key<AddWinsSet, Operation, Operation> TAKERS = set("takers");

    /// A client has taken an element.
    public record Taken(Bytes element, Bytes taker) {}

    private Pile() {}

    private static Key<AddWinsSet, Operation, Operation> set(String name) {
        return new Key<>(BUCKET, Bytes.of(name), AddWinsSet.TYPE);
    }

    public static Change<?, ?, ?> put(Bytes element) {
        return new Change<>(THERE, new Operation.Add(List.of(element)));
    }

    /// Takes an element and answers with it, or waits for one to come.
    public static Intent take(Bytes taker, Duration atMost) {
        return writing -> {
            var there = writing.read(THERE);
            if (!there.exists()) {
                return new Intent.Outcome.Expects(
                        List.of(THERE), atMost, NOTHING, take(taker, atMost));
            }
            var element = there.value().first();
            writing.update(THERE, new Operation.Remove(List.of(element)));
            writing.update(TAKERS, new Operation.Add(List.of(taker)));
            return new Intent.Outcome.Done(element);
        };
    }

    /// What a transaction has taken, if that is what it did.
    public static Optional<Taken> taken(Tagged<Transaction> tagged) {
        if (!(tagged.payload() instanceof Transaction.Changes(var effects, _, _, _))) {
            return Optional.empty();
        }
        var element = Optional.<Bytes>empty();
        var taker = Optional.<Bytes>empty();
        for (var effect : effects) {
            if (effect.key().equals(THERE)
                    && effect.effect() instanceof Operation.Remove(var elements)) {
                element = Optional.of(elements.getFirst());
            } else if (effect.key().equals(TAKERS)
                    && effect.effect() instanceof Operation.Add(var elements)) {
                taker = Optional.of(elements.getFirst());
            }
        }
        return element.isPresent() && taker.isPresent()
                ? Optional.of(new Taken(element.get(), taker.get()))
                : Optional.empty();
    }
}
