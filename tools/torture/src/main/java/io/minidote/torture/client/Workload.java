package io.minidote.torture.client;

import io.minidote.history.Operation;
import io.minidote.torture.environment.Chance;
import java.util.ArrayList;
import java.util.List;

/// The requests of one client, from a seed.
///
/// Every written value is unique, so that a read value names its writer. A *mark* is a transaction
/// on three objects: it adds a new element to two sets and increments a counter that nothing else
/// changes. A reader of all three must find equal numbers.
final class Workload {

    private static final int TRANSACTIONS_OF_AN_AGE = 120;
    private static final int MOST_OPERATIONS = 4;

    private final String name;
    private final Chance chance;
    private final List<Operation.Add> added = new ArrayList<>();
    private int transactions;
    private int written;

    /// @param name unique among the clients
    Workload(String name, Chance chance) {
        this.name = name;
        this.chance = chance;
    }

    /// The age of keys that this client has reached.
    int age() {
        return transactions / TRANSACTIONS_OF_AN_AGE;
    }

    /// The next transaction.
    List<Ask> next() {
        var keys = new Keys(age());
        transactions++;
        if (chance.percent(20)) {
            return mark(chance.oneOf(keys.marks()));
        }
        if (chance.percent(20)) {
            return looksAtMarks(keys);
        }
        if (chance.percent(10)) {
            return looksAtItself(keys);
        }
        var asks = new ArrayList<Ask>();
        var kind = chance.below(10);
        if (kind < 6) {
            looks(keys, asks);
        }
        if (kind >= 4) {
            changes(keys, asks);
        }
        return asks;
    }

    private List<Ask> mark(Keys.Marks marks) {
        var element = unique();
        return List.of(
                new Ask.Change(new Operation.Add(marks.one(), element)),
                new Ask.Change(new Operation.Add(marks.other(), element)),
                new Ask.Change(new Operation.Increment(marks.count(), 1)));
    }

    private List<Ask> looksAtMarks(Keys keys) {
        var asks = new ArrayList<>(chance.oneOf(keys.marks()).looks());
        if (chance.percent(30)) {
            asks.add(new Ask.Look(chance.oneOf(keys.registers())));
        }
        return asks;
    }

    /// Changes objects, and then reads them in the same transaction.
    private List<Ask> looksAtItself(Keys keys) {
        var asks = new ArrayList<Ask>();
        changes(keys, asks);
        asks.addAll(asks.stream().map(change -> new Ask.Look(change.key())).toList());
        return asks;
    }

    private void looks(Keys keys, List<Ask> asks) {
        var most = 1 + chance.below(MOST_OPERATIONS);
        chance.shuffled(keys.plain()).subList(0, most).forEach(key -> asks.add(new Ask.Look(key)));
    }

    /// Adds updates of different keys.
    private void changes(Keys keys, List<Ask> asks) {
        var most = chance.percent(50) ? 1 : 1 + chance.below(MOST_OPERATIONS);
        for (var key : chance.shuffled(keys.plain()).subList(0, most)) {
            asks.add(new Ask.Change(change(keys, key)));
        }
    }

    private Operation change(Keys keys, String key) {
        if (keys.counters().contains(key)) {
            return new Operation.Increment(key, chance.percent(20) ? -1 : 1 + chance.below(3));
        }
        if (!keys.sets().contains(key)) {
            return new Operation.Write(key, unique());
        }
        var here = added.stream().filter(add -> add.key().equals(key)).toList();
        if (!here.isEmpty() && chance.percent(30)) {
            var gone = chance.oneOf(here);
            added.remove(gone);
            return new Operation.Remove(key, gone.element());
        }
        var add = new Operation.Add(key, unique());
        added.add(add);
        return add;
    }

    /// Remembers elements of other clients, so that this client may remove them too.
    void saw(Operation.Members members) {
        if (!members.elements().isEmpty() && new Keys(age()).sets().contains(members.key())) {
            var add = new Operation.Add(members.key(), chance.oneOf(members.elements()));
            if (!added.contains(add)) {
                added.add(add);
            }
        }
        while (added.size() > TRANSACTIONS_OF_AN_AGE) {
            added.removeFirst();
        }
    }

    private String unique() {
        return name + "-" + ++written;
    }
}
