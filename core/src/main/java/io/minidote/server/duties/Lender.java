package io.minidote.server.duties;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.execution.TransactionBuilder;
import io.minidote.limit.Demand;
import io.minidote.membership.Membership;
import io.minidote.membership.Shareholder;
import io.minidote.server.data.Contents;
import io.minidote.server.data.DueChanges;
import io.minidote.server.data.Issuer;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Work;
import io.minidote.transaction.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Lends rights of [limits][io.minidote.limit.Limit] to the peers that run short of them.
///
/// A new member only borrows until all members know it.
public final class Lender {

    /// Further demands of one step are dropped. A peer that lacks rights asks again.
    private static final int MOST_DEMANDS = 1_000;

    private final ReplicaId self;
    private final Known knowledge;
    private final Contents data;
    private final Set<Demand> demands = new LinkedHashSet<>();

    /// A clock that covers the join of this replica; null before that.
    private @Nullable VectorClock joined;

    private boolean isKnown;

    /// The hubs among these members, including leaving ones.
    private Membership divided = Membership.NONE;

    private Set<ReplicaId> hubs = new TreeSet<>();

    public Lender(ReplicaId self, Known knowledge, Contents data) {
        this.self = self;
        this.knowledge = knowledge;
        this.data = data;
    }

    /// The events of a replica follow its join.
    public Shareholder shareholder() {
        var membership = data.membership();
        if (!isKnown) {
            var stable = knowledge.stableAmongHubs();
            isKnown = stable.get(self) > 0 || joined != null && stable.covers(joined);
        }
        if (membership != divided) {
            divided = membership;
            hubs = new TreeSet<>(membership.members());
            hubs.removeIf(membership::isEdge);
        }
        return new Shareholder(self, hubs, membership.edges().keySet(), isKnown || data.isAlone());
    }

    /// Notes the demands in the transaction of a peer.
    public void delivered(Tagged<Transaction> tagged) {
        var effects = tagged.payload().effects();
        for (var i = 0; i < effects.size(); i++) {
            var demand = Demand.of(effects.get(i), tagged.first().replica());
            if (demand != null && demands.size() < MOST_DEMANDS) {
                demands.add(demand);
            }
        }
    }

    /// Answers the demands of this step.
    public void step(Issuer issuer) {
        if (joined == null && data.membership().contains(self)) {
            joined = data.delivered();
        }
        if (!demands.isEmpty()) {
            var _ =
                    issuer.commit(
                            new DueChanges<>(Work.MAINTAIN, List.copyOf(demands), this::answer));
            demands.clear();
        }
    }

    private void answer(TransactionBuilder builder, List<Demand> some) {
        var shareholder = shareholder();
        some.forEach(demand -> demand.answer(builder, shareholder));
    }
}
