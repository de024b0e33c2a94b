package io.minidote.crdt;

import io.minidote.crdt.Deletions.Operation;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// The memory of deletions. `DeletionWinsTest` shows their effect on other objects.
class DeletionsTest extends CrdtContract<Deletions, Operation, Operation> {

    @Override
    public Boolean value(History<Operation> history) {
        return history.stream().findAny().isPresent();
    }

    /// A stable deletion is dropped, and the history does not say which ones are stable.
    @Override
    public boolean allows(Object shown, History<Operation> visible) {
        return shown.equals(false) || value(visible);
    }

    @Override
    public boolean exists(History<Operation> history) {
        return false;
    }

    @Override
    public boolean forgets() {
        return false;
    }

    @Override
    DataType<Deletions, Operation, Operation> type() {
        return Deletions.TYPE;
    }

    @Override
    public Operation operation(Random random) {
        return Operation.DELETE;
    }

    @Override
    List<Operation> effects() {
        return List.of();
    }

    @Override
    List<Operation> laterEffects() {
        return List.of(Operation.DELETE, Operation.DELETE);
    }

    @Override
    Map<String, Twist<Deletions, Operation, Operation>> broken() {
        return Map.of(
                "a merge brings back what is stable", Twist.mergesWithoutClocks(),
                "a deletion replaces those it has not seen", Twist.silencesTheUnseen(_ -> true));
    }
}
