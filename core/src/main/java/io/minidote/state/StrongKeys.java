package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.membership.Upgrade;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The rules of strong keys, and the group that orders their writes. Both are derived from a hidden
/// set of [StrongFact]s, which is logged, saved and merged like other data.
///
/// @param rules the last fact about each rule that is not removed
/// @param epoch the last fact about the group
/// @param group the name in clocks of the group that runs
/// @param origins the names of all groups so far
/// @param version the highest of all facts
public record StrongKeys(
        List<StrongFact> rules,
        Optional<StrongFact> epoch,
        Optional<ReplicaId> group,
        List<ReplicaId> origins,
        long version) {
    public static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEY =
            new Key<>(Upgrade.BUCKET, Bytes.of("strong keys"), GrowOnlySet.TYPE);

    /// The channel in which transactions of the group carry answers. Clients don't receive them.
    public static final Bytes ANSWERS = Bytes.of("__minidote__:answers");

    public static final StrongKeys NONE =
            new StrongKeys(List.of(), Optional.empty(), Optional.empty(), List.of(), 0);

    public static StrongKeys of(GrowOnlySet set) {
        var facts = new ArrayList<StrongFact>();
        for (var element : set.elements().list()) {
            if (StrongFact.read(element) instanceof Decoded.Value<StrongFact>(var fact)) {
                facts.add(fact);
            }
        }
        if (facts.isEmpty()) {
            return NONE;
        }
        facts.sort(StrongFact.ORDER);
        var rules = new TreeMap<StrongRule, StrongFact>();
        var origins = new ArrayList<ReplicaId>();
        var epoch = Optional.<StrongFact>empty();
        for (var fact : facts) {
            switch (fact.kind()) {
                case REMOVED -> rules.remove(fact.rule());
                case ADDED, IN_FORCE -> rules.put(fact.rule(), fact);
                case ENDED -> epoch = Optional.of(fact);
                case FOUNDED, RESTARTED -> {
                    epoch = Optional.of(fact);
                    origins.add(fact.origin());
                }
            }
        }
        return new StrongKeys(
                List.copyOf(rules.values()),
                epoch,
                epoch.filter(last -> last.kind() != StrongFact.Kind.ENDED).map(StrongFact::origin),
                List.copyOf(origins),
                facts.getLast().version());
    }

    /// Whether no key is strong.
    public boolean isEmpty() {
        return rules.isEmpty();
    }

    public boolean covers(Bytes bucket, Bytes key) {
        for (var i = 0; i < rules.size(); i++) {
            if (rules.get(i).rule().covers(bucket, key)) {
                return true;
            }
        }
        return false;
    }

    /// Whether a key is covered by a rule that every member has confirmed.
    public boolean isInForce(Bytes bucket, Bytes key) {
        for (var i = 0; i < rules.size(); i++) {
            var fact = rules.get(i);
            if (fact.kind() == StrongFact.Kind.IN_FORCE && fact.rule().covers(bucket, key)) {
                return true;
            }
        }
        return false;
    }

    /// Whether a bucket may have strong keys.
    public boolean coversAny(Bytes bucket) {
        return rules.stream().anyMatch(fact -> fact.rule().bucket().equals(bucket));
    }

    public boolean has(StrongRule rule) {
        return rules.stream().anyMatch(fact -> fact.rule().equals(rule));
    }

    /// Whether a name in a clock is that of a group, and not of a replica.
    public boolean isOrigin(ReplicaId name) {
        return origins.contains(name);
    }

    /// Whether the messages of a transaction are answers of the group. Clients can't change the
    /// hidden bucket, so they can't forge them.
    public static boolean hasAnswers(Transaction transaction) {
        return !transaction.announced().isEmpty()
                && transaction.announced().getFirst().channel().equals(ANSWERS)
                && !transaction.effects().isEmpty()
                && Upgrade.isAnnouncement(transaction.effects().getFirst().key());
    }

    /// Whether an operation needs no group even at a strong key. It adds a new element and its
    /// answer decides nothing, or its type keeps a bound by itself.
    public static boolean isLocal(Object operation) {
        return operation instanceof Sequence.Operation.Insert(var index, _)
                        && (index == 0 || index == -1)
                || operation instanceof StreamOperation.Add
                || operation instanceof StreamOperation.Append
                || usesRights(operation);
    }

    /// Whether an operation uses the rights of its replica. The group has none.
    public static boolean usesRights(Object operation) {
        return operation instanceof BoundedCounter.Operation;
    }
}
