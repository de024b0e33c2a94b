package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node prunes updates that no other member has, is forgotten, and returns.
@Tag("slow")
class PrunedReturnTest {

    private static final Bytes BUCKET = Bytes.of("bucket");

    @TempDir private Path folder;

    private static Change<?, ?, ?> string(String key, StringValue.Operation operation) {
        return new Change<>(new Key<>(BUCKET, Bytes.of(key), StringValue.TYPE), operation);
    }

    private static Change<?, ?, ?> assign(String key, String value) {
        return string(key, new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> set(String key, AddWinsSet.Operation operation) {
        return new Change<>(new Key<>(BUCKET, Bytes.of(key), AddWinsSet.TYPE), operation);
    }

    private static void write(Node node, Change<?, ?, ?>... changes) {
        assertThat(Nodes.update(node, VectorClock.EMPTY, changes))
                .isInstanceOf(Response.Updated.class);
    }

    @Test
    void theSuccessorListsTheKeysThatLackThem() throws IOException {
        try (var nodes =
                new Nodes(folder, "a", "c")
                        .with(Setting.SNAPSHOT_LOG_BYTES, 1L << 20)
                        .with(Setting.LOG_RETENTION_BYTES, 1L << 20)
                        .openAll()) {
            var a = nodes.get("a");
            var c = nodes.get("c");
            var before = c.storage().replica();
            var two = List.of(Bytes.of(1), Bytes.of(2));
            write(
                    a,
                    assign("same", "1"),
                    assign("changed-by-a", "1"),
                    assign("deleted-by-a", "1"),
                    assign("lost-change", "1"),
                    set("lost-deletion", new AddWinsSet.Operation.Add(two)),
                    set("lost-removal", new AddWinsSet.Operation.Add(two)));
            await().atMost(LONG).until(() -> c.view().clock().covers(a.view().clock()));

            told(c, "cut", "a");
            var increment = string("lost-increment", new StringValue.Operation.Increment(7));
            write(
                    c,
                    increment,
                    assign("lost-key", "2"),
                    assign("lost-change", "2"),
                    set("lost-deletion", new AddWinsSet.Operation.Reset()),
                    set("lost-removal", new AddWinsSet.Operation.Remove(List.of(Bytes.of(1)))));
            var last = c.view().clock().get(before);
            for (var i = 0; i < 5000 && c.loop().log().wholeFrom(before) <= last; i++) {
                write(c, assign("padding", "x".repeat(200_000)));
            }
            write(c, increment, assign("repeated", "3"));
            write(
                    a,
                    assign("changed-by-a", "4"),
                    assign("new-at-a", "4"),
                    string("deleted-by-a", new StringValue.Operation.Reset()));
            nodes.close("c");
            await().atMost(LONG)
                    .until(() ->
                            Nodes.ask(a, "forget", "c", "--force")
                                    instanceof Administration.Answer.Told);

            nodes.open("c");
            var notes =
                    nodes.data("c")
                            .resolve(
                                    "aside/c-%016x/done-again.txt".formatted(before.incarnation()));
            await().atMost(LONG).until(() -> Files.exists(notes));
            assertThat(Files.readString(notes))
                    .contains(
                            "were pruned",
                            "lost-increment",
                            "lost-key",
                            "lost-change",
                            "lost-deletion",
                            "lost-removal")
                    .doesNotContain("/same", "-by-a", "new-at-a", "/repeated");
        }
    }
}
