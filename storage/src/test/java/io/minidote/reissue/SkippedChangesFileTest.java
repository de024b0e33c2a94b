package io.minidote.reissue;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.storage.ArrayDisk;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SkippedChangesFileTest {

    @Test
    void aLaterStartKnowsOnlyTheCompleteEntries() throws IOException {
        var replica = new ReplicaId("a", 1);
        var text =
                "title:\n    %1$s:7 %2$s\n    %1$s:70000 short\n\ntitle:\n    %1$s:9 half\n"
                        .formatted(replica, "ä\r".repeat(100_000));
        var disk = new ArrayDisk();
        disk.create("done-again.txt.new", 0).write(0, StandardCharsets.UTF_8.encode(text));

        try (var file = new SkippedChangesFile(disk)) {
            assertThat(
                            LongStream.range(1, 140_000)
                                    .filter(counter -> file.have(new Dot(replica, counter))))
                    .containsExactly(7L, 70_000L);
            file.finish(replica, "all are repeated");
        }

        var bytes = ByteBuffer.allocate(400_000);
        disk.open(SkippedChangesFile.FILE).read(0, bytes);
        assertThat(StandardCharsets.UTF_8.decode(bytes.flip()).toString())
                .contains(" short\n\n" + replica + " was forgotten.")
                .doesNotContain("half");
    }

    @Test
    void anEntryWithALostBlockListsNothing() throws IOException {
        var replica = new ReplicaId("a", 1);
        var text =
                "title:\n    %1$s:7 first%2$s third\n\ntitle:\n    %1$s:10 whole\n\n"
                        .formatted(replica, "\0".repeat(512));
        var disk = new ArrayDisk();
        disk.put("done-again.txt.new", text.getBytes(StandardCharsets.UTF_8));

        try (var file = new SkippedChangesFile(disk)) {
            assertThat(file.have(new Dot(replica, 7))).isFalse();
            assertThat(file.have(new Dot(replica, 10))).isTrue();
        }
    }

    @Test
    void theTextOfAUserStaysInItsLineAndControlsNoTerminal() throws IOException {
        var text = "é\n\n    a:9 \r\u001b[2J\u009b\u2028\u202e";
        var escaped = "é\\n\\n    a:9 \\u000d\\u001b[2J\\u009b\\u2028\\u202e\n";
        var replica = new ReplicaId("a", 1);
        var effect =
                new Effect<>(
                        0,
                        new Key<>(Bytes.of("bucket"), Bytes.of("set"), AddWinsSet.TYPE),
                        new AddWinsSet.Operation.Add(List.of(Bytes.of("x"))));
        Transaction changes = new Transaction.Changes(List.of(effect));
        var none = VectorClock.EMPTY;
        var disk = new ArrayDisk();

        try (var file = new SkippedChangesFile(disk);
                var created = new CreatedKeysFile(disk)) {
            file.putAside(
                    new Tagged<>(new Dot(replica, 1), 1, none, none, HybridTime.ZERO, changes),
                    Map.of(0, text));
            file.addEntry("keys:", List.of(text));
            created.add(List.of(text));
            file.finish(replica, "all are listed");
        }

        assertThat(StandardCharsets.UTF_8.decode(disk.read(SkippedChangesFile.FILE)).toString())
                .contains(": " + escaped, "keys:\n    " + escaped);
        assertThat(StandardCharsets.UTF_8.decode(disk.read(CreatedKeysFile.FILE)).toString())
                .isEqualTo(escaped);
    }

    @Test
    void theSummaryOfALaterSuccessorReplacesTheEarlierOne() throws IOException {
        var disk = new ArrayDisk();
        for (var counts : List.of("1000000 changes were replayed", "1 was")) {
            try (var file = new SkippedChangesFile(disk)) {
                file.incomplete(new Dot(new ReplicaId("a", 1), 3));
                file.finish(new ReplicaId("a", 1), counts);
            }
        }

        assertThat(StandardCharsets.UTF_8.decode(disk.read(SkippedChangesFile.FILE)).toString())
                .containsOnlyOnce("its beginning was pruned")
                .containsOnlyOnce("was forgotten")
                .contains("1 was.")
                .doesNotContain("replayed");
    }
}
