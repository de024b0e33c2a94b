package io.minidote.engine;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.limit.Demand;
import io.minidote.membership.Membership;
import io.minidote.membership.Shareholder;
import io.minidote.transaction.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Lends rights of [limits][io.minidote.limit.Limit] to the peers that run short of them.
final class Lender {

    /// Further demands of one step are dropped. A peer that lacks rights asks again.
    private static final int MOST_DEMANDS = 1_000;

    private final ReplicaContext context;
    private final Set<Demand> demands = new LinkedHashSet<>();

    /// A clock that covers the join of this replica; null before that.
    private @Nullable VectorClock joined;

    private boolean isKnown;

    /// The hubs among these members, including leaving ones.
    private Membership divided = Membership.NONE;

    private Set<ReplicaId> hubs = new TreeSet<>();

    Lender(ReplicaContext context) {
        this.context = context;
    }

    /// The events of a replica follow its join.
    Shareholder shareholder() {
        var membership = context.membership();
        if (!isKnown) {
            var stable = context.stableAmongHubs();
            isKnown = stable.get(context.self) > 0 || joined != null && stable.covers(joined);
        }
        if (membership != divided) {
            divided = membership;
            hubs = new TreeSet<>(membership.members());
            hubs.removeIf(membership::isEdge);
        }
        return new Shareholder(
                context.self,
                hubs,
                membership.edges().keySet(),
                isKnown || context.state.isAlone());
    }

    /// Notes the demands in the transaction of a peer.
    void delivered(Tagged<Transaction> tagged) {
        var effects = tagged.payload().effects();
        for (var i = 0; i < effects.size(); i++) {
            var demand = Demand.of(effects.get(i), tagged.first().replica());
            if (demand != null && demands.size() < MOST_DEMANDS) {
                demands.add(demand);
            }
        }
    }

    /// Answers the demands of this step.
    void step(Writer writer) {
        if (joined == null && context.membership().contains(context.self)) {
            joined = context.delivered();
        }
        if (!demands.isEmpty()) {
            if (context.may(Work.MAINTAIN)) {
                var shareholder = shareholder();
                writer.commitUnasked(
                        List.copyOf(demands),
                        (builder, some) ->
                                some.forEach(demand -> demand.answer(builder, shareholder)));
            }
            demands.clear();
        }
    }
}
