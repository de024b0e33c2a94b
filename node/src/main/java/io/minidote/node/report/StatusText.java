package io.minidote.node.report;

import static io.minidote.runtime.Readable.bytes;
import static io.minidote.runtime.Readable.count;
import static io.minidote.runtime.Readable.time;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.membership.Member;
import io.minidote.membership.Member.Standing;
import io.minidote.reissue.ReissueProgress;
import io.minidote.replica.EdgeStatus.Visit;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Status;
import io.minidote.runtime.LagTracker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The status of a node as a page for people.
///
/// `minidote status` begins with `NAME serves;`, which probes look for.
public final class StatusText {

    private static final int NAME_WIDTH = 9;

    /// With more edges, the lines on links and stability name few members.
    private static final int FEW_EDGES = 3;

    private final StatusReport report;
    private final Status replica;

    public StatusText(StatusReport report) {
        this.report = report;
        replica = report.replica();
    }

    public String page() {
        var lines = new ArrayList<String>();
        lines.add(heading());
        lines.add("");
        if (!report.shards().isEmpty()) {
            lines.add(ShardStatus.text(report.shards()));
            lines.add("");
        }
        lines.add(table(this::isOnPage));
        lines.add("");
        facts().forEach((name, fact) ->
                lines.add(("%-" + NAME_WIDTH + "s %s").formatted(name, fact)));
        return String.join("\n", lines);
    }

    private String heading() {
        var cluster =
                replica.cluster() == 0
                        ? "in no cluster yet"
                        : "cluster %016x".formatted(replica.cluster());
        var kinds = report.unready().stream().map(Unready::kind).toList();
        var reasons = Unready.text(report.unready());
        var serves =
                switch (report.serving()) {
                    case Serving.Yes() when kinds.equals(List.of(Unready.Kind.CONTRADICTED)) ->
                            "serves data that the majority contradicts";
                    case Serving.Yes() when report.certificates().hasExpired() ->
                            "has an expired certificate, so new connections fail"
                                    + reasons.map(why -> "; " + why).orElse("");
                    case Serving.Yes() when kinds.equals(List.of(Unready.Kind.WRONG_CLOCK)) ->
                            "serves with a wrong clock";
                    case Serving.Yes() ->
                            reasons.map(why -> "is not ready: " + why).orElse("serves");
                    case Serving.NotYet(var progress)
                            when kinds.equals(List.of(Unready.Kind.CONTRADICTED)) ->
                            "does not serve: " + progress;
                    case Serving.NotYet(var progress) ->
                            "does not serve yet: " + reasons.orElse(progress);
                };
        var writes =
                report.refusesRedisWrites()
                        ? "; refuses writes"
                        : report.move().takesWrites() ? "" : "; takes no writes because of a move";
        return "%s %s%s; %s, up %s"
                .formatted(replica.self(), serves, writes, cluster, time(report.up()));
    }

    /// The table of all replicas.
    public String members() {
        return table(_ -> true);
    }

    /// The line `edges` has the edges, except for those of this node's own site.
    private boolean isOnPage(ReplicaId id) {
        var membership = replica.membership();
        return !membership.isEdge(id) || membership.counts(replica.self(), id);
    }

    private String table(Predicate<ReplicaId> isShown) {
        var cluster = report.cluster();
        var table =
                new TextTable(
                        "replica",
                        "state",
                        "link",
                        "heard",
                        "updates",
                        "stable",
                        "lacks",
                        "for",
                        "ahead",
                        "on the way",
                        "queued");
        for (var other : cluster.others()) {
            if (other.member().filter(StatusText::isRetired).isPresent()) {
                continue; // all there is to say of those is how many they are
            }
            var id = other.replica();
            if (id.filter(isShown.negate()).isPresent()) {
                continue;
            }
            var contact = id.flatMap(cluster::contact);
            var known = other.known();
            var here = replica.persisted();
            var heard = other.member().filter(_ -> !isSelf(other)).flatMap(Member::heardAgo);
            table.row(
                    id.map(ReplicaId::toString).orElse(other.name()),
                    other.state(),
                    contact.map(EdgesReport::way).orElseGet(() -> linkWord(other)),
                    contact.flatMap(Visit::contactAgo)
                            .or(() -> heard)
                            .map(StatusText::ago)
                            .orElse(""),
                    id.map(each -> count(here.get(each))).orElse(""),
                    id.map(each -> count(replica.stable().get(each))).orElse(""),
                    known.map(peer -> lacking(peer.clock(), here)).orElse(""),
                    other.lag().map(StatusText::lagWord).orElse(""),
                    known.map(peer -> lacking(here, peer.clock())).orElse(""),
                    known.map(peer -> bytes(peer.unacknowledged())).orElse(""),
                    other.link().map(counts -> bytes(counts.queuedBytes())).orElse(""));
        }
        return table.toString();
    }

