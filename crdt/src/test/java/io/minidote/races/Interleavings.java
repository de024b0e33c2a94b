package io.minidote.races;

import java.time.Duration;
import java.util.Arrays;
import org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;

/// Ways in which a few threads may take turns, tried one after another, and the same at every run.
/// `-Dminidote.races.rounds=100` tries more of them.
public final class Interleavings {

    private static final int ROUNDS = Integer.getInteger("minidote.races.rounds", 1);

    /// The first interleaving includes the rewriting of classes, which takes longer than Lincheck's
    /// 30 seconds on a busy machine. Deadlocks and livelocks are found without a timeout.
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private Interleavings() {}

    /// Something that starts threads, joins them, and throws where it is wrong what they did: an
    /// InvariantBroken, for Lincheck gets lost in the classes of AssertJ.
    public interface Threads {
        void run() throws InterruptedException;
    }

    /// Holds what threads get from the operations of a class against what they could get if each
    /// operation happened in one moment. A thread may take over within the `shared` classes; what
    /// else they come across is immutable, or belongs to one thread.
    public static void linearizable(Class<?> operations, Class<?>... shared) {
        var names = Arrays.stream(shared).map(Class::getName).toList();
        options()
                .threads(2)
                .actorsPerThread(3)
                .actorsBefore(1)
                .actorsAfter(1)
                .iterations(4 * ROUNDS)
                .invocationsPerIteration(60)
                .addGuarantee(
                        ManagedStrategyGuaranteeKt.forClasses(name ->
                                        name.startsWith("io.minidote")
                                                && !names.contains(name)
                                                && !name.equals(operations.getName()))
                                .allMethods()
                                .ignore())
                .check(operations);
    }

    /// Runs the same again and again. Where all threads wait for one another it has failed.
    public static synchronized void each(Threads threads) {
        Running.threads = threads;
        options()
                .threads(1)
                .actorsPerThread(1)
                .actorsBefore(0)
                .actorsAfter(0)
                .iterations(1)
                .invocationsPerIteration(40 * ROUNDS)
                .minimizeFailedScenario(false)
                .sequentialSpecification(Returning.class)
                .check(Running.class);
    }

    /// Lincheck has no public setting for the timeout, and none at all in `runConcurrentTest`.
    private static ModelCheckingOptions options() {
        return new ModelCheckingOptions().invocationTimeout$lincheck(TIMEOUT.toMillis());
    }

    /// The only operation of [#each].
    public static final class Running {
        private static Threads threads = () -> {};

        @Operation
        public void run() throws InterruptedException {
            threads.run();
        }
    }

    /// The specification of [Running]: it throws nothing.
    public static final class Returning {
        public void run() {}
    }
}
