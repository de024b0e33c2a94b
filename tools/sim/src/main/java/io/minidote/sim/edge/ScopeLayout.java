package io.minidote.sim.edge;

import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import io.minidote.sim.checker.Shops;
import io.minidote.sim.random.Chance;
import io.minidote.sim.workload.Mark;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The scopes of the edges in a run. Each has the keys of all ordinary clients, so these run at any
/// node, and some keys of the [Shops].
public final class ScopeLayout {

    /// More than the edges of any run.
    private static final int MOST_EDGES = 12;

    private static final String COMMON =
            "0 1 api boards cache carts contested deadlines decided faults journal marks mayflies mortal moving pile plain probe stock";

    private final SortedMap<String, EdgeScope> byName = new TreeMap<>();

    /// @param chance null for a run in which all edges have everything
    public ScopeLayout(@Nullable Chance chance) {
        for (var i = 0; chance != null && i < MOST_EDGES; i++) {
            var owner = i == 0 || chance.percent(i == 1 ? 75 : 50) ? Shops.FIRST : Shops.OTHER;
            var isScoped = i == 0 || chance.percent(90);
            byName.put(EdgeLayout.name(i), isScoped ? scope(owner) : EdgeScope.ALL);
        }
    }

    private static EdgeScope scope(String owner) {
        var shops = Shops.BUCKET.text() + "/";
        var words =
                new ArrayList<>(
                        List.of(
                                "write",
                                shops + owner + "*",
                                "read",
                                shops + Shops.CATALOGUE + "*",
                                "channel",
                                owner,
                                "channel",
                                Mark.BUCKET.text()));
        Stream.of(COMMON.split(" ")).forEach(it -> words.addAll(List.of("write", it + "/*")));
        return EdgeScope.parse(words);
    }

    public boolean isEmpty() {
        return byName.isEmpty();
    }

    public EdgeScope of(String node) {
        return byName.getOrDefault(node, EdgeScope.ALL);
    }

    FirstGrants grants() {
        return isEmpty() ? FirstGrants.OPEN : new FirstGrants(byName);
    }
}