    private static String lacking(VectorClock one, VectorClock other) {
        return count(one.eventsLacking(other));
    }

    private boolean isSelf(MembersReport.Other other) {
        return other.replica().filter(replica.self()::equals).isPresent();
    }

    private String linkWord(MembersReport.Other other) {
        if (isSelf(other)) {
            return "here";
        }
        if (report.cuts().contains(other.name()) && other.link().isPresent()) {
            return "cut";
        }
        // An edge needs only one hub, and the line `uplink` tells whether it has one.
        var isNeeded =
                report.uplink().isEmpty()
                        || other.replica().filter(replica.membership()::isEdge).isPresent();
        return other.link()
                .map(counts -> counts.connected() ? "up" : isNeeded ? "down" : "")
                .orElse("");
    }

    private static boolean isRetired(Member member) {
        return member.standing() == Standing.RETIRED;
    }

    private static String ago(Duration time) {
        return time(time) + " ago";
    }

    private static String lagWord(LagTracker.Lag lag) {
        return lag.equals(LagTracker.Lag.NONE)
                ? ""
                : time(lag.time()) + (lag.orMore() ? " or more" : "");
    }

    private SequencedMap<String, String> facts() {
        var facts = new LinkedHashMap<String, String>();
        if (report.refusesRedisWrites()) {
            facts.put(
                    "writes",
                    "are refused (READONLY), as after export --switch; MINIDOTE.WRITES ON ends that");
        }
        report.move().obstacle().ifPresent(why -> facts.put("move", why));
        replica.clocks().trouble().ifPresent(trouble -> facts.put("clocks", trouble));
        facts.putAll(report.faults().facts());
        report.certificates().line().ifPresent(line -> facts.put("tls", line));
        report.searchAdvice().ifPresent(advice -> facts.put("search", advice));
        if (!report.unprotected().isEmpty()) {
            facts.put("ports", "UNPROTECTED: " + String.join("; ", report.unprotected()));
        }
        report.uplink()
                .ifPresentOrElse(
                        uplink -> facts.put("uplink", uplink.line()),
                        () -> facts.putAll(report.sites().facts()));
        facts.putAll(report.near().facts());
        var edges = report.cluster().edges().lines();
        if (!edges.isEmpty()) {
            facts.put("edges", String.join("\n" + " ".repeat(NAME_WIDTH + 1), edges));
        }
        var scopes = EdgesReport.scopes(replica);
        if (!scopes.isEmpty()) {
            facts.put("scopes", String.join("\n" + " ".repeat(NAME_WIDTH + 1), scopes));
        }
        new CopiesReport(replica.copies()).line().ifPresent(line -> facts.put("copies", line));
        if (!report.strong().isEmpty()) {
            facts.put("strong", report.strong().line());
        }
        facts.put("stability", stabilityText());
        report.link()
                .flatMap(link -> LineReport.text(replica, link, isLarge()))
                .ifPresent(lines -> facts.put("links", lines));
        if (report.comparison().isExpected()) {
            facts.put("compared", report.comparison().line());
        }
        var leaving = replica.members().stream().filter(StatusText::isLeaving).toList();
        if (!leaving.isEmpty()) {
            facts.put(
                    "leaving",
                    leaving.stream().map(this::leavingText).collect(Collectors.joining("; ")));
        }
        var retired = replica.members().stream().filter(StatusText::isRetired).count();
        if (retired > 0) {
            facts.put(
                    "retired",
                    retired == 1
                            ? "1 replica that was forgotten"
                            : count(retired) + " replicas that were forgotten");
        }
        facts.put("version", Build.current().toString());
        if (!replica.upgrade().members().isEmpty()) {
            facts.put("upgrade", new UpgradeReport(replica).text());
        }
        var memory = replica.memory();
        facts.put(
                "memory",
                "%s of %s and %s in reserve%s"
                        .formatted(
                                bytes(memory.used()),
                                bytes(memory.max()),
                                bytes(memory.reserve()),
                                memory.refusedUpdates() + memory.droppedFrames() == 0
                                        ? ""
                                        : "; %s updates refused, %s transactions of peers dropped"
                                                .formatted(
                                                        count(memory.refusedUpdates()),
                                                        count(memory.droppedFrames()))));
        report.process().ifPresent(process -> facts.put("process", ProcessReport.text(process)));
        var byPeers = memory.peers().keys();
        if (memory.policy() != EvictionPolicy.NOEVICTION || byPeers > 0) {
            facts.put(
                    "eviction",
                    "%s; %s keys evicted".formatted(memory.policy(), count(memory.evictedKeys()))
                            + (byPeers > 0
                                    ? ", %s keys evicted by peers".formatted(count(byPeers))
                                    : ""));
        }
        memory.peers().warning().ifPresent(text -> facts.put("policies", "WARNING: " + text));
        if (memory.holdsBackPeers()) {
            facts.put(
                    "full",
                    replica.states().fetching().isPresent()
                            ? "no room for the updates of peers: fetching a state instead"
                            : "no room for the updates of peers: remove data here, raise memory.max, or set maxmemory-policy");
        }
        facts.put(
                "log",
                "%s transactions, %s since the start; %s on disk, from %s ago on, in %s%s"
                        .formatted(
                                count(replica.appended()),
                                bytes(report.appendedBytes()),
                                bytes(report.disk().log()),
                                time(report.disk().oldest()),
                                report.log(),
                                report.diskFull()
                                        ? "; THE DISK IS FULL, updates are refused: "
                                                + wayOut(report.disk())
                                        : ""));
        report.blocking()
                .ifPresent(member ->
                        facts.put(
                                "log kept",
                                "%s for %s, which has not confirmed %s updates"
                                        .formatted(
                                                bytes(report.disk().heldBack()),
                                                member.replica(),
                                                count(member.behind()))));
        if (report.disk().prunedUnshared() > 0) {
            facts.put(
                    "pruned",
                    "%s updates that no other member has confirmed: THEY ARE LOST IF THIS NODE IS FORGOTTEN"
                            .formatted(count(report.disk().prunedUnshared())));
        }
        facts.put(
                "snapshot",
                report.disk()
                                .savedAt()
                                .map(at -> ago(Duration.between(at, Instant.now())))
                                .orElse("none since the start")
                        + "; %s on disk".formatted(bytes(report.disk().snapshots())));
        facts.put(
                "requests",
                "%s queued, %s waiting for their clocks, %s interactive transactions open, %s request ids remembered, %s watches"
                        .formatted(
                                count(report.queued()),
                                count(replica.waitingRequests()),
                                count(replica.openTransactions()),
                                count(replica.remembered()),
                                count(replica.watches())));
        facts.put(
                "incoming",
                "%s transactions (%s) wait for others, %s of messages not looked at"
                        .formatted(
                                count(replica.waitingTransactions()),
                                bytes(replica.waitingBytes()),
                                bytes(report.inbox())));
        statesText().ifPresent(states -> facts.put("states", states));
        if (!report.aside().isEmpty()) {
            facts.put(
                    "set aside",
                    report.aside().stream()
                            .map(StatusText::setAsideText)
                            .collect(Collectors.joining("; ")));
        }
        if (replica.lost().count() > 0) {
            facts.put(
                    "conflicts",
                    "%s writes lost against concurrent ones: see minidote lost"
                            .formatted(count(replica.lost().count())));
        }
        facts.put("trouble", troubleText());
        report.link()
                .ifPresent(here ->
                        here.refusals()
                                .forEach((place, why) ->
                                        facts.merge(
                                                "refused",
                                                "by %s: %s".formatted(place, why),
                                                (before, next) -> before + "; " + next)));
        report.link().flatMap(LinkObstacles::text).ifPresent(text -> facts.put("no link", text));
        return facts;
    }

