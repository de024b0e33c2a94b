package io.minidote.history.judge;

import io.minidote.history.Operation;
import io.minidote.history.Operation.Add;
import io.minidote.history.Operation.Remove;
import java.util.List;

/// The transactions that added or removed one element of one set.
final class Element {

    private final String key;
    private final String name;
    private final int number;
    private final Ints adding = new Ints();
    private final Ints removing = new Ints();
    private Places added = Places.NOWHERE;
    private Places removed = Places.NOWHERE;
    private int failed = Chains.NONE;
    private int earliest = Chains.NONE;
    private long earliestInvoked = Long.MAX_VALUE;

    /// @param number the index among the elements of its set
    Element(String key, String name, int number) {
        this.key = key;
        this.name = name;
        this.number = number;
    }

    String key() {
        return key;
    }

    String name() {
        return name;
    }

    int number() {
        return number;
    }

    /// Records the changes of one transaction that may have happened, in their order.
    ///
    /// If a transaction adds and removes the element, its last operation decides whether the set
    /// contains it afterwards. A remove counts in any position, because it undoes the adds that the
    /// transaction had seen.
    void change(int transaction, long invoked, List<Operation> operations) {
        var lastAdds = false;
        var removes = false;
        for (var operation : operations) {
            lastAdds = operation instanceof Add;
            removes |= operation instanceof Remove;
        }
        if (lastAdds) {
            adding.add(transaction);
            if (earliest == Chains.NONE || invoked < earliestInvoked) {
                earliest = transaction;
                earliestInvoked = invoked;
            }
        }
        if (removes) {
            removing.add(transaction);
        }
    }

    void changeFailed(int transaction) {
        failed = transaction;
    }

    void place(Chains chains) {
        added = new Places(adding, chains);
        removed = new Places(removing, chains);
    }

    /// All transactions that may have happened and left the element in the set.
    Ints adding() {
        return adding;
    }

    boolean everAdded() {
        return adding.size() > 0;
    }

    boolean everRemoved() {
        return removing.size() > 0;
    }

    /// The only transaction that added it, or [Chains#NONE].
    int onlyAdder() {
        return adding.size() == 1 ? adding.get(0) : Chains.NONE;
    }

    /// The transaction with the earliest request to add it, or [Chains#NONE].
    int earliestAdder() {
        return earliest;
    }

    /// A failed transaction that would have added it, or [Chains#NONE].
    int failedAdder() {
        return failed;
    }

    Places added() {
        return added;
    }

    Places removed() {
        return removed;
    }
}
