package io.minidote.api;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Prepared;
import io.minidote.replica.Change;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.ValueLimit;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// [Database#inOneStep] as a transaction of its own.
record SingleStep<S extends Crdt<S, O, E>, O, E, R>(
        ValueLimit limit, Change<S, O, E> sample, Function<OpenObject<S, O>, R> step) {

    Intent intent() {
        var key = sample.key();
        var size = ChangeSize.of(List.of(sample));
        var tooLarge = ChangeReservation.refusal(size, limit);
        Intent intent =
                writing -> {
                    if (writing.conditions().strong().covers(key.bucket(), key.key())) {
                        writing.conditions().requireStrong();
                    }
                    try {
                        return new Intent.Outcome.Done(step.apply(open(writing, tooLarge)));
                    } catch (NotDone.Refused refused) {
                        return new Intent.Outcome.Refused(String.valueOf(refused.getMessage()));
                    }
                };
        return intent.holding(size.bytes());
    }

    private OpenObject<S, O> open(Writing writing, Optional<String> tooLarge) {
        return new OpenObject<>() {
            @Override
            public S read() {
                return writing.read(sample.key());
            }

            @Override
            public void update(O operation) {
                if (tooLarge.isPresent()) {
                    throw new NotDone.Refused(tooLarge.get());
                }
                if (limit.update(writing, sample.key(), operation)
                        instanceof Prepared.Refused<E>(var why)) {
                    throw new NotDone.Refused(sample.key() + ": " + why);
                }
            }
        };
    }

    @SuppressWarnings("unchecked") // the intent has returned it
    R result(Response.Updated updated) {
        return (R) updated.result();
    }
}
