package io.minidote.strong;

import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.replica.Intent;
import io.minidote.replica.StrongStatus;
import io.minidote.replica.Writing;
import io.minidote.server.data.GroupLag;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongRule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides which [StrongFact]s a replica issues, and when facts count.
///
/// A member has _confirmed_ a fact when its counted report covers it. All that the member did
/// before it knew the fact has then been delivered here.
public final class Rules {
    /// Each write of a bucket is compared with all its rules.
    public static final int MOST = 256;

    /// The call that removes a rule. [EntryDraft] carries it out, because no intent can change the
    /// hidden set.
    public record Removal(StrongRule rule) implements Intent {
        @Override
        public Outcome on(Writing writing) {
            return new Outcome.Refused("only an entry of the group removes " + rule);
        }
    }

    private Rules() {}

    /// The rules that some member may not know yet. That member could still write their keys
    /// without the group.
    static List<StrongStatus.Rule> unconfirmed(Host host) {
        var unconfirmed = new ArrayList<StrongStatus.Rule>(0);
        for (var fact : host.state().strong().rules()) {
            var missing =
                    fact.kind() == StrongFact.Kind.ADDED
                            ? missing(host, fact)
                            : List.<ReplicaId>of();
            if (!missing.isEmpty()) {
                unconfirmed.add(new StrongStatus.Rule(fact.rule(), false, missing));
            }
        }
        return unconfirmed;
    }

    /// The unconfirmed rule that keeps the group from changing a key, unless a confirmed one covers
    /// the key, too.
    static Optional<StrongStatus.Rule> hindering(
            Host host, List<StrongStatus.Rule> unconfirmed, Key<?, ?, ?> key) {
        Predicate<StrongRule> covers = rule -> rule.covers(key.bucket(), key.key());
        var open = unconfirmed.stream().filter(it -> covers.test(it.rule())).toList();
        var all = host.state().strong().rules().stream().map(StrongFact::rule);
        return open.isEmpty() || all.filter(covers).count() > open.size()
                ? Optional.empty()
                : Optional.of(open.getFirst());
    }

    /// Whether a call should wait for the confirmation of a rule. It holds up the later calls of
    /// its node meanwhile.
    static boolean isImminent(Host host, StrongStatus.Rule rule) {
        return rule.missing().stream().allMatch(host::reaches)
                && host.now().isBefore(host.rulesChanged().plus(host.timeout.dividedBy(2)));
    }

    /// The members that have not confirmed a fact.
    static List<ReplicaId> missing(Host host, StrongFact fact) {
        var stability = host.stability();
        return stability.stable().contains(fact.by())
                ? List.of()
                : host.state().membership().members().stream()
                        .filter(member -> !stability.counted(member).contains(fact.by()))
                        .toList();
    }

    /// The members that the first entry of the group waits for. Of several concurrent foundings
    /// only one is left when all members have confirmed it.
    static List<ReplicaId> awaited(Host host) {
        var epoch = host.state().strong().epoch().orElseThrow();
        return missing(host, epoch).stream()
                .filter(member -> epoch.kind() != StrongFact.Kind.RESTARTED || host.reaches(member))
                .toList();
    }

    /// The fact about the group that is due: a group runs exactly while there are rules. A group
    /// whose founder was lost before its first entry is replaced.
    public static Optional<StrongFact.Kind> owed(Host host) {
        if (host.roles().isEdge()) {
            return Optional.empty();
        }
        var keys = host.state().strong();
        if (keys.isEmpty()) {
            return keys.group().map(_ -> StrongFact.Kind.ENDED);
        }
        var isMissing =
                keys.group().isEmpty()
                        || host.delivered().get(keys.group().get()) == 0
                                && host.state()
                                        .membership()
                                        .isForgotten(keys.epoch().orElseThrow().by().replica());
        return isMissing ? Optional.of(StrongFact.Kind.FOUNDED) : Optional.empty();
    }

    /// The origins whose reports decide what is stable.
    ///
    /// The group counts like a member, with its last transaction as its report: the fence lets only
    /// entries count that have seen it. An earlier group can add transactions until every member
    /// has confirmed its end. Until then the group has no report.
    public static Collection<ReplicaId> writers(Host host) {
        var members = host.members();
        var keys = host.state().strong();
        if (keys.epoch().isEmpty()) {
            return members;
        }
        var group = keys.group().orElseGet(() -> keys.epoch().get().origin());
        if (missing(host, keys.epoch().get()).isEmpty()) {
            if (keys.group().isEmpty()) {
                return members;
            }
            var head = host.head(group);
            var clock = head.after().with(group, head.counter());
            // The group may stay idle, so a time from a wrong clock must not stop the expiry.
            var time = host.isFarAhead(head.time()) ? host.expiryTime() : GroupLag.passed(head);
            host.report(group, new Stability.Report(clock, clock, time));
        }
        var writers = new ArrayList<>(members);
        writers.add(group);
        return writers;
    }

    public static List<StrongStatus.Rule> status(Host host) {
        return host.state().strong().rules().stream()
                .map(fact ->
                        fact.kind() == StrongFact.Kind.IN_FORCE
                                ? new StrongStatus.Rule(fact.rule(), true, List.of())
                                : new StrongStatus.Rule(fact.rule(), false, missing(host, fact)))
                .toList();
    }
}
