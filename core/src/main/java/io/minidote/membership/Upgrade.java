package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// The progress of the members' upgrade to this release, as they announced it.
///
/// An announcement is replicated data: each member has a grow-only set in [#BUCKET], under its
/// name. The earlier release logs, merges and transfers such a set like any other. So the
/// announcements are wherever the data is, and count for absent members, too. No client can reset
/// them.
///
/// Formats have _levels_: each release that adds an effect, a state or a message has the next one.
/// There are two steps. A member first announces the level that it _accepts_. Once it sees that all
/// members accept a level, it announces that it _requires_ it: from then on it lets no replica of a
/// lower level join. A level is in use when all members require it.
///
/// One step would not do. Replicas a and b accept; a sees that, and uses a new effect; at the same
/// time b lets c join, which runs the earlier release and can't read the effect. With two steps,
/// the join of c precedes the announcement of b that it requires this release. So a replica that
/// has this announcement also has c among the members, and waits for it.
///
/// A replica that joins is announced by the member that lets it in, before its join. So it refuses
/// what that member refuses, and a complete upgrade stays complete.
///
/// An operator can stop the second step with a [LevelHold].
///
/// Members may have different limits. Each also announces the largest transaction that it takes, so
/// that no member sends what another would drop for ever.
///
/// @param members all members. One that is being forgotten counts until it is retired: only then is
///   it certain that every join it has granted is known here
/// @param edges the members that are edges
/// @param accepted the highest level that each member reads
/// @param required the level that each member requires of replicas that join
/// @param largest the bytes of the largest transaction that each takes, as far as it has said so
/// @param sites announced in the same sets; that of an edge is part of its role
/// @param policies the eviction policies, announced likewise
public record Upgrade(
        SortedSet<ReplicaId> members,
        SortedSet<ReplicaId> edges,
        NavigableMap<ReplicaId, Integer> accepted,
        NavigableMap<ReplicaId, Integer> required,
        NavigableMap<ReplicaId, Integer> largest,
        MemberSites sites,
        NavigableMap<ReplicaId, String> policies,
        LevelHold hold) {

    /// The format level of this release.
    public static final int LEVEL = Capability.NEWEST_LEVEL;

    /// Holds the announcements; reserved for them.
    public static final Bytes BUCKET = Bytes.of("minidote:releases");

    /// Why a replica of the earlier release can't join.
    public static final String REFUSAL =
            "all members run a newer release: upgrade this node, then it can join";

    private static final String ACCEPTS = "accepts ";
    private static final String REQUIRES = "requires ";

    /// Followed by the number of the announcement and the bytes: the latest announcement counts.
    private static final String TAKES = "takes ";

    public Upgrade {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        edges = Collections.unmodifiableSortedSet(new TreeSet<>(edges));
        accepted = Collections.unmodifiableNavigableMap(new TreeMap<>(accepted));
        required = Collections.unmodifiableNavigableMap(new TreeMap<>(required));
        largest = Collections.unmodifiableNavigableMap(new TreeMap<>(largest));
        policies = Collections.unmodifiableNavigableMap(new TreeMap<>(policies));
    }

    public static Upgrade of(
            Membership membership,
            Function<Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation>, GrowOnlySet>
                    objects) {
        var accepted = new TreeMap<ReplicaId, Integer>();
        var required = new TreeMap<ReplicaId, Integer>();
        var largest = new TreeMap<ReplicaId, Integer>();
        for (var member : membership.members()) {
            var announced = objects.apply(key(member));
            var requires = highest(announced, REQUIRES);
            required.put(member, requires);
            accepted.put(member, Math.max(requires, highest(announced, ACCEPTS)));
            latest(announced).ifPresent(size -> largest.put(member, size.bytes()));
        }
        Function<ReplicaId, GrowOnlySet> sets = member -> objects.apply(key(member));
        var byMember = AnnouncedSetting.SITE.read(membership.members(), sets);
        membership.edges().forEach((edge, role) -> byMember.put(edge, role.site()));
        byMember.values().removeIf(String::isEmpty);
        var sites = new MemberSites(byMember);
        var policies = AnnouncedSetting.EVICTION_POLICY.read(membership.members(), sets);
        var hold = LevelHold.of(objects.apply(LevelHold.KEY));
        return new Upgrade(
                membership.members(),
                new TreeSet<>(membership.edges().keySet()),
                accepted,
                required,
                largest,
                sites,
                policies,
                hold);
    }

    /// The set in which a member's announcements are.
    public static Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> key(
            ReplicaId member) {
        return new Key<>(BUCKET, Bytes.of(member.toString()), GrowOnlySet.TYPE);
    }

    public static boolean isAnnouncement(Key<?, ?, ?> key) {
        return key.bucket().equals(BUCKET);
    }

    /// Whether a member has ever announced less than a level.
    public static boolean hasRunBelow(int level, GrowOnlySet announced) {
        return announced.elements().list().stream()
                .map(Bytes::toString)
                .filter(text -> text.startsWith(ACCEPTS) || text.startsWith(REQUIRES))
                .anyMatch(text -> number(text.substring(text.indexOf(' ') + 1)) < level);
    }

    /// A level includes all lower ones.
    private static int highest(GrowOnlySet announced, String prefix) {
        var highest = 0;
        for (var each : announced.elements().list()) {
            var text = each.toString();
            if (text.startsWith(prefix)) {
                highest = Math.max(highest, number(text.substring(prefix.length())));
            }
        }
        return highest;
    }

    private record Size(int number, int bytes) {}

    private static Optional<Size> latest(GrowOnlySet announced) {
        var latest = Optional.<Size>empty();
        for (var each : announced.elements().list()) {
            var words = each.toString().split(" ");
            if (words.length == 3 && each.toString().startsWith(TAKES)) {
                var size = new Size(number(words[1]), number(words[2]));
                if (latest.isEmpty() || latest.get().number() < size.number()) {
                    latest = Optional.of(size);
                }
            }
        }
        return latest;
    }

    private static int number(String digits) {
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException unknown) {
            return 0;
        }
    }

    /// Announces what a member accepts.
    ///
    /// @param before what it has announced
    /// @param accepts the highest level that it reads
    /// @param requires the level that it requires of replicas that join
    /// @param largest the bytes of the largest transaction that it takes
    public static Transaction announcement(
            ReplicaId member, GrowOnlySet before, int accepts, int requires, int largest) {
        var number = latest(before).map(size -> size.number() + 1).orElse(0);
        var words = new ArrayList<Bytes>();
        if (accepts > requires) {
            words.add(Bytes.of(ACCEPTS + accepts));
        }
        if (requires > 0) {
            words.add(Bytes.of(REQUIRES + requires));
        }
        words.add(Bytes.of(TAKES + number + " " + largest));
        return new Transaction.Changes(
                List.of(new Effect<>(0, key(member), new GrowOnlySet.Operation.Add(words))));
    }

    /// The member that accepts the smallest transactions, and their maximum size. An edge limits
    /// only itself: it fetches a state in place of a longer transaction.
    ///
    /// @param otherwise the maximum for members that have not announced one
    public Optional<Map.Entry<ReplicaId, Integer>> smallest(int otherwise) {
        var countsEdges = !Capability.OWN_LIMITS_OF_EDGES.isIn(level());
        return members.stream()
                .filter(member -> countsEdges || !edges.contains(member))
                .map(member -> Map.entry(member, largest.getOrDefault(member, otherwise)))
                .min(Map.Entry.comparingByValue());
    }

    /// The members that have not announced that they accept what this release added. While there is
    /// one, each member can go back to the earlier release.
    public SortedSet<ReplicaId> earlier() {
        return below(accepted);
    }

    /// The members that the upgrade waits for.
    public SortedSet<ReplicaId> awaited() {
        return below(required);
    }

    private SortedSet<ReplicaId> below(Map<ReplicaId, Integer> levels) {
        var below = new TreeSet<>(members);
        below.removeIf(member -> levels.getOrDefault(member, 0) >= LEVEL);
        return below;
    }

    public int acceptedBy(ReplicaId member) {
        return accepted.getOrDefault(member, 0);
    }

    public int requiredBy(ReplicaId member) {
        return required.getOrDefault(member, 0);
    }

    /// The lowest level with which a replica may join. Edges admit no replica, so their
    /// requirements bind no hub.
    public int requiredToJoin() {
        var countsEdges = !Capability.JUDGED_EDGES.isIn(level());
        return members.stream()
                .filter(member -> countsEdges || !edges.contains(member))
                .mapToInt(this::requiredBy)
                .max()
                .orElse(0);
    }

    /// The highest level of the effects and states that may be written. Stored announcements may be
    /// lower than the oldest level, but no member that runs is.
    public int level() {
        var common = required.isEmpty() ? 0 : Collections.min(required.values());
        return Math.clamp(common, Capability.OLDEST_LEVEL, LEVEL);
    }

    /// Whether all formats of this release may be written.
    public boolean isComplete() {
        return level() == LEVEL;
    }
}
