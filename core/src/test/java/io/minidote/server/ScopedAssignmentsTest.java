package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Change;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Input;
import io.minidote.scope.EdgeScope;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules for whole values hold at edges that get only some effects of a transaction.
class ScopedAssignmentsTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private final Cluster cluster = new Cluster("a", "b");
    private final EdgeLinks links = marking(cluster);
    private final Machine hub = cluster.machine("a");

    private static EdgeLinks marking(Cluster cluster) {
        cluster.expiring = ExpirySettings.USUAL;
        cluster.machines.values().forEach(Machine::restart);
        return new EdgeLinks(cluster);
    }

    private Machine edge(String name, String access) {
        var scope = EdgeScope.parse(List.of(access, "b/shop:*"));
        hub.ask(id -> new Input.Grant(id, name, scope));
        links.pass(300);
        return links.add(name, "", "a");
    }

    private static Change<?, ?, ?> add(String key, String element) {
        return new Change<>(
                new Key<>(BUCKET, Bytes.of(key), AddWinsSet.TYPE),
                new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    private static Change<?, ?, ?> note(String key, Replacements.Operation operation) {
        return new Change<>(new Key<>(BUCKET, Bytes.of(key), Replacements.TYPE), operation);
    }

    private static Change<?, ?, ?> save(String key) {
        return new Change<>(
                new Key<>(BUCKET, Bytes.of(key), JsonDocument.TYPE),
                new JsonOperation.Assign(JsonPlace.ROOT, JsonText.of("1")));
    }

    private static Object elements(Machine at, String key) {
        return at.value(new Key<>(BUCKET, Bytes.of(key), AddWinsSet.TYPE));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theNewerValueStaysAlone(boolean isOlderAtEdge, boolean asState) {
        var writer = edge("x", "write");
        var reader = edge("y", "read");
        var older = isOlderAtEdge ? writer : hub;
        var newer = isOlderAtEdge ? hub : writer;
        var whole = Replacements.Operation.WHOLE;
        var foreign = add(isOlderAtEdge ? "shop:other" : "foreign", "1");
        links.disconnect("x");
        older.update(foreign, add("shop:set", "old"), note("shop:set", whole));
        older.update(foreign, add("shop:document", "old"), note("shop:document", whole));
        older.update(
                foreign,
                add("shop:ended", "old"),
                new Change<>(
                        new Key<>(BUCKET, Bytes.of("shop:ended"), Expiry.TYPE),
                        new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + 800)));
        links.pass(1_500);
        foreign = add(isOlderAtEdge ? "foreign" : "shop:other", "1");
        newer.update(foreign, add("shop:set", "new"), note("shop:set", whole));
        newer.update(
                foreign,
                save("shop:document"),
                note("shop:document", Replacements.Operation.DOCUMENT));
        newer.update(foreign, add("shop:ended", "new"));
        var expected = elements(newer, "shop:set");
        if (asState) {
            hub.prune();
            cluster.machine("b").prune();
        }
        links.connect("x", "a");
        links.pass(40_000);

        for (var at : List.of(hub, cluster.machine("b"), writer, reader)) {
            assertThat(elements(at, "shop:set")).as("%s", at.id).isEqualTo(expected);
            assertThat(elements(at, "shop:ended")).as("%s", at.id).isEqualTo(expected);
            assertThat(at.view.types(BUCKET, Bytes.of("shop:document")))
                    .as("%s", at.id)
                    .containsExactly(JsonDocument.TYPE);
        }
    }
}
