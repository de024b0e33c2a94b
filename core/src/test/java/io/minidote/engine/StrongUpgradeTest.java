package io.minidote.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.state.Location;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Strong writes while b and c run a release without documents.
class StrongUpgradeTest extends StrongScenario {

    StrongUpgradeTest() {
        super(mixed());
    }

    private static Cluster mixed() {
        var cluster = new Cluster("a", "b", "c");
        cluster.machines.forEach((name, machine) -> {
            cluster.releases.put(name, Release.LEVEL_TWO);
            machine.restart();
        });
        cluster.settle();
        cluster.releases.put("a", Release.ANNOUNCED);
        cluster.machine("a").restart();
        cluster.settle();
        return cluster;
    }

    @Test
    void theGroupWritesNoEffectThatAMemberCannotRead() {
        assertThat(a.view.level()).isEqualTo(2);
        var key = new Location(BUCKET, Bytes.of("s:cart")).object(JsonDocument.TYPE);
        var create = new JsonOperation.Create(JsonPlace.ROOT, JsonText.of("[]"));
        var document = update(a, Change.all(List.of(new Change<>(key, create))));
        var number = send(a, "s:count");
        pass(500);

        assertThat(document.get()).isEqualTo("Refused");
        assertThat(c.view.read(key).exists()).isFalse();
        assertThat(number.get()).isEqualTo("1");
    }
}
