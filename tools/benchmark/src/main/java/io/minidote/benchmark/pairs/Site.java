package io.minidote.benchmark.pairs;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.execution.NewValues;
import io.minidote.execution.Surroundings;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Release;
import io.minidote.state.DedupWindow;
import io.minidote.state.LostWrites;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The working state of a replica, with its list of lost writes. It runs the commands of the Redis
/// door, each as a transaction, and applies those of the other site.
final class Site {

    static final ReplicaId A = new ReplicaId("a", 1);
    static final ReplicaId B = new ReplicaId("b", 2);

    static final String KEY = "key";

    private static final int START_STEPS = 50;
    private static final long START_MILLIS = 1_000_000;

    /// All writes of b are later than those of a.
    private static final long LEAD_MILLIS = 1_000_000;

    private static final Surroundings SURROUNDINGS = new Surroundings(_ -> false);

    /// The transactions that it has made.
    final List<Tagged<Transaction>> log = new ArrayList<>();

    /// The errors of its commands. In turns with another step, some are to be expected.
    final List<String> errors = new ArrayList<>();

    private final ReplicaId self;
    private final WorkingState state;
    private final BareDoor door = new BareDoor();
    private VectorClock clock;
    private VectorClock stable;
    private HybridTime time;

    Site(ReplicaId self, View view) {
        this.self = self;
        clock = view.clock();
        stable = view.stable();
        time = HybridTime.ofMillis(view.time().millis() + (self.equals(B) ? LEAD_MILLIS : 1));
        state =
                new WorkingState(
                        view,
                        DedupWindow.USUAL,
                        Release.ASSUMED,
                        Optional.of(new LostWrites(self, () -> clock)));
    }

    /// The stable state of both sites before the partition.
    static View start(TypeSteps type) {
        var site = new Site(A, View.EMPTY);
        site.time = HybridTime.ofMillis(START_MILLIS);
        site.apply(site.tagged(1, new Transaction.Founded(1)));
        site.apply(site.tagged(1, new Transaction.Joined(B, VectorClock.EMPTY)));
        for (var i = 1; i <= START_STEPS; i++) {
            site.run(type.start(), i);
            site.run(type.start().replace("$k", "$o"), i);
        }
        site.stabilize();
        return site.view();
    }

    View view() {
        return state.view(clock, stable, time);
    }

    /// @param number counts from 1
    void run(String step, int number) {
        var scattered = number * 0x9E3779B1 >>> 8;
        var text =
                step.replace("$k", KEY)
                        .replace("$o", "other")
                        .replace("$s", self.name())
                        .replace("$m", number % 2 == 0 ? "m$i" : "hot")
                        .replace("$i", Integer.toString(number))
                        .replace("$r", Integer.toString(scattered % START_STEPS))
                        .replace("$t", Integer.toString((scattered >>> 8) % START_STEPS));
        for (var command : text.split(";", -1)) {
            run(command.strip());
        }
    }

    private void run(String command) {
        var writing = begin();
        writing.markNewValues(true); // the other site is silent
        var request =
                door.request(
                        Stream.of(command.split(" ", -1))
                                .map(word ->
                                        word.equals("$dump") ? dump(writing) : Bytes.of(word)));
        var answer =
                new Attempt(writing).answer(request.command().changing().orElseThrow(), request);
        if (answer instanceof Answer.Failure(var error)) {
            errors.add(error);
        } else {
            commit(writing).ifPresent(log::add);
        }
    }

    private TransactionBuilder begin() {
        time = HybridTime.ofMillis(time.millis() + 1);
        var first = next();
        return new TransactionBuilder(
                state, SURROUNDINGS, null, new Stamp(first, first, clock, time), time, time);
    }

    private Optional<Tagged<Transaction>> commit(TransactionBuilder writing) {
        var effects = writing.end();
        if (effects.isEmpty()) {
            return Optional.empty();
        }
        var tagged = tagged(Effect.dots(effects), new Transaction.Changes(effects));
        writing.install(state);
        state.remember(tagged);
        clock = clock.with(tagged.last());
        return Optional.of(tagged);
    }

    private Bytes dump(TransactionBuilder writing) {
        Request request = door.request(Stream.of("DUMP", "other").map(Bytes::of));
        var reading = request.command().reading().orElseThrow();
        return ((Answer.Bulk) reading.answer(ReadContext.of(writing), request)).bytes();
    }

    private Dot next() {
        return new Dot(self, clock.get(self) + 1);
    }

    private Tagged<Transaction> tagged(int dots, Transaction transaction) {
        return new Tagged<>(next(), dots, clock, clock, time, transaction);
    }

    /// Applies a transaction of the other site. Like a replica, it first removes the content whose
    /// place the new values take. These removals are not sent.
    void receive(Tagged<Transaction> tagged) {
        time = time.max(tagged.time());
        var expired = NewValues.displaced(state, tagged, true, time);
        if (!expired.isEmpty()) {
            remove(writing -> writing.collect(expired));
        }
        var beaten = NewValues.beatenByDocuments(state, tagged, _ -> true);
        if (!beaten.isEmpty()) {
            remove(writing -> writing.giveWay(beaten));
        }
        apply(tagged);
    }

    private void remove(Consumer<TransactionBuilder> removal) {
        var writing = begin();
        removal.accept(writing);
        var _ = commit(writing);
    }

    private void apply(Tagged<Transaction> tagged) {
        state.apply(tagged);
        clock = clock.with(tagged.last());
    }

    /// Drops the metadata of all transactions, as after the report of the other site.
    ///
    /// @param step is called between the slices of that work
    void stabilize(Runnable step) {
        stable = clock;
        state.stabilize(stable);
        while (state.stabilizeReplayed(stable)) {
            step.run();
        }
    }

    private void stabilize() {
        stabilize(() -> {});
    }
}
