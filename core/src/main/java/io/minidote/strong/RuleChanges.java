package io.minidote.strong;

import io.minidote.crdt.Key;
import io.minidote.replica.Response;
import io.minidote.replica.StrongStatus;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Roles;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongRule;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Issues this replica's [StrongFact]s: for an operator, and for the setting `strong.keys`.
final class RuleChanges {
    private final LifeState life;
    private final Roles peers;
    private final Contents data;
    private final ReplicaOutput output;
    private final Issuer issuer;

    /// The rules of `strong.keys` that are not added yet.
    private final Set<StrongRule> wanted = new TreeSet<>();

    private String noted = "";

    RuleChanges(LifeState life, Roles peers, Contents data, ReplicaOutput output, Issuer issuer) {
        this.life = life;
        this.peers = peers;
        this.data = data;
        this.output = output;
        this.issuer = issuer;
    }

    void want(List<StrongRule> rules) {
        wanted.addAll(rules);
    }

    /// Adds the rules of `strong.keys`, as far as the cluster accepts them.
    void addWanted() {
        if (wanted.isEmpty() || !life.may(Work.SERVE)) {
            return;
        }
        wanted.removeIf(data.strong()::has);
        for (var rule : List.copyOf(wanted)) {
            var response = change(rule, true);
            if (!(response instanceof Response.Updated)) {
                if (response instanceof Response.Refused(var why) && !why.equals(noted)) {
                    noted = why;
                    output.note("strong.keys waits, and writes of its keys are refused: " + why);
                }
                return;
            }
            wanted.remove(rule);
        }
    }

    /// The refusal of a causal write of a key that `strong.keys` is about to make strong.
    @Nullable Response refusal(List<Effect<?, ?, ?>> effects) {
        if (wanted.isEmpty()) {
            return null;
        }
        for (var effect : effects) {
            Key<?, ?, ?> key = effect.key();
            for (var rule : wanted) {
                if (rule.covers(key.bucket(), key.key())
                        && !data.strong().covers(key.bucket(), key.key())) {
                    return new Response.NoQuorum(waiting(rule).notInForce());
                }
            }
        }
        return null;
    }

    /// The rules of `strong.keys` that are not added yet.
    List<StrongStatus.Rule> waiting() {
        return wanted.stream().filter(rule -> !data.strong().has(rule)).map(this::waiting).toList();
    }

    private StrongStatus.Rule waiting(StrongRule rule) {
        var obstacle = peers.isEdge() ? "a hub to add it" : "this node to serve writes";
        if (isFull()) {
            obstacle = "room among the %d patterns of the cluster".formatted(Rules.MOST);
        }
        return new StrongStatus.Rule(rule, false, List.of(), Optional.of(obstacle));
    }

    private boolean isFull() {
        return data.strong().rules().size() >= Rules.MOST;
    }

    Response change(StrongRule rule, boolean adds) {
        var problem = rule.problem();
        if (problem.isPresent()) {
            return new Response.Refused(problem.get());
        }
        if (!adds) {
            wanted.remove(rule);
        }
        if (life.may(Work.SERVE) && data.strong().has(rule) == adds) {
            return updated(false);
        }
        if (adds && isFull()) {
            return new Response.Refused(
                    "there are %d patterns of strong keys already: replace some by a common beginning"
                            .formatted(Rules.MOST));
        }
        return issue(adds ? StrongFact.Kind.ADDED : StrongFact.Kind.REMOVED, rule);
    }

    Response issue(StrongFact.Kind kind, StrongRule rule) {
        if (!life.may(Work.MAINTAIN)) {
            return life.loading();
        }
        if (peers.isEdge()) { // the issuer may become the first voter
            return new Response.Refused(
                    "this node is an edge: add and remove patterns of strong keys, and restart their group, at a hub");
        }
        var keys = data.strong();
        var first = data.nextDot();
        var facts = new ArrayList<Effect<?, ?, ?>>();
        facts.add(new StrongFact(keys.version() + 1, kind, first, rule).effect(0));
        if (kind == StrongFact.Kind.ADDED && keys.group().isEmpty()) {
            facts.add(
                    new StrongFact(
                                    keys.version() + 1,
                                    StrongFact.Kind.FOUNDED,
                                    first.plus(1),
                                    StrongFact.NO_RULE)
                            .effect(1));
        }
        return issuer.issue(new Transaction.Changes(facts), facts.size())
                .orElseGet(() -> updated(true));
    }

    private Response updated(boolean hasChanged) {
        return new Response.Updated(data.replyClock(), hasChanged);
    }
}
