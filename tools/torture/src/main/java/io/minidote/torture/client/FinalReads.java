package io.minidote.torture.client;

import io.minidote.history.Outcome;
import io.minidote.history.Transaction;
import io.minidote.torture.client.Conversation.Answer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Reads every object at every node, after all faults are repaired and all updates have arrived.
///
/// @param ages the number of ages of keys
public record FinalReads(Recorder recorder, int ages) {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    /// @return the reasons why nodes could not be read
    public List<String> at(List<Endpoint> seats) throws IOException, InterruptedException {
        var findings = new ArrayList<String>();
        for (var seat : seats) {
            try (var conversation = seat.door().enter()) {
                for (var age = 0; age < ages; age++) {
                    findings.addAll(read(seat, conversation, age));
                }
            } catch (IOException broken) {
                findings.add(unread(seat, String.valueOf(broken.getMessage())));
            }
        }
        return findings;
    }

    private List<String> read(Endpoint seat, Conversation conversation, int age)
            throws IOException, InterruptedException {
        var looks = new Keys(age).all().stream().<Ask>map(Ask.Look::new).toList();
        var until = Instant.now().plus(PATIENCE);
        while (true) {
            var invoked = recorder.micros();
            switch (conversation.ask(looks)) {
                case Answer.Done(var operations, _) -> {
                    recorder.record(
                            Transaction.FINAL + seat.node(),
                            seat.node(),
                            age + 1,
                            invoked,
                            Outcome.OK,
                            operations);
                    return List.of();
                }
                case Answer.Refused(var why) -> {
                    if (!again(until)) {
                        return List.of(unread(seat, why));
                    }
                }
                case Answer.Late(var why) -> {
                    if (!again(until)) {
                        return List.of(unread(seat, why));
                    }
                }
                case Answer.Unclear(var why) -> {
                    return List.of(unread(seat, why));
                }
            }
        }
    }

    /// Pauses before the next attempt. False if the time is up.
    private static boolean again(Instant until) throws InterruptedException {
        if (Instant.now().isAfter(until)) {
            return false;
        }
        Thread.sleep(LOOK_AGAIN);
        return true;
    }

    private static String unread(Endpoint seat, String why) {
        return "%s cannot be read: %s".formatted(seat.node(), why);
    }
}
