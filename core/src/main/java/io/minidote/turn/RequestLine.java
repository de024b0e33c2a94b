package io.minidote.turn;

import io.minidote.replica.Input;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The queued mail of clients. It is not thread-safe.
///
/// If a turn leaves requests, the clients that it has served move behind all others. The mail of
/// one client keeps its order. Later mail never passes an [Input.GiveUp], nor the requests of its
/// client before it: the later mail may come from the same program, which has connected again.
///
/// An [Input.Fence] passes no earlier request of any client. Later requests may pass it, but don't
/// delay it for longer than they delay the earlier ones.
///
/// HTTP and Java callers together count as one client.
public final class RequestLine {
    /// This number of brief requests counts as one other input.
    private static final int BRIEF_FOR_ONE = 8;

    /// If more are taken at a time, the rest moves to a new queue: adding references to an old
    /// object costs the garbage collector more.
    private static final int MANY = 32;

    /// A client with more queued requests has a pipeline.
    private static final int FEW = 4;

    /// @param ahead for each client, the number of queued requests that came before the fence;
    ///   negative if later ones have been taken
    private record Fence(Mail mail, Map<Object, Integer> ahead) {
        boolean isDue() {
            return ahead.values().stream().allMatch(count -> count <= 0);
        }
    }

    private final int limit;
    private final Deque<Fence> fences = new ArrayDeque<>();
    private Deque<Mail> mails = new ArrayDeque<>();
    private int requests;

    /// The number of requests that are no updates.
    private int questions;

    /// The number of mails that are not brief.
    private int lasting;

    /// The number of requests in the latest turn.
    private int taken;

    /// The mail of the clients that wait for memory. It counts as queued.
    ///
    /// The table is small, because the race tests take the clearing of a large one for a livelock.
    private final IdentityHashMap<Object, List<Mail>> paused = new IdentityHashMap<>(2);

    /// The clients that move to the end before the next take.
    private Set<Object> served = Collections.emptySet();

    /// @param limit `limit.queue`
    public RequestLine(int limit) {
        this.limit = limit;
    }

    /// Whether nothing can be taken.
    public boolean isEmpty() {
        return mails.isEmpty()
                && (fences.isEmpty() || !paused.isEmpty() && !fences.element().isDue());
    }

    public boolean isBrief() {
        return lasting == 0;
    }

    public int requests() {
        return requests;
    }

    /// The requests of the running turn count, because it may return them.
    public boolean isCrowded() {
        return requests + taken > limit - limit / 4;
    }

    /// Updates leave an eighth of the room to questions, so that a busy node can still report its
    /// status.
    public boolean hasRoom(Input.Request request) {
        return isUpdate(request)
                ? requests < limit - limit / 8
                : requests < limit || questions < limit / 8;
    }

    private static boolean isUpdate(Input.Request request) {
        return request instanceof Input.Update
                || request instanceof Input.Updates
                || request instanceof Input.Commit
                || request instanceof Input.Strong;
    }

    public void add(Mail mail) {
        if (mail instanceof Mail.Request(Input.Fence _, _, _)) {
            var fence = new Fence(mail, new IdentityHashMap<>());
            mails.forEach(earlier -> countAhead(fence, earlier, 1));
            paused.values().forEach(all -> all.forEach(earlier -> countAhead(fence, earlier, 1)));
            fences.add(fence);
        } else {
            mails.add(mail);
        }
        count(mail, 1);
    }

    /// Returns a mail of the latest take to the front.
    public void putBack(Mail mail) {
        mails.addFirst(mail);
        count(mail, 1);
        countAhead(mail, 1);
        taken = 0;
    }

    /// Keeps all mail of this mail's client back, until [#resume] or its [Input.GiveUp].
    public void pause(Mail mail) {
        paused.putIfAbsent(client(mail), new ArrayList<>());
    }

    public void resume(Mail mail) {
        var kept = paused.remove(client(mail));
        if (kept != null) {
            kept.reversed().forEach(mails::addFirst);
        }
    }

    private void countAhead(Mail mail, int sign) {
        if (!fences.isEmpty()) {
            fences.forEach(fence -> countAhead(fence, mail, sign));
        }
    }