    private Optional<String> statesText() {
        var states = replica.states();
        var words = new ArrayList<String>();
        states.fetching()
                .ifPresent(from ->
                        words.add(
                                "fetching that of %s, %d %% (%s)"
                                        .formatted(from.peer(), from.percent(), from.text())));
        states.giving()
                .forEach(to ->
                        words.add(
                                "giving its own to %s, %d %% (%s)"
                                        .formatted(to.peer(), to.percent(), to.text())));
        states.failure()
                .ifPresent(why ->
                        words.add("%s failed (%s)".formatted(count(states.failures()), why)));
        if (states.bytesFetched() > 0) {
            words.add(
                    "%s fetched (%s)"
                            .formatted(count(states.fetched()), bytes(states.bytesFetched())));
        }
        if (states.bytesGiven() > 0) {
            words.add("%s given (%s)".formatted(count(states.given()), bytes(states.bytesGiven())));
        }
        return words.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", words));
    }

    private static String setAsideText(ReissueProgress each) {
        return "%s: %s changes done again, %s put aside%s%s"
                .formatted(
                        each.of(),
                        count(each.reissued()),
                        count(each.putAside()),
                        each.pruned() == 0
                                ? ""
                                : ", PRUNED BEFORE ANYBODY HAD THEM: %s"
                                        .formatted(count(each.pruned())),
                        each.finished() ? "" : ", not finished");
    }

