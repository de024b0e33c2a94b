package io.minidote.migration.move;

import io.minidote.migration.move.Stopped.Cause;
import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Copies the old database, and carries its changes until the switch.
final class Following {

    /// The longest time for which a node may be unreachable.
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// The pause between two rounds, in which the changes of a key add up to one.
    private static final Duration GATHERING = Duration.ofMillis(20);

    static final Duration RETRY = Duration.ofMillis(200);

    /// Further gaps show that two importers read different members of a shard.
    private static final int MOST_GAPS = 3;

    private final Pair pair;
    private final Consumer<String> note;

    /// Whether it may take the move over from the importer at another member.
    private boolean mayClaim = true;

    private boolean hasBegun;
    private long workedAt = System.nanoTime();
    private int gaps;
    private String noted = "";

    Following(Pair pair, Consumer<String> note) {
        this.pair = pair;
        this.note = note;
    }

    /// Returns when the database has moved.
    void run(boolean flush) throws Stopped, InterruptedException {
        if (!pair.hasMoved() && !pair.hasArrived()) {
            pair.check(flush);
            if (flush) {
                var _ = pair.from().call(List.of(Member.MOVE, "DROP"));
            }
        }
        while (true) {
            try {
                if (pair.hasMoved()) {
                    return;
                }
                if (isReady()) {
                    follow();
                }
                workedAt = System.nanoTime();
            } catch (Stopped stopped) {
                pair.close();
                recover(stopped);
            }
            Thread.sleep(RETRY);
        }
    }

    /// Makes the members that it has reached take the data, unless a switch is under way.
    private boolean isReady() throws Stopped {
        var id = pair.id();
        var targets = pair.to().states();
        if (targets.stream().anyMatch(state -> state.is(id, Phase.SEALED, Phase.ARRIVED))
                || pair.from().states().stream().anyMatch(state -> state.is(id, Phase.HELD))) {
            noteOnce(
                    "a switch is under way; if it was interrupted, repeat minidote import --switch");
            return false;
        }
        if (hasBegun && !targets.stream().allMatch(state -> state.is(id, Phase.FILLING))) {
            throw new Stopped("the move was abandoned");
        }
        if (!targets.stream().allMatch(it -> it.is(id, Phase.FILLING) && it.number("leads") == 1)) {
            if (!mayClaim) {
                throw new Stopped("another minidote import continues the move at other members");
            }
            pair.claim(new Deadline("", PATIENCE));
        }
        hasBegun = true;
        mayClaim = false;
        return true;
    }

    /// Ends only by an exception.
    private void follow() throws Stopped, InterruptedException {
        var carrier = new Carrier(pair, note);
        var caughtUp = System.nanoTime();
        var report = new Deadline("", Duration.ZERO);
        while (true) {
            var began = System.nanoTime();
            var hasCarried = carrier.carry();
            workedAt = System.nanoTime();
            noted = "";
            if (carrier.isCaughtUp()) {
                caughtUp = began;
            }
            if (report.isOver()) {
                report = new Deadline("", Carrier.REPORT_EVERY);
                report(carrier, Duration.ofNanos(workedAt - caughtUp));
            }
            if (!hasCarried || carrier.isCaughtUp()) {
                Thread.sleep(GATHERING);
            }
        }
    }

    private void report(Carrier carrier, Duration lag) throws Stopped {
        if (!pair.to().states().stream().allMatch(it -> it.is(pair.id(), Phase.FILLING))) {
            throw new Stopped(Cause.OVERTAKEN, "the new database takes no more data");
        }
        var stale = carrier.staleKeys();
        note.accept(
                carrier.isCopying()
                        ? carrier.progress()
                        : "following: lag %d ms%s"
                                .formatted(
                                        lag.toMillis(),
                                        stale == 0
                                                ? ""
                                                : "; the switch copies %d large keys again"
                                                        .formatted(stale)));
    }

    private void recover(Stopped stopped) throws Stopped {
        switch (stopped.cause) {
            case OVERTAKEN -> {}
            case LOST, LOADING -> {
                if (System.nanoTime() - workedAt > PATIENCE.toNanos()) {
                    throw stopped;
                }
                mayClaim = true;
                noteOnce(stopped.getMessage() + "; trying again");
            }
            case GAP -> {
                if (++gaps > MOST_GAPS) {
                    throw stopped;
                }
                note.accept(stopped.getMessage() + "; copying again");
            }
            case EARLIER_RELEASE, REFUSED -> throw stopped;
        }
    }

    private void noteOnce(String text) {
        if (!text.equals(noted)) {
            noted = text;
            note.accept(text);
        }
    }
}
