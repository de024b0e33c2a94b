package io.minidote.torture.client;

import io.minidote.history.Operation;
import io.minidote.history.Outcome;
import io.minidote.torture.client.Conversation.Answer;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.ClientGates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// A client that sends one request after another, moves between nodes, and records the replies.
///
/// It is one session after another. A session ends when the client moves without its clock, and
/// when the outcome of a request is unknown: later reads need not follow from it.
public final class Client implements Runnable {

    private static final Duration LEAST_PAUSE = Duration.ofMillis(1);
    private static final Duration MOST_PAUSE = Duration.ofMillis(30);
    private static final Duration AFTER_A_REFUSAL = Duration.ofMillis(50);

    /// Percentage of transactions before which the client moves to another node without a reason.
    private static final int MOVES = 3;

    /// Percentage of moves on which the client keeps its clock.
    private static final int WITH_CLOCK = 85;

    /// Maximum attempts to continue the session at another node before a new session begins.
    private static final int MOST_IN_VAIN = 20;

    private record Talk(String node, Conversation conversation) {}

    private final String name;
    private final Supplier<List<Endpoint>> seats;
    private final ClientGates turnstiles;
    private final Recorder recorder;
    private final Chance chance;
    private final Workload workload;

    private int sessions = 1;
    private long transactions;
    private int inVain;
    private String clock = "";
    private Optional<Talk> talk = Optional.empty();

    /// @param seats the addresses of nodes at this moment
    public Client(
            String name,
            Supplier<List<Endpoint>> seats,
            ClientGates turnstiles,
            Recorder recorder,
            Chance chance) {
        this.name = name;
        this.seats = seats;
        this.turnstiles = turnstiles;
        this.recorder = recorder;
        this.chance = chance;
        workload = new Workload(name, chance.split());
    }

    /// The age of keys that this client has reached.
    public int age() {
        return workload.age();
    }

    /// Runs until its thread is interrupted.
    @Override
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                Thread.sleep(chance.between(LEAST_PAUSE, MOST_PAUSE));
                step();
            }
        } catch (InterruptedException _) {
            // The run has ended.
        } catch (IOException unwritable) {
            throw new UncheckedIOException("the history cannot be written", unwritable);
        } finally {
            getUp();
        }
    }

    private void step() throws IOException, InterruptedException {
        if (talk.isPresent() && chance.percent(MOVES)) {
            getUp();
            if (!chance.percent(WITH_CLOCK)) {
                beginAnew();
            }
        }
        if (talk.isEmpty()) {
            sitDown();
        }
        if (talk.isPresent()) {
            var here = talk.get();
            if (turnstiles.enter(here.node())) {
                try {
                    ask(here);
                } finally {
                    turnstiles.leave(here.node());
                }
            } else {
                getUp();
            }
        }
    }

    private void sitDown() throws InterruptedException {
        var all = seats.get();
        if (all.isEmpty()) {
            return;
        }
        var seat = chance.oneOf(all);
        var invoked = recorder.micros();
        try {
            var conversation = seat.door().enter();
            talk = Optional.of(new Talk(seat.node(), conversation));
            switch (conversation.goOnFrom(clock)) {
                case Answer.Done _ -> {
                    return;
                }
                case Answer.Refused(var why) -> {
                    asked(seat.node(), invoked, "refused with " + why);
                    recorder.refused(why + " (continuing at another node)");
                }
                case Answer.Late(var why) ->
                        recorder.refused(why + " (continuing at another node)");
                case Answer.Unclear(var why) -> asked(seat.node(), invoked, "no answer: " + why);
            }
        } catch (IOException unheard) {
            asked(seat.node(), invoked, "no connection: " + unheard.getMessage());
        }
        tryElsewhere();
    }

    private void tryElsewhere() throws InterruptedException {
        getUp();
        inVain++;
        if (inVain > MOST_IN_VAIN) {
            beginAnew();
        }
        Thread.sleep(AFTER_A_REFUSAL);
    }

    private void ask(Talk here) throws IOException, InterruptedException {
        var asks = workload.next();
        var invoked = recorder.micros();
        switch (here.conversation().ask(asks)) {
            case Answer.Done(var operations, var newer) -> {
                asked(here.node(), invoked, "");
                record(here, invoked, Outcome.OK, operations);
                for (var operation : operations) {
                    if (operation instanceof Operation.Members members) {
                        workload.saw(members);
                    }
                }
                inVain = 0;
                clock = newer;
                if (newer.isEmpty()) {
                    getUp();
                    beginAnew();
                }
            }
            case Answer.Refused(var why) -> {
                asked(here.node(), invoked, "refused with " + why);
                refused(here, invoked, asks, why);
            }
            case Answer.Late(var why) -> {
                asked(here.node(), invoked, "");
                refused(here, invoked, asks, why);
            }
            case Answer.Unclear(var why) -> {
                asked(here.node(), invoked, "no answer: " + why);
                record(here, invoked, Outcome.UNKNOWN, Ask.changes(asks));
                getUp();
                beginAnew();
            }
        }
    }

    private void asked(String node, long invoked, String trouble) {
        // An interrupted client does not wait for the reply, so its request says nothing about the
        // node.
        if (!Thread.currentThread().isInterrupted()) {
            recorder.asked(
                    new Asked(
                            node,
                            Duration.of(invoked, ChronoUnit.MICROS),
                            recorder.now(),
                            trouble));
        }
    }

    private void refused(Talk here, long invoked, List<Ask> asks, String why)
            throws IOException, InterruptedException {
        recorder.refused(why);
        record(here, invoked, Outcome.FAILED, Ask.changes(asks));
        tryElsewhere();
    }

    private void record(Talk here, long invoked, Outcome outcome, List<Operation> operations)
            throws IOException {
        transactions++;
        recorder.record(
                name + "." + sessions, here.node(), transactions, invoked, outcome, operations);
    }

    private void getUp() {
        talk.ifPresent(here -> here.conversation().close());
        talk = Optional.empty();
    }

    /// Begins a new session, with an empty clock.
    private void beginAnew() {
        sessions++;
        clock = "";
        inVain = 0;
    }
}
