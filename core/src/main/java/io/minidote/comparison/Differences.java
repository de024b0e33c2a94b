package io.minidote.comparison;

import io.minidote.broadcast.Findings.Difference;
import io.minidote.broadcast.KeyName;
import io.minidote.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/// The differing keys that one comparison has found.
final class Differences {
    /// Beyond this number a key is named only if it contradicts a further member.
    static final int MOST_NAMED = 100;

    final SortedMap<KeyName, Difference> named = new TreeMap<>();
    boolean hasMore;

    private final Set<ReplicaId> hubs;
    private final Set<ReplicaId> contradicted = new TreeSet<>();

    /// @param hubs the members that count for a majority, including absent ones
    Differences(Set<ReplicaId> hubs) {
        this.hubs = hubs;
    }

    boolean isMajority(Collection<ReplicaId> group) {
        return 2 * group.stream().filter(hubs::contains).count() > hubs.size();
    }

    /// Empty if all answers have the same checksum.
    <A> Optional<Difference> judge(SortedMap<ReplicaId, A> answers, ToLongFunction<A> checksum) {
        var groups = new TreeMap<Long, List<ReplicaId>>();
        answers.forEach((member, answer) ->
                groups.computeIfAbsent(checksum.applyAsLong(answer), _ -> new ArrayList<>())
                        .add(member));
        if (groups.size() == 1) {
            return Optional.empty();
        }
        var others = new TreeSet<>(answers.keySet());
        var majority = groups.values().stream().filter(this::isMajority).findAny();
        majority.ifPresent(others::removeAll);
        return Optional.of(new Difference(majority.isPresent(), others));
    }

    /// Whether a key with this difference would be named. Notes the omission if not.
    boolean admits(Difference difference) {
        var admits =
                named.size() < MOST_NAMED
                        || difference.hasMajority()
                                && !contradicted.containsAll(difference.members());
        hasMore |= !admits;
        return admits;
    }

    void add(KeyName name, Difference difference) {
        if (named.containsKey(name) || admits(difference)) {
            named.put(name, difference);
            if (difference.hasMajority()) {
                contradicted.addAll(difference.members());
            }
        }
    }
}
