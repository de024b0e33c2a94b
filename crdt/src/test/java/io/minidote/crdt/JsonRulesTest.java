package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of documents as examples.
class JsonRulesTest {

    private static JsonSites sites(String start) {
        var sites = new JsonSites();
        sites.a.run(start.equals("-") ? "" : "assign [] " + start);
        sites.settle();
        return sites;
    }

    /// The operations of b are the newer ones.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                            {}        | assign [] {'a':1}        | assign [] {'b':2}        | {'b':2}
                            {}        | assign ['p'] [1]         | assign ['p'] 'x'         | {'p':'x'}
                            {}        | assign ['p'] 1           | create ['p'] 2           | {'p':1}
                            {}        | create ['p'] 1           | create ['p'] 2           | {'p':1}
                            {'a':1}   | assign [] {'c':3}        | assign ['b'] 2           | {'c':3,'b':2}
                            {'a':1}   | assign ['b'] 2           | assign [] {'c':3}        | {'c':3,'b':2}
                            [1]       | insert [] -1 2           | assign [] [7,8]          | [7,8,2]
                            [{'n':1}] | increment [0,'n'] 1      | assign [] [{'n':7}]      | [{'n':7}]
                            {'p':{}}  | remove ['p']             | assign ['p','q'] 1       | {}
                            {'p':1}   | assign ['p'] 2           | remove ['p']             | {'p':2}
                            {'p':1}   | assign ['q'] 2           | clear []                 | {'q':2}
                            [1]       | insert [] 0 2            | clear []                 | [2]
                            1         | increment [] 2           | increment [] 0.5         | 3.5
                            {'n':1}   | increment ['n'] 2        | assign [] {'n':10}       | {'n':12}
                            {'n':1}   | increment ['n'] 2        | assign ['n'] 'x'         | {'n':'x'}
                            false     | toggle []; toggle []     | toggle []                | true
                    {}        | merge [] {'u':5}         | merge [] {'u':{'b':1}}   | {'u':{'b':1}}
                    {}        | merge [] {'u':{'b':1}}   | merge [] {'u':5}         | {'u':5}
                    {}        | assign ['u'] [5]         | merge ['u'] {'b':1}      | {'u':{'b':1}}
                    {}        | assign ['u'] {'a':5}     | merge [] {'u':{'b':1}}   | {'u':{'a':5,'b':1}}
                    {'u':0}   | assign ['u'] {'a':5}     | merge [] {'u':{'b':1}}   | {'u':{'a':5,'b':1}}
                    {}        | merge [] {'u':{'b':1}}   | assign [] {'u':5}        | {'u':{'b':1}}
                    {}        | merge [] {'u':{'b':1}}   | assign [] {'u':{'a':5}}  | {'u':{'a':5,'b':1}}
                    -         | merge [] 5               | merge [] {'b':1}         | {'b':1}
                    -         | create [] {'a':5}        | merge [] {'b':1}         | {'a':5,'b':1}
                    {'n':0}   | increment ['n'] 5; assign ['n'] 0 | assign ['n'] 0  | {'n':0}
                            true      | toggle []                | toggle []                | false
                            -         | merge [] {'o':{'a':1}}   | merge [] {'o':{'b':null}} | {'o':{'a':1,'b':null}}
                            [0,9]     | insert [] 1 1; insert [] 2 2 | insert [] 1 3; insert [] 2 4 | [0,1,2,3,4,9]
                            []        | insert [] 0 2; insert [] 0 1 | insert [] 0 4; insert [] 0 3 | [1,2,3,4]
                            [{'n':1}] | remove [0]               | assign [0,'n'] 2         | []
                            [1]       | remove [0]               | assign [0] 2             | []
                            [1,2,3]   | trim [] 2 3              | insert [] 1 7            | [7,3]
                            9223372036854775806 | increment [] 1 | increment [] 1           | 9223372036854775807
                            9223372036854775808 | increment [] 1 | increment [] 2           | 9223372036854775811
                            1         | increment [] -1          | assign [] 18446744073709551615 | 18446744073709551614
                            - | create [] {'l':[],'n':0}; insert ['l'] -1 'x'; increment ['n'] 1 \
                              | create [] {'l':[],'n':0}; insert ['l'] -1 'y'; increment ['n'] 1 | {'l':['x','y'],'n':2}
                    """)
    void concurrentOperations(String start, String atA, String atB, String result) {
        var sites = sites(start);
        sites.a.run(atA);
        sites.b.run(atB);
        var merged = sites.a.state.merge(sites.a.clock, sites.b.state, sites.b.clock);
        sites.exchange();
        assertThat(List.of(sites.b.state, merged)).containsOnly(sites.a.state);
        assertThat(sites.a.text()).isEqualTo(result.replace('\'', '"'));
        sites.settle();
        assertThat(sites.a.text()).isEqualTo(result.replace('\'', '"'));
        assertThat(sites.a.state.isUnstable()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    assign ['x','y'] 1     | $.x.y does not exist, and is no member of an existing object
                    assign ['l',1] 1       | $.l[1] does not exist
                    increment ['s'] 1      | $.s has the type string, but the operation needs the type number
                    toggle ['é']           | $["é"] has no value
                    increment ['n'] 1      | $.n is 9223372036854775807, and with 1 the result is not a number
                    raise ['n'] 1e300      | the result is not a number
                    insert ['l'] 2 0       | $.l has 1 elements, so the index 2 is out of bounds
                    append ['s'] 1         | only a JSON string can be appended, not 1
                    """)
    void aRefusalNamesThePlaceAndTheCause(String operation, String why) {
        var sites = sites("{'l':[0],'s':'','n':9223372036854775807}");
        assertThat(sites.a.update(JsonSites.operation(operation)).toString()).contains(why);
        assertThat(sites.a.unsent).isEmpty();
    }

    @Test
    void noOperationMakesADocumentOf128Levels() {
        var deep = "[".repeat(126) + "]".repeat(126);
        var sites = sites("{'l':[],'o':{}}");
        sites.a.run("assign ['x'] " + deep);
        for (var words :
                List.of(
                        "assign ['o','x'] " + deep,
                        "insert ['l'] 0 " + deep,
                        "merge ['o'] {'x':" + deep + "}")) {
            assertThat(sites.a.update(JsonSites.operation(words)).toString())
                    .contains("recursion limit exceeded");
        }
    }

    /// The value that is shown is not stable yet when its first rival is.
    @Test
    void theNewestAssignmentStillWinsAfterAnOlderOneIsStable() {
        var sites = sites("{}");
        sites.a.run("assign ['p'] 1");
        var stable = sites.a.clock;
        sites.a.run("assign ['p'] 2");
        sites.b.run("assign ['p'] 3");

        sites.b.apply(sites.a.unsent.removeFirst());
        sites.b.state = sites.b.state.stabilize(stable);
        sites.exchange();

        assertThat(List.of(sites.a.text(), sites.b.text())).containsOnly("{\"p\":3}");
    }

    @Test
    void aNameIsUtf8() {
        var place = JsonPlace.ROOT.member(Bytes.copyOf(new byte[] {(byte) 0xFF}));
        assertThat(sites("{}").a.update(new JsonOperation.Assign(place, JsonText.NULL)).toString())
                .contains("not UTF-8");
    }

    @Test
    void operationsInOneEffectReferToTheDocumentBefore() {
        var sites = sites("{'l':[0,1,2,3],'o':{'o':{'n':1}},'n':1}");
        var all = new ArrayList<JsonOperation>();
        for (var words :
                "remove ['l',0]; remove ['l',2]; assign ['o'] {'o':5}; assign ['o','o','n'] 6; increment ['n'] 1"
                        .split("; ", -1)) {
            all.add(JsonSites.operation(words));
        }
        sites.a.update(new JsonOperation.All(all));
        sites.settle();
        assertThat(sites.b.text()).isEqualTo("{\"l\":[1,3],\"o\":{\"o\":5},\"n\":2}");
    }

    /// The second column is the effect of a forgotten replica, which had not seen the third.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'n':1} | increment ['n'] 2 | increment ['n'] 4 | reissued
                    {'n':1} | assign ['m'] 2    | assign ['n'] 4    | reissued
                    {'n':1} | remove ['n']      | assign ['m'] 4    | reissued
                    {'o':{}} | remove ['o']     | assign ['o','n'] 2 | reissued
                    {'n':1} | remove ['n']      | assign ['n'] 4    | skipped
                    {'n':1} | assign ['n'] 2    | assign ['n'] 4    | skipped
                    {'o':{}} | assign ['o','n'] 2 | remove ['o']    | skipped
                    {'n':1} | assign [] {}      | assign ['m'] 4    | refused
                    """)
    void reissuedEffects(String start, String lost, String meanwhile, String result) {
        var sites = sites(start);
        sites.a.run(lost);
        sites.b.run(meanwhile);
        sites.b.stabilize();
        var sent = sites.a.unsent.getFirst();
        var original = Originals.of(sent.stamp()::saw, sent.stamp().time());
        assertThat(
                        switch (sites.b.state.again(sent.effect(), original)) {
                            case Prepared.Effect<JsonEffect> _ -> "reissued";
                            case Prepared.Nothing<JsonEffect> _ -> "skipped";
                            case Prepared.Refused<JsonEffect> _ -> "refused";
                        })
                .isEqualTo(result);
    }

    /// The creation of the document may have been listed.
    @Test
    void aSkippedEditOfAMissingDocumentIsNoted() {
        var sites = sites("1");
        sites.a.run("increment [] 1");
        var sent = sites.a.unsent.getFirst();
        var notes = new ArrayList<String>();
        var original = Originals.of(sent.stamp()::saw, sent.stamp().time(), notes::add);

        assertThat(JsonDocument.TYPE.empty().again(sent.effect(), original))
                .isInstanceOf(Prepared.Nothing.class);
        assertThat(notes).singleElement().asString().endsWith("not repeated");
    }

    /// The cluster inserts between its newest elements, until it has shortened their keys.
    @Test
    void anInsertThatAShorteningHasMisplacedIsNoted() {
        var shared = 12;
        var misplaced = 0;
        for (var index = 0; index <= shared + 2; index++) {
            var sites = sites("[0,0]");
            for (var i = 0; i < shared; i++) {
                sites.b.run("insert [] %d 0".formatted(1 + (i + 1) / 2));
            }
            sites.settle();
            sites.a.run("insert [] %d 7".formatted(index));
            for (var i = shared; i < 600; i++) {
                sites.b.run("insert [] %d 1".formatted(1 + (i + 1) / 2));
                sites.b.stabilize();
            }
            var sent = sites.a.unsent.getFirst();
            var notes = new ArrayList<String>();
            var original = Originals.of(sent.stamp()::saw, sent.stamp().time(), notes::add);

            var again = (Prepared.Effect<JsonEffect>) sites.b.state.again(sent.effect(), original);

            var text = sites.b.state.apply(again.effect(), original.stamp()).value().text();
            if (!text.replace(",1", "").equals(sites.a.text())) {
                misplaced++;
                assertThat(notes).as("index %d", index).hasSize(1);
            } else if (index == 0 || index == shared + 2) {
                assertThat(notes).isEmpty();
            }
        }
        assertThat(misplaced).isPositive();
    }

    @Test
    void aReissuedAssignmentReplacesAnOlderOne() {
        var sites = sites("{}");
        sites.b.run("assign [] {'old':[1]}");
        sites.a.run("assign [] {}");
        var sent = sites.a.unsent.getFirst();
        assertThat(
                        sites.b.state.again(
                                sent.effect(), Originals.of(sent.stamp()::saw, new HybridTime(99))))
                .isInstanceOf(Prepared.Effect.class);
    }

    /// A node of that release applies the same effects, and must get the same result.
    @Test
    void aPlainIncrementRoundsAConcurrentGreatInteger() {
        var sites = sites("1");
        sites.level = Capability.PLAIN_LEVEL;
        sites.a.run("increment [] 1");
        sites.b.run("assign [] 9223372036854775808");
        sites.exchange();
        assertThat(sites.a.text()).isEqualTo("9.223372036854776e18");
    }
}
