package io.minidote.benchmark.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// The work of a merge is in proportion to its updates. The work is counted in allocated bytes.
///
/// `-Dminidote.types=json,list` chooses types, and `-Dminidote.pair=TEXT` the pairs with that text.
class PartitionsTest {

    private static final int FEW = Integer.getInteger("minidote.steps", 50);

    /// For four times the steps. Quadratic work approaches 16; the trees grow a little deeper.
    private static final double MOST = 6.5;

    /// A repeated deletion meets all concurrent updates again, so most faults show against it.
    @TestFactory
    Stream<DynamicTest> workAgainstDeletionsGrowsWithTheSteps() {
        return eachType(PartitionsTest::hasDeletion);
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> workOfTheOtherPairsGrowsWithTheSteps() {
        return eachType(pair -> !hasDeletion(pair));
    }

    private static boolean hasDeletion(Pair pair) {
        return pair.first().endsWith("; DEL $k") || pair.second().endsWith("; DEL $k");
    }

    private static Stream<DynamicTest> eachType(Predicate<Pair> pairs) {
        var chosen = List.of(System.getProperty("minidote.types", "").split(",", -1));
        return TypeSteps.all().stream()
                .filter(type -> chosen.contains("") || chosen.contains(type.name()))
                .map(type -> DynamicTest.dynamicTest(type.name(), () -> check(type, pairs)));
    }

    private static void check(TypeSteps type, Predicate<Pair> chosen) {
        var partitions = new Partitions(type, Partitions.ALLOCATION);
        var slow = new ArrayList<String>();
        var pairs = partitions.pairs().stream().filter(chosen).toList();
        assertThat(pairs).isNotEmpty();
        for (var pair : pairs) {
            if (pair.toString().contains(System.getProperty("minidote.pair", ""))) {
                var growth = partitions.growth(pair, FEW, 4 * FEW, 2 * MOST);
                if (growth > MOST) {
                    // The work of a step grows while the first nodes of a tree fill.
                    growth = partitions.growth(pair, 8 * FEW, 32 * FEW, MOST + 1);
                }
                if (growth > MOST) {
                    slow.add("%n%4.1f %s".formatted(growth, pair));
                }
            }
        }
        assertThat(String.join("", slow)).as("the growth of %s", type).isEmpty();
    }

    @Test
    void everyStepWritesWithoutAnError() {
        var wrong = new ArrayList<String>();
        for (var type : TypeSteps.all()) {
            var partitions = new Partitions(type, Partitions.ALLOCATION);
            for (var step : type.steps()) {
                var site = partitions.sample(step);
                if (!site.errors.isEmpty() || site.log.size() < 2) {
                    wrong.add("%s, %s: %s".formatted(type, step, site.errors));
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void everyWriteCommandHasAStep() {
        var commands =
                TypeSteps.all().stream()
                        .flatMap(type -> type.steps().stream())
                        .flatMap(step -> Stream.of(step.split("; ", -1)))
                        .toList();
        assertThat(Commands.ALL)
                .filteredOn(row -> row.action() instanceof Command.Action.Write)
                .filteredOn(row -> row.has(Trait.OF_TYPE) || row.group().equals("generic"))
                .extracting(Command::spoken)
                .filteredOn(name -> commands.stream().noneMatch(it -> it.startsWith(name + " ")))
                .isEmpty();
    }
}
