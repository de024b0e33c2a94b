package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.execution.TransactionBuilder;
import io.minidote.membership.Upgrade;
import io.minidote.node.report.ShardReport;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.shard.Shard;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import io.minidote.state.Objects;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/// A node's part in a database with shards: it keeps to its slots, and knows the latest reports of
/// the other shards.
///
/// A new shard serves only after every other shard has reported the same map. Then it records its
/// identity in its replicated data. From then on it needs no other shard, and neither do nodes that
/// join it.
public final class OwnShard {

    private static final Key<
                    LastWriterWinsRegister,
                    LastWriterWinsRegister.Operation,
                    LastWriterWinsRegister.Operation>
            RECORD = new Key<>(Upgrade.BUCKET, Bytes.of("shard"), LastWriterWinsRegister.TYPE);

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ShardMap map;
    private final String identity;
    private final NodeRuntime replica;

    /// By the names of the other shards.
    private final Map<String, ShardReport> reports = new ConcurrentHashMap<>();

    private final AtomicBoolean isRecording = new AtomicBoolean();
    private volatile boolean isConfirmed;

    /// @param getsReports false for an embedded node, which does not compare its map with other
    ///   shards
    OwnShard(ShardMap map, NodeRuntime replica, boolean getsReports) {
        this.map = map;
        this.replica = replica;
        identity = map.identity(map.own());
        isConfirmed = !getsReports;
    }

    public ShardMap map() {
        return map;
    }

    String identity() {
        return identity;
    }

    /// The reason why a node with this map, or without shards, must not use its stored data.
    static Optional<String> refusal(Optional<ShardMap> map, Objects stored) {
        var record = stored.get(RECORD);
        var wanted = map.map(each -> each.identity(each.own())).orElse("no shard");
        if (!record.exists()) {
            return map.flatMap(each -> foreignKey(each, stored));
        }
        return Optional.of(record.value().text())
                .filter(recorded -> !recorded.equals(wanted))
                .map(recorded ->
                        "belongs to %s, but shard.name and shard.map describe %s; minidote import moves the data to other shards"
                                .formatted(recorded, wanted));
    }

    private static Optional<String> foreignKey(ShardMap map, Objects stored) {
        var now = HybridTime.at(Instant.now());
        var found = new ArrayList<String>();
        for (var bucket : stored.buckets()) {
            stored.forEachKey(
                    bucket,
                    now,
                    key -> {
                        var slot = Slots.of(bucket, key);
                        if (found.isEmpty() && !map.serves(slot)) {
                            found.add(
                                    "has keys outside its slots, such as '%s': %s; start with an empty directory, and restore a backup"
                                            .formatted(
                                                    Excerpt.of(key.toString()), map.refusal(slot)));
                        }
                    });
        }
        return found.stream().findFirst();
    }

    /// Takes the latest report of another shard.
    public void heard(Shard shard, ShardReport report) {
        var before = trouble(shard);
        reports.put(shard.name(), report);
        var now = trouble(shard);
        if (!now.equals(before)) {
            now.ifPresentOrElse(
                    why -> LOG.warn("{}", why),
                    () -> LOG.info("shard {} answers at {}", shard.name(), shard.address()));
        }
    }

    public ShardReport report(Shard shard) {
        return reports.getOrDefault(shard.name(), ShardReport.NOT_ASKED);
    }

    /// The reason why another shard does not confirm this map; empty if it does.
    public Optional<String> trouble(Shard shard) {
        var report = report(shard);
        if (differs(shard)) {
            return Optional.of(
                    "shard.map expects %s at %s, but that node belongs to %s"
                            .formatted(map.identity(shard), shard.address(), report.identity()));
        }
        return report.failure()
                .map(why ->
                        "shard %s does not answer at %s: %s"
                                .formatted(shard.name(), shard.address(), why));
    }

    /// Whether another shard answers with the same map, and serves.
    public boolean isUp(Shard shard) {
        return trouble(shard).isEmpty() && report(shard).number("serving") == 1;
    }

    private boolean differs(Shard shard) {
        var report = report(shard);
        return report.failure().isEmpty() && !report.identity().equals(map.identity(shard));
    }

    private List<String> troubles() {
        return map.others().stream().flatMap(shard -> trouble(shard).stream()).toList();
    }

    /// Records the identity if that is still missing, and all other shards have the same map.
    /// Called from time to time.
    public void confirm() {
        if (!replica.isComplete()
                || isRecorded()
                || !troubles().isEmpty()
                || isRecording.getAndSet(true)) {
            return;
        }
        var assign = new LastWriterWinsRegister.Operation.Assign(Bytes.of(identity));
        Intent record =
                writing ->
                        new Intent.Outcome.Done(
                                ((TransactionBuilder) writing).updateReserved(RECORD, assign));
        replica.ask(
                _ -> isRecording.set(false),
                id -> new Input.Update(id, VectorClock.EMPTY, replica.deadline(PATIENCE), record));
    }

    private boolean isRecorded() {
        return replica.view().read(RECORD).exists();
    }

    /// Whether the shard has ever found its map at all others.
    public boolean isConfirmed() {
        if (!isConfirmed && isRecorded()) {
            isConfirmed = true;
        }
        return isConfirmed;
    }

    /// Whether this node lacks only the answers of other shards. Load balancers must admit it then:
    /// new shards reach each other through them.
    public boolean onlyAwaitsOthers() {
        return !isConfirmed()
                && replica.isComplete()
                && map.others().stream().noneMatch(this::differs);
    }

    /// The reason why an unconfirmed shard does not serve.
    String progress() {
        return "a new shard waits until all others have the same map"
                + troubles().stream().map(why -> "; " + why).collect(Collectors.joining());
    }
}
