package io.minidote.server.data;

import io.minidote.replica.Response;
import io.minidote.transaction.Transaction;
import java.util.Optional;

/// Makes transactions of this replica that no client has drafted. This is the only way to new dots
/// beside the requests of the [Writer].
public interface Issuer {

    /// Issues the transactions of a duty, as far as the life of the replica permits them and the
    /// log has room.
    void perform(Duty duty);

    /// Commits changes as one transaction, as far as the life of the replica permits them and
    /// memory and log have room.
    ///
    /// @return the number of the first items that were committed
    <T> int commit(DueChanges<T> changes);

    /// Commits a transaction that answers an operator or a peer. If there is no room, the caller
    /// tries again later.
    ///
    /// @return the reason if it was refused
    Optional<Response> issue(Transaction transaction);

    /// @param dots how many it takes
    Optional<Response> issue(Transaction transaction, int dots);

    /// Commits the open transaction of the clients, so that the delivered clock is current.
    void endShared();
}
