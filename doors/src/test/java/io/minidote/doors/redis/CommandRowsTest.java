package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.near.NearGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A command's row has all its facts.
class CommandRowsTest {

    private static final String NAME =
            "(([cC]ommand(\\(\\))?|route|row|asked)\\.(name|group|spoken)\\(\\)|keyword\\(0\\)"
                    + "|upper\\((words\\.getFirst\\(\\)|words\\[0]|request\\.word\\(0\\))\\))";

    private static final Pattern BRANCH =
            Pattern.compile(
                    String.join(
                            "|",
                            NAME + "\\.(equals|startsWith|endsWith|contains|matches)",
                            "(switch|contains|equals|get|getOrDefault)\\((\\w+\\.)*" + NAME,
                            "=(\\w+\\.)*" + NAME + ";",
                            "isKeyword\\(0,",
                            "\\.usage\\(\\)"));

    /// Their first words are no commands of this door: those of another server's replication, and
    /// the options of MINIDOTE.WATCH.
    private static final Set<String> OTHER_WORDS = Set.of("CommandReader.java", "ObjectWatch.java");

    private static final CommandGroup NEW =
            new CommandGroup("new", Fact.categories("novel"), Trait.OF_TYPE);

    private static final DoorContext DOOR =
            new DoorContext(
                    RedisDoorOptions.at(0),
                    Replicas.running("a").node("a"),
                    Admin.none(),
                    NodeInfo.none(),
                    Commands.TABLE,
                    NearGroup.NONE);

    private static boolean branches(String source) {
        return BRANCH.matcher(source.replaceAll("\\s", "")).find();
    }

    @Test
    void theDoorDoesNotBranchOnNamesOfCommands() throws IOException {
        var branching = new TreeSet<String>();
        try (var files = Files.walk(Path.of("src/main/java/io/minidote/doors/redis"))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                if (branches(Files.readString(file))) {
                    branching.add(file.getFileName().toString());
                }
            }
        }
        assertThat(branching)
                .as("give the row a Fact or a Trait")
                .containsExactlyInAnyOrderElementsOf(OTHER_WORDS);
    }

    @Test
    void theSearchFindsEachKindOfBranch() {
        assertThat(
                        List.of(
                                "switch (command.name()) {",
                                "route.name().equals(\"dbsize\")",
                                "each.command()\n.group().startsWith(\"s\")",
                                "SECRET.contains(request.keyword(0))",
                                "var name = request.keyword(0);",
                                "command.usage().startsWith(\"bucket\")"))
                .allMatch(CommandRowsTest::branches);
    }

    @Test
    void theTableNamesAFactThatARowLacks() {
        assertLacks(write(Manner.ADDS, Keys.NONE), "the positions of its keys");
        assertLacks(write(Manner.ADDS, Keys.ONE), "the access to its keys");
        assertLacks(write(Manner.WAITS, Keys.ONE.as(KeyAccess.CHANGED)), "the limit of its wait");
        assertLacks(
                NEW.read("new.do key", Manner.READS, Keys.ONE, "", (_, _) -> Answer.OK),
                "an estimate of its work");
    }

    @Test
    void aNewGroupBringsItsCategoryOfRights() {
        var row = write(Manner.ADDS, Keys.ONE.as(KeyAccess.CHANGED));
        var known = new CommandTable(List.of(row)).known();
        assertThat(known.categories()).startsWith("keyspace").endsWith("novel");
        assertThat(known.in("novel")).containsExactly("new.do");
    }

    /// Without the trait, a command could reach the bucket with the passwords.
    @Test
    void minidotesOwnCommandsAreKnownToNameBuckets() {
        assertThat(Commands.ALL)
                .filteredOn(row -> !(row.action() instanceof Command.Action.Contain))
                .allMatch(
                        row -> row.has(Trait.NAMES_BUCKETS) == row.name().startsWith("minidote."));
    }

    @Test
    void namesThatAreSpeltLikeOptionsAreNoOptions() {
        assertThat(
                        List.of(
                                "LMPOP 2 a LEFT RIGHT",
                                "BLMPOP 0 2 LEFT a RIGHT COUNT 2",
                                "LMPOP 1 a left COUNT 2",
                                "ZMPOP 2 a MIN MAX"))
                .extracting(CommandRowsTest::request)
                .extracting(request -> request.command().event().naming().apply(request, "lrem"))
                .containsExactly("rpop", "rpop", "lpop", "zpopmax");
        assertThat(
                        List.of(
                                "XREADGROUP GROUP block c STREAMS block >",
                                "XREADGROUP BLOCK 5 GROUP g c STREAMS k >",
                                "XREADGROUP GROUP g streams BLOCK 5 STREAMS k >"))
                .extracting(CommandRowsTest::request)
                .extracting(request ->
                        request.command().fact(Fact.Waiting.class).mayBlock().test(request))
                .containsExactly(false, true, true);
    }

    private static Request request(String line) {
        var words = Stream.of(line.split(" ")).map(Bytes::of).toArray(Bytes[]::new);
        return new Request(Bytes.of(0), words, 0, DOOR, Optional.empty());
    }

    private static Command write(Manner manner, Keys keys) {
        return NEW.write("new.do key", manner, keys, "", "", (_, _) -> Answer.OK);
    }

    private static void assertLacks(Command row, String fact) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new CommandTable(List.of(row)))
                .withMessageStartingWith("the row of NEW.DO lacks " + fact);
    }
}
