package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.transaction.Effect;
import java.util.Comparator;
import java.util.List;

/// An element of the replicated set from which [StrongKeys] are derived.
///
/// @param version one more than the highest that its issuer had seen
/// @param by the event that has added it; for [Kind#IN_FORCE] the event that has added the rule
/// @param rule [#NO_RULE] if it is about the group
public record StrongFact(long version, Kind kind, Dot by, StrongRule rule) {
    public static final String GROUP_NAME = "strong";
    public static final StrongRule NO_RULE = new StrongRule(Bytes.EMPTY, Bytes.EMPTY);

    /// The last fact about a rule, or about the group, counts.
    static final Comparator<StrongFact> ORDER =
            Comparator.comparingLong(StrongFact::version)
                    .thenComparing(StrongFact::kind)
                    .thenComparing(StrongFact::by);

    private static final List<Kind> KINDS = List.of(Kind.values());

    /// Their order decides between concurrent facts, and is stored.
    public enum Kind {
        REMOVED,
        ADDED,
        /// The group has all writes that members made before they knew the rule.
        IN_FORCE,
        /// No group runs.
        ENDED,
        /// A group begins once all members know it.
        FOUNDED,
        /// A group begins once the reachable members know it.
        RESTARTED
    }

    /// The name in clocks of the group that this fact begins.
    public ReplicaId origin() {
        return new ReplicaId(
                GROUP_NAME,
                (by.replica().incarnation() * 31 + by.replica().name().hashCode())
                                * 0x9E3779B97F4A7C15L
                        + by.counter());
    }

    public Effect<?, ?, ?> effect(int offset) {
        var out = new CausalWriter();
        out.writeVarint(version);
        out.writeVarint(KINDS.indexOf(kind));
        out.writeDot(by);
        out.writeBytes(rule.bucket());
        out.writeBytes(rule.pattern());
        return new Effect<>(
                offset, StrongKeys.KEY, new GrowOnlySet.Operation.Add(List.of(out.toBytes())));
    }

    static Decoded<StrongFact> read(Bytes element) {
        return Decoded.of(
                new CausalReader(element),
                in ->
                        new StrongFact(
                                in.readVarint(),
                                KINDS.get((int) in.readVarint(KINDS.size() - 1L, "a kind of fact")),
                                in.readDot(),
                                new StrongRule(in.readBytes(), in.readBytes())));
    }
}
