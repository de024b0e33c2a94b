package io.minidote.history;

import java.util.List;

/// One request of one session: operations that happen together or not at all.
///
/// A session is a client that carries its clock from one replica to the next, and so sees its own
/// past. A client that moves without its clock begins another session.
///
/// @param replica the replica that received the request
/// @param number the position in the session
/// @param invoked the time of the request, in microseconds of one monotonic clock for the whole
///   history
/// @param completed the time of the reply or of the timeout, on the same clock
/// @param operations updates and reads, in order; only an acknowledged transaction contains reads
public record Transaction(
        String session,
        String replica,
        long number,
        long invoked,
        long completed,
        Outcome outcome,
        List<Operation> operations) {

    /// The prefix of the names of sessions that read after all faults are repaired and all updates
    /// have arrived.
    public static final String FINAL = "final@";

    public Transaction {
        operations = List.copyOf(operations);
        if (session.isEmpty()) {
            throw new IllegalArgumentException("A session without a name; expected one such as c3");
        }
        if (completed < invoked) {
            throw new IllegalArgumentException(
                    "%s #%d is completed at %d, before it is invoked at %d"
                            .formatted(session, number, completed, invoked));
        }
        if (outcome != Outcome.OK) {
            for (var operation : operations) {
                if (operation.reads()) {
                    throw new IllegalArgumentException(
                            "%s #%d is %s and has read %s; only one that is ok has read anything"
                                    .formatted(session, number, outcome.word(), operation.key()));
                }
            }
        }
    }

    /// Whether this transaction reads when all replicas should have all updates.
    public boolean isFinal() {
        return session.startsWith(FINAL);
    }

    /// The name in messages.
    public String name() {
        return session + " #" + number;
    }
}
