package io.minidote.migration.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.client.SlotOwner;
import io.minidote.limit.Limit;
import io.minidote.state.Location;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class BackupSelectionTest {

    @Test
    void aWindowOfARateLimitComesFromTheShardOfItsName() {
        var shards =
                SlotOwner.parse(
                        "a h:1 master - 0 0 1 connected 0-8191\nb h:2 master - 0 0 1 connected 8192-16383");
        var limit =
                new Limit(new Location(Bytes.of("0"), Bytes.of("foo")), 10, 1_000); // slot 12182
        var key = new Limit.Window(limit, 0).location().key();
        var entry =
                new BackupFile.Entry(
                        Limit.BUCKET.text(),
                        new String(key.toArray(), StandardCharsets.ISO_8859_1),
                        0,
                        "");
        var selection = new BackupSelection(new PrintWriter(new StringWriter()));

        assertThat(shards).map(shard -> selection.takes(entry, shard)).containsExactly(false, true);
    }
}
