package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A replay takes its time by elements, also if one short update has many of them.
class ChangedElementsTest {

    @Test
    void eachElementCountsAtItsOriginAndAtPeers() {
        var cluster = Cluster.running("a", "b");
        cluster.settle();
        var before = cluster.machine("a").replica.changedElements();
        var atPeer = cluster.machine("b").replica.changedElements();
        var set = new Key<>(Bytes.of("0"), Bytes.of("set"), AddWinsSet.TYPE);
        var elements = IntStream.range(0, 300).mapToObj(i -> Bytes.of("e" + i)).toList();

        cluster.machine("a").update(new Change<>(set, new AddWinsSet.Operation.Add(elements)));
        cluster.deliverAll();

        assertThat(cluster.machine("a").replica.changedElements() - before).isEqualTo(300);
        assertThat(cluster.machine("b").replica.changedElements() - atPeer).isEqualTo(300);
    }
}
