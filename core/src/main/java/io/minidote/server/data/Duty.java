package io.minidote.server.data;

import io.minidote.server.life.Work;
import io.minidote.transaction.Transaction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Background work that ends in transactions of this replica. A duty only returns them:
/// [Issuer#perform] decides whether they may be issued.
public interface Duty {

    /// A transaction that a duty wants issued.
    ///
    /// @param dots how many it takes
    /// @param issued runs once it is committed. After a refusal the duty finds it due again
    record Due(Transaction transaction, int dots, Runnable issued) {
        public Due(Transaction transaction) {
            this(transaction, 1, () -> {});
        }
    }

    /// The permit that its transactions need.
    Work needs();

    /// Keeps its timers, also without that permit.
    ///
    /// @return whether a transaction may be due
    boolean look();

    /// The transaction that is due, if any. All earlier ones are committed and delivered.
    @Nullable Due next();

    /// Whether a further one may be due as soon as that is issued.
    default boolean repeats() {
        return false;
    }

    /// The duty to issue one transaction now.
    static Duty once(Work needs, Supplier<Transaction> transaction) {
        return new Duty() {
            @Override
            public Work needs() {
                return needs;
            }

            @Override
            public boolean look() {
                return true;
            }

            @Override
            public Due next() {
                return new Due(transaction.get());
            }
        };
    }
}