    /// What ends the refusal of updates on a full disk.
    private static String wayOut(StatusReport.Disk disk) {
        return disk.largestSnapshot().orElse(Long.MAX_VALUE) > 0
                ? "delete data, which still works, or give the disk more room"
                : "beside the log there is no room for data; give the disk more room, or set"
                        + " log.segment.bytes to less";
    }

    private String stabilityText() {
        var unstable = replica.stable().eventsLacking(replica.persisted());
        if (unstable == 0) {
            return "everything is stable";
        }
        var waitedFor = report.waitedFor();
        var named = isLarge() ? 1 : waitedFor.size();
        var blocking =
                waitedFor.stream()
                        .limit(named)
                        .map(member ->
                                "%s, which has not confirmed %s"
                                        .formatted(member.replica(), count(member.behind())))
                        .collect(Collectors.joining(", "));
        if (waitedFor.size() > named) {
            blocking += ", and %d more".formatted(waitedFor.size() - named);
        }
        return "%s updates are not stable yet%s"
                .formatted(count(unstable), blocking.isEmpty() ? "" : ": waiting for " + blocking);
    }

    private boolean isLarge() {
        return report.sites().isLarge() || replica.membership().edges().size() > FEW_EDGES;
    }

    private static boolean isLeaving(Member member) {
        return member.standing() == Standing.LEAVING;
    }

    /// The progress of the forgetting of a member.
    private String leavingText(Member member) {
        var silent = replica.membership().awaitedFor(member.replica());
        return member.replica()
                + member.cut()
                        .map(cut ->
                                " ends with its update %s, which some members have not confirmed"
                                        .formatted(count(cut)))
                        .orElseGet(() ->
                                " is removed when these have reported how much they have of it: "
                                        + StatusReport.names(silent));
    }

    private String troubleText() {
        var words = new ArrayList<String>();
        report.trouble()
                .forEach((name, count) -> {
                    if (((Number) count).longValue() != 0) {
                        words.add(count + " " + name.replace('_', ' '));
                    }
                });
        return words.isEmpty() ? "none since the start" : String.join(", ", words);
    }
}
