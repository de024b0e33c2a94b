package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Definitions of search indexes travel with imports, exports, backups and moves.
@Tag("slow")
class IndexTransferTest extends ImportFixture {

    /// Redis 8.8 with RediSearch 2.10 wrote it. Its index `i` has a field of each type.
    private static final Path RDB = Path.of("src/test/resources/io/minidote/cli/search-index.rdb");

    private static final String SHOP =
            """
            FT.CREATE goods PREFIX 1 good: SCHEMA "the shelf" AS shelf TAG SEPARATOR / price NUMERIC SORTABLE;
            FT.ALIASADD shop goods; HSET good:1 "the shelf" toys/sale price 3; HSET good:2 "the shelf" sale price 1;
            HSET good:3 "the shelf" sale price 2; HSET good:4 "the shelf" toys price 0\
            """;

    @Test
    void anRdbFileBringsItsIndex() throws IOException {
        node.run("FT.CREATE i SCHEMA other TAG");
        succeeds(Said.by("import", "--dry-run", RDB.toString()));
        succeeds(node.imports("--replace", RDB));
        hasTheIndexOfTheFile(node);
    }

    @Test
    void commandsChangeIndexesAsAtTheSource() throws IOException {
        succeeds(
                node.imports(
                        commands(
                                "FT._CREATEIFNX flushed SCHEMA t TAG",
                                "FLUSHALL",
                                "_FT._CREATEIFNX kept PREFIX 1 d: SCHEMA t TAG",
                                "FT._CREATEIFNX dropped SCHEMA t TAG",
                                "HSET d:1 t x n 5",
                                "_FT._ALTERIFNX kept SCHEMA ADD n NUMERIC",
                                "FT._ALIASADDIFNX newest dropped",
                                "_FT.ALIASUPDATE newest kept",
                                "FT._DROPINDEXIFX dropped _FORCEKEEPDOCS")));
        assertThat(node.run("FT._LIST").texts()).containsExactly("kept");
        assertThat(found(node, "newest \"@t:{x} @n:[5 5]\"")).containsExactly("d:1");
    }

    @Test
    void aDefinitionThatMinidoteLacksIsListed() throws IOException {
        var file = commands("FT._CREATEIFNX areas SCHEMA shape GEOSHAPE", "SET k v");
        fails(
                Said.by("import", "--dry-run", file.toString()),
                ExitCode.FAILED,
                "'areas'",
                "GEOSHAPE");
        fails(node.imports(file), ExitCode.FAILED, "'areas'", "GEOSHAPE");
        assertThat(node.run("GET k").text()).isEqualTo("v");
    }

    @Test
    void everyShardGetsTheDefinitions() throws IOException {
        var old = closing(NodeInTest.serving(folder.resolve("old"), Map.of()));
        closing(Peer.at(old.port())).run(SHOP);
        var backup = folder.resolve("shop.backup").toString();
        succeeds(Said.by("backup", "--at", "" + old.port(), backup));
        var shards = closing(ShardsInTest.serving(folder.resolve("new"), 2, 1, Map.of()));
        var second = closing(Peer.at(shards.port(1, 0)));

        var follower = Moves.follows(old.port(), shards.port(0, 0));
        Peer.until(() -> follower.isDone() || !Moves.data(shards.node(1, 0)).isEmpty());
        Moves.switches(old.port(), shards.port(0, 0));
        Peer.until(follower::isDone);
        hasTheShop(second);

        succeeds(second.imports("--flush", RDB));
        assertThat(second.run("FT._LIST").texts()).containsExactly("i");
        hasTheIndexOfTheFile(second);

        succeeds(Said.by("restore", "--flush", "--at", "" + second.port(), backup));
        assertThat(second.run("FT._LIST").texts()).containsExactly("goods");
        hasTheShop(second);

        var exported = folder.resolve("shop.rdb");
        var said =
                Said.by(
                        "export",
                        "--allow-skipped",
                        "--at",
                        "" + second.port(),
                        exported.toString());
        succeeds(node.imports(exported));
        var commands =
                said.out()
                        .lines()
                        .filter(line -> line.contains(" FT."))
                        .map(line -> line.substring(line.indexOf("FT.")))
                        .sorted()
                        .toList();
        assertThat(commands).hasSize(2);
        node.run(String.join("; ", commands.reversed()));
        hasTheShop(node);
    }

    private static void hasTheShop(Peer at) throws IOException {
        assertThat(found(at, "shop @shelf:{sale} SORTBY price"))
                .containsExactly("good:2", "good:3", "good:1");
    }

    private static void hasTheIndexOfTheFile(Peer at) throws IOException {
        assertThat(found(at, "i run SORTBY n")).containsExactly("d:9", "d:2");
        assertThat(found(at, "i @t:{y}")).containsExactly("d:1");
        assertThat(
                        found(
                                at,
                                "i \"*=>[KNN 2 @v $v]\" PARAMS 2 v \"%s\" DIALECT 2"
                                        .formatted("\\x00".repeat(8))))
                .containsExactly("d:2", "d:9");
    }

    private static List<String> found(Peer at, String search) throws IOException {
        return at.run("FT.SEARCH " + search + " NOCONTENT").many().stream()
                .skip(1)
                .map(Reply::text)
                .toList();
    }
}
