package io.minidote.races;

import java.util.Arrays;
import org.jetbrains.kotlinx.lincheck.strategy.TimeoutFailure;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.LincheckAssertionError;
import org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;

/// Ways in which a few threads may take turns, tried one after another, and the same at every run.
/// `-Dminidote.races.rounds=100` tries more of them.
public final class Interleavings {

    private static final int ROUNDS = Integer.getInteger("minidote.races.rounds", 1);

    private static final int ATTEMPTS = 3;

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
        var options =
                new ModelCheckingOptions()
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
                                        .ignore());
        repeatAfterTimeout(() -> options.check(operations));
    }

    /// Runs the same again and again. Where all threads wait for one another it has failed.
    public static void each(Threads threads) {
        Runnable once =
                () -> {
                    try {
                        threads.run();
                    } catch (InterruptedException nobodyDoes) {
                        throw new IllegalStateException(nobodyDoes);
                    }
                };
        repeatAfterTimeout(() -> Lincheck.runConcurrentTest(40 * ROUNDS, once));
    }

    /// Lincheck allows an interleaving 30 seconds, and has no public setting for that time. The
    /// first interleaving includes the rewriting of classes, which can take longer on a busy
    /// machine. A further attempt runs in a warm JVM, and tries the same interleavings. Deadlocks,
    /// livelocks and wrong results are other failures, and end the test at once.
    private static void repeatAfterTimeout(Runnable check) {
        for (var attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                check.run();
                return;
            } catch (LincheckAssertionError failed) {
                if (!(failed.getFailure$lincheck() instanceof TimeoutFailure)) {
                    throw failed;
                }
                System.err.println("Lincheck has timed out in attempt " + attempt + ": " + failed);
            }
        }
        check.run();
    }
}
