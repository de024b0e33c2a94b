package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.transaction.Announcement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The calls of this replica that have no answer yet, in the order of their numbers. They are sent
/// again until `strong.timeout` is over: short ones after a while, and long ones only to a new
/// leader or after a loss of the link. On a slow link, their copies would queue behind them.
final class OwnCalls {
    private static final class Call {
        final long number;
        final Optional<Bytes> command;

        /// Null if it has a command.
        final @Nullable Intent intent;

        /// It is sent when these events are on disk.
        final VectorClock after;

        final Instant began;

        /// The maximum wait while no entry has it.
        final Duration patience;

        final Consumer<Object> answer;

        /// The result of each run here. Any of their entries may be the one that counts.
        final List<Object> results = new ArrayList<>();

        /// Whether an entry may have it.
        boolean isOut;

        Call(
                long number,
                Optional<Bytes> command,
                @Nullable Intent intent,
                VectorClock after,
                Instant began,
                Duration patience,
                Consumer<Object> answer) {
            this.number = number;
            this.command = command;
            this.intent = intent;
            this.after = after;
            this.began = began;
            this.patience = patience;
            this.answer = answer;
        }
    }

    /// Calls of this length together count as long.
    private static final int LONG_BYTES = 16 << 10;

    /// A long call waits here while the leader has this much of the earlier ones. They fill several
    /// entries, and the leader can't refuse them.
    private static final int WINDOW = 2 << 20;

    private static final Intent UNREADABLE =
            _ -> new Intent.Outcome.Refused("this node has no door that reads commands");

    private final Host host;
    private final ReplicaId group;
    private final long process;
    private final NavigableMap<Long, Call> calls = new TreeMap<>();
    private final EntryDraft.Postponed postponed = new EntryDraft.Postponed();
    private long last;

    /// The last call that the leader has been sent.
    private long sent;

    /// The time of the latest answer or repetition.
    private Instant progressed = Instant.MIN;

    OwnCalls(Host host, ReplicaId group) {
        this.host = host;
        this.group = group;
        process = 31 * host.settings().freshCluster() + host.self().hashCode();
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    void add(
            Optional<Bytes> command,
            @Nullable Intent intent,
            Duration patience,
            Consumer<Object> answer) {
        if (calls.isEmpty()) {
            progressed = host.now();
        }
        last++;
        calls.put(
                last,
                new Call(
                        last,
                        command,
                        intent,
                        host.delivered().cutTo(group, 0),
                        host.now(),
                        patience,
                        answer));
    }

    /// The events that this replica had at its first calls, as far as they meet a condition.
    VectorClock seen(Predicate<VectorClock> condition) {
        return calls.values().stream()
                .map(call -> call.after)
                .takeWhile(condition)
                .reduce(VectorClock.EMPTY, VectorClock::join);
    }

    /// Runs as many calls as fit an entry.
    void runOn(EntryDraft draft) {
        if (calls.isEmpty()) {
            return;
        }
        var results = new ArrayList<Object>();
        for (var call : calls.values()) {
            if (!draft.dependsOn(call.after)) {
                break;
            }
            // The answers have only the first number.
            Invariant.check(
                    call.number == calls.firstKey() + results.size(),
                    "the open calls in %s have a gap",
                    group);
            var intent = call.command.isPresent() ? host.intent(call.command.get()) : call.intent;
            var result =
                    draft.run(
                            host.self(),
                            intent == null ? UNREADABLE : intent,
                            call.number,
                            postponed);
            if (result == null) {
                break;
            }
            call.isOut = true;
            results.add(new Answers.Kept(call.results.size()));
            call.results.add(result);
        }
        draft.answer(host.self(), new Answers(process, calls.firstKey(), results));
    }

    void sendAgain() {
        sent = 0;
        progressed = host.now();
    }

    /// Sends the calls that the leader lacks.
    void send(Consumer<Message> leader) {
        if (!host.now().isBefore(progressed.plus(host.settings().limits().retryAfter()))) {
            progressed = host.now();
            sent = sentBytes() < LONG_BYTES ? 0 : sent;
        }
        var commands = new ArrayList<Optional<Bytes>>();
        var bytes = 0;
        var atLeader = -1L; // counted at the first long call
        for (var call : calls.tailMap(sent, false).values()) {
            if (!host.published().covers(call.after)) {
                break;
            }
            var length = 8 + call.command.map(Bytes::length).orElse(0);
            if (length >= LONG_BYTES) {
                atLeader = atLeader < 0 ? sentBytes() : atLeader;
                if (atLeader >= WINDOW) {
                    break;
                }
                atLeader += length;
            }
            if (bytes + length > host.settings().limits().messageBytes()) {
                flush(commands, leader);
                bytes = 0;
            }
            Invariant.check(
                    commands.isEmpty() || call.number == sent + 1,
                    "a message would skip a call in %s",
                    group);
            commands.add(call.command);
            bytes += length;
            call.isOut |= call.command.isPresent();
            sent = call.number;
        }
        flush(commands, leader);
    }

    private long sentBytes() {
        return calls.headMap(sent, true).values().stream()
                .mapToLong(call -> call.command.map(Bytes::length).orElse(0))
                .sum();
    }

    private void flush(List<Optional<Bytes>> commands, Consumer<Message> leader) {
        if (!commands.isEmpty()) {
            leader.accept(
                    new Message.Calls(
                            process,
                            host.published(),
                            calls.firstKey(),
                            sent - commands.size() + 1,
                            List.copyOf(commands)));
            commands.clear();
        }
    }

    /// Answers the calls that the group has run.
    ///
    /// @param delivered the messages with [Answers] since the last time
    void answer(List<Announcement> delivered) {
        if (calls.isEmpty()) {
            return;
        }
        for (var message : delivered) {
            Answers.read(message, process).ifPresent(this::answerEach);
        }
        skipTo(CallProgress.of(host.state(), group, host.self()).doneOf(process) + 1);
    }

    private void answerEach(Answers answers) {
        progressed = host.now();
        var number = answers.first();
        skipTo(number);
        for (var result : answers.results()) {
            var call = calls.remove(number++);
            if (call != null) {
                call.answer.accept(
                        result instanceof Answers.Kept(var run) ? call.results.get(run) : result);
            }
        }
    }

    /// A merged state has the effects of calls, but not their answers.
    private void skipTo(long number) {
        while (!calls.isEmpty() && calls.firstKey() < number) {
            calls.pollFirstEntry()
                    .getValue()
                    .answer
                    .accept(
                            new Response.Unknown(
                                    "the answer was lost while this replica caught up"));
        }
    }

    private Instant deadline(Call call) {
        return call.began.plus(
                call.isOut || call.patience.compareTo(host.timeout) > 0
                        ? host.timeout
                        : call.patience);
    }

    /// Gives up the calls whose time is over by `now`.
    void giveUp(Instant now, Supplier<String> why) {
        while (!calls.isEmpty() && !deadline(calls.firstEntry().getValue()).isAfter(now)) {
            var call = calls.pollFirstEntry().getValue();
            call.answer.accept(
                    call.isOut
                            ? new Response.Unknown(why.get())
                            : new Response.NoQuorum(why.get()));
        }
    }
}
