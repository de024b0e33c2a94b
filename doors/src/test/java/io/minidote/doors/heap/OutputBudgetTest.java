package io.minidote.doors.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Time passes when the test says so.
class OutputBudgetTest {

    private long nanos;
    private final OutputBudget output =
            new OutputBudget(100, 100, 100_000_000, () -> nanos, _ -> {});
    private final List<String> dropped = new ArrayList<>();

    private OutputBudget.Share client(String name) {
        var share = output.share(_ -> dropped.add(name));
        share.enter();
        return share;
    }

    private void pass(long seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void aClientThatReadsStaysAlthoughMostWaitsForIt() {
        var silent = client("silent");
        var reader = client("reader");
        silent.waits(40);
        reader.waits(50);
        pass(5);
        reader.taken(10);
        reader.waits(25);
        assertThat(dropped).containsExactly("silent");
    }

    @Test
    void aClientThatLeavesLittleStays() {
        var idle = client("idle");
        var silent = client("silent");
        idle.waits(2);
        pass(60);
        silent.waits(90);
        pass(1);
        client("reader").waits(30);
        assertThat(dropped).containsExactly("silent");
    }

    @Test
    void ofClientsThatReadTheOneWithTheMostIsDropped() {
        var one = client("one");
        var other = client("other");
        one.waits(40);
        other.waits(50);
        one.waits(20);
        assertThat(dropped).containsExactly("one");
        assertThat(other.bytes()).isEqualTo(50);
    }

    @Test
    void aFeedIsDroppedBeforeAnOlderReplyUnlessThatHasWaitedLong() {
        var reply = client("reply");
        reply.waits(60);
        for (var name : List.of("early feed", "late feed")) {
            pass(3);
            var feed = client(name);
            feed.markResumable();
            feed.waits(60);
            feed.close();
        }
        assertThat(dropped).containsExactly("early feed", "reply");
    }

    @Test
    void aClosedShareCountsNothing() {
        var closed = client("closed");
        client("open").waits(10);
        closed.waits(40);
        closed.close();
        closed.waits(500);
        closed.taken(40);
        closed.close();
        assertThat(output.bytes()).isEqualTo(10);
        assertThat(closed.bytes()).isZero();
        assertThat(dropped).isEmpty();
    }

    @Test
    void moreThanTheExcessCanBeFreedAtATime() {
        var together = new ArrayList<Integer>();
        var budget = new OutputBudget(100, 75, 1, () -> nanos, together::add);
        for (var i = 0; i < 6; i++) {
            var share = budget.share(_ -> {});
            share.enter();
            share.waits(20);
        }
        assertThat(together).containsExactly(3);
    }

    @Test
    void withoutAPauseTheNewestOutputStaysAlthoughItIsTheLongest() {
        var budget = new OutputBudget(100, 75, 1, () -> nanos++, _ -> {});
        for (var bytes : List.of(30, 31, 32, 33)) {
            var share = budget.share(_ -> dropped.add("" + bytes));
            share.enter();
            share.waits(bytes);
        }
        assertThat(dropped).containsExactly("30", "31");
    }
}
