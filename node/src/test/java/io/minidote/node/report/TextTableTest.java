package io.minidote.node.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextTableTest {

    @Test
    void columnsAreAsWideAsTheirWidestWordAndNumbersStandAtTheRight() {
        var table =
                new TextTable("replica", "state", "updates")
                        .row("n1#8f2e61c0", "member", "5")
                        .row("n2", "unknown", "1,200");
        assertThat(table)
                .hasToString(
                        """
                        replica      state    updates
                        n1#8f2e61c0  member         5
                        n2           unknown    1,200\
                        """);
    }

    @Test
    void columnsInWhichNothingIsSaidAreLeftOut() {
        assertThat(new TextTable("a", "b", "c").row("x", "", "z")).hasToString("a  c\nx  z");
    }
}
