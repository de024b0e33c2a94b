package io.minidote.migration.importing;

import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the keys for one comparison of all keys of a source, or of a sample.
///
/// First come the keys of the shards that the source lacks, then those of the source. The last ones
/// are the keys that commands have connected meanwhile: a wrong value may have moved to a key that
/// was already compared.
final class Survey {

    /// Maximum number of keys to repeat. Further ones are compared only once.
    private static final int MOST_REPEATED = 1_000_000;

    private final Loader loader;
    private final Load load;
    private final long sample;
    private final Set<KeyName> chosen = new LinkedHashSet<>();
    private final Set<KeyName> repeated = new LinkedHashSet<>();

    /// The index of the shard whose keys are walked. The source follows the last one.
    private int stage;

    private @Nullable KeyWalk walk;

    /// @param sample the number of keys of all sources together
    Survey(Loader loader, long sample) {
        this.loader = loader;
        this.sample = sample;
        load = loader.load;
    }

    boolean isOver() {
        return stage > load.pipelines.size() + 1 && chosen.isEmpty();
    }

    void repeat(List<KeyName> keys) {
        if (sample == Long.MAX_VALUE
                && repeated.size() < MOST_REPEATED
                && stage <= load.pipelines.size() + 1) {
            keys.stream()
                    .filter(name ->
                            name.database() >= 0 && name.database() < load.router.databases())
                    .forEach(repeated::add);
        }
    }

    /// The key was compared.
    void settle(KeyName name) {
        chosen.remove(name);
    }

    /// The keys that wait for their comparison. There may be none before the end, too.
    Set<KeyName> next(SourceServer source, RespConnection connection) throws IOException {
        var shards = load.pipelines.size();
        if (!chosen.isEmpty()) {
            return chosen;
        }
        if (stage < shards) {
            chooseOfShard(source, connection);
        } else if (stage == shards) {
            if (walk == null) {
                walk = walk(connection, load.sources.count());
            }
            chosen.addAll(walk.isOver() ? List.of() : walk.next(connection, source::refusal));
            load.findings.count(chosen.size());
        } else {
            chosen.addAll(repeated);
            repeated.clear();
        }
        if (walk == null || walk.isOver()) {
            walk = null;
            stage++;
        }
        return chosen;
    }

    private KeyWalk walk(RespConnection server, int servers) throws IOException {
        return new KeyWalk(
                InfoFields.ask(server, "keyspace"),
                load.router.databases(),
                sample == Long.MAX_VALUE ? sample : Math.ceilDiv(sample, servers));
    }

    private void chooseOfShard(SourceServer source, RespConnection connection) throws IOException {
        var keys = walk == null ? load.ask(stage, node -> walk(node, load.pipelines.size())) : walk;
        walk = keys;
        var own =
                keys.isOver()
                        ? List.<KeyName>of()
                        : load
                                .ask(
                                        stage,
                                        node ->
                                                keys.next(
                                                        node,
                                                        (_, error) -> {
                                                            throw new IOException(error);
                                                        }))
                                .stream()
                                .filter(name -> loader.owns(name.key()))
                                .toList();
        chosen.addAll(own); // all of them are compared if the connection breaks
        if (own.isEmpty()) {
            return;
        }
        source.call(connection, "SELECT", "" + own.getFirst().database());
        for (var name : own) {
            connection.send("EXISTS", name.word());
        }
        connection.flush();
        for (var name : own) {
            if (connection.receive().equals(new Reply.Number(1))) {
                chosen.remove(name);
            }
        }
    }
}
