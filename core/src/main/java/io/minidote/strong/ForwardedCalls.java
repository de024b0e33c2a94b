package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The calls of another node that wait at the leader. They stay until an entry with them counts.
final class ForwardedCalls {
    private record Call(Optional<Bytes> command, VectorClock after) {}

    private final Host host;
    private final ReplicaId group;
    final ReplicaId asker;
    final long process;
    private final NavigableMap<Long, Call> calls = new TreeMap<>();
    private final EntryDraft.Postponed postponed = new EntryDraft.Postponed();

    /// The number of the call that runs next.
    private long next;

    /// The last counter of the group that the node has.
    private long known;

    private Instant heard = Instant.MIN;

    ForwardedCalls(Host host, ReplicaId group, ReplicaId asker, long process) {
        this.host = host;
        this.group = group;
        this.asker = asker;
        this.process = process;
    }

    void add(Message.Calls message) {
        heard = host.now();
        known = Math.max(known, message.clock().get(group));
        var number = message.first();
        for (var command : message.commands()) {
            calls.putIfAbsent(number++, new Call(command, message.clock()));
        }
        skipTo(message.oldest());
    }

    private void skipTo(long number) {
        next = Math.max(next, number);
        calls.headMap(next).clear();
    }

    /// Whether the node waits for none of them.
    boolean isOver() {
        return calls.isEmpty() || host.now().isAfter(heard.plus(host.timeout));
    }

    /// The events that the node had at its calls, as far as these can run here.
    VectorClock seen() {
        return calls.values().stream()
                .map(Call::after)
                .takeWhile(host.delivered()::covers)
                .reduce(VectorClock.EMPTY, VectorClock::join);
    }

    /// Runs the next calls, as far as they can run here and fit the entry.
    ///
    /// @return whether the first one needs a turn of its node
    boolean runOn(EntryDraft draft) {
        var progress = CallProgress.of(host.state(), group, asker);
        skipTo(progress.doneOf(process) + 1);
        if (!progress.accepts(process, known)) {
            return false;
        }
        var results = new ArrayList<Object>();
        for (var call = calls.get(next);
                call != null && draft.dependsOn(call.after());
                call = calls.get(next + results.size())) {
            var intent = call.command().isEmpty() ? null : host.intent(call.command().get());
            if (intent == null && results.isEmpty()) {
                return true;
            }
            var result =
                    intent == null
                            ? null
                            : draft.run(asker, intent, next + results.size(), postponed);
            if (result == null) {
                break;
            }
            results.add(result);
        }
        draft.answer(asker, new Answers(process, next, results));
        return false;
    }
}