    private static void countAhead(Fence fence, Mail mail, int sign) {
        if (mail instanceof Mail.Request request) {
            fence.ahead().merge(client(mail), sign * request.count(), Integer::sum);
        }
    }

    private void count(Mail mail, int sign) {
        if (mail instanceof Mail.Request(var input, var count, var isBrief)) {
            requests += sign * count;
            questions += isUpdate(input) ? 0 : sign;
            lasting += isBrief ? 0 : sign;
        } else {
            lasting += sign;
        }
    }

    /// Adds the next mails to `turn`, and returns the number of their requests.
    ///
    /// @param most their maximum; of brief requests and those in batches eight times as many
    public int take(int most, List<Mail> turn) {
        if (!served.isEmpty()) {
            rotate();
        }
        var before = requests;
        // Only now is it known that the latest turn has returned no earlier request.
        while (!fences.isEmpty() && fences.element().isDue()) {
            var due = fences.remove().mail();
            count(due, -1);
            turn.add(due);
        }
        for (var left = (long) most * BRIEF_FOR_ONE; left > 0 && !mails.isEmpty(); ) {
            var mail = mails.remove();
            var kept = paused.isEmpty() ? null : paused.get(client(mail));
            if (kept != null) {
                kept.add(mail);
                if (mail instanceof Mail.Event) {
                    resume(mail);
                }
                continue;
            }
            count(mail, -1);
            countAhead(mail, -1);
            turn.add(mail);
            left -=
                    mail instanceof Mail.Request(_, var count, var isBrief)
                            ? Math.max(count, isBrief ? 1 : BRIEF_FOR_ONE)
                            : BRIEF_FOR_ONE;
        }
        if (turn.size() > MANY) {
            mails = new ArrayDeque<>(mails);
        }
        noteServed(turn);
        taken = before - requests;
        return taken;
    }

    /// Adds all mails to `turn`.
    public void takeAll(List<Mail> turn) {
        paused.values().forEach(kept -> kept.reversed().forEach(mails::addFirst));
        paused.clear();
        do {
            var _ = take(Integer.MAX_VALUE, turn);
        } while (!isEmpty());
    }

    public void noteServed(List<Mail> turn) {
        if (!mails.isEmpty()) {
            served = Collections.newSetFromMap(new IdentityHashMap<>());
            turn.stream().filter(Mail::isOfClient).forEach(mail -> served.add(client(mail)));
        }
    }

    /// Short requests pass the pipelines only after a turn of a pipeline, so neither kind starves.
    private void rotate() {
        var queued = new IdentityHashMap<Object, Integer>();
        for (var mail : mails) {
            if (mail instanceof Mail.Request request) {
                queued.merge(client(mail), request.count(), Integer::sum);
            }
        }
        var shortOnesPass = served.stream().anyMatch(it -> queued.getOrDefault(it, 0) > FEW);
        var givingUp = Collections.newSetFromMap(new IdentityHashMap<>());
        var ahead = new ArrayDeque<Mail>(mails.size());
        var passing = new ArrayList<Mail>();
        var behind = new ArrayDeque<Mail>();
        for (var mail : mails.reversed()) {
            var client = client(mail);
            if (mail instanceof Mail.Event) {
                givingUp.add(client);
            }
            if (givingUp.contains(client)) {
                passing.forEach(ahead::addFirst);
                passing.clear();
                ahead.addFirst(mail);
            } else if (shortOnesPass && queued.getOrDefault(client, 0) <= FEW) {
                passing.add(mail);
            } else {
                (served.contains(client) ? behind : ahead).addFirst(mail);
            }
        }
        passing.forEach(ahead::addFirst);
        ahead.addAll(behind);
        mails = ahead;
        served = Collections.emptySet();
    }

    private static Object client(Mail mail) {
        var id =
                switch (mail) {
                    case Mail.Request request -> request.input().id();
                    case Mail.Event(_, Input.GiveUp(var call)) -> call;
                    default -> throw new IllegalArgumentException(mail + " has no client");
                };
        return id instanceof PendingCall call ? call.client : id;
    }
}
