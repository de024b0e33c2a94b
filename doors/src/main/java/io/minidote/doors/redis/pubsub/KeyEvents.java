package io.minidote.doors.redis.pubsub;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.users.Users;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// Redis's keyspace notifications: reports all changes of keys to subscribers of
/// `__keyspace@0__:key` or `__keyevent@0__:event`.
///
/// The replica reports changes only while `notify-keyspace-events` requires them. A change by a
/// command of this door gets Redis's name for that command. For this, the command is stored under
/// the dot of its first change when it runs, and looked up when the change is reported. Both happen
/// on the replica's thread.
public final class KeyEvents {

    public static final String SETTING = "notify-keyspace-events";

    /// All valid letters, in the order in which Redis returns them.
    private static final String LETTERS = "g$lshzxetdnKEm";

    /// The letters that `A` stands for.
    private static final String ALL = "g$lshzxetd";

    private record Said(Command command, Request request) {}

    /// @param kind the letter of its class
    private record Event(char kind, String name) {}

    private final ReplicaAccess replica;
    private final Subscriptions subscriptions;

    /// The commands whose changes are not reported yet, by the dot of their first change.
    private final ConcurrentNavigableMap<Dot, Said> said = new ConcurrentSkipListMap<>();

    private volatile String wanted = "";
    private Optional<Runnable> end = Optional.empty();

    public KeyEvents(ReplicaAccess replica, Subscriptions subscriptions) {
        this.replica = replica;
        this.subscriptions = subscriptions;
    }

    /// The letters as Redis returns them: without `n` if `A` is among them.
    public String wanted() {
        return wanted.startsWith(ALL)
                ? "A" + wanted.substring(ALL.length()).replace("n", "")
                : wanted;
    }

    public static boolean isValid(String letters) {
        return letters.chars().allMatch(letter -> letter == 'A' || LETTERS.indexOf(letter) >= 0);
    }

    public synchronized void want(String letters) {
        var all = letters.replace("A", ALL);
        var sorted = new StringBuilder();
        LETTERS.chars()
                .filter(letter -> all.indexOf(letter) >= 0)
                .forEach(letter -> sorted.append((char) letter));
        wanted = sorted.toString();
        if (!isOn()) {
            end.ifPresent(Runnable::run);
            end = Optional.empty();
            said.clear();
        } else if (end.isEmpty()) {
            end = Optional.of(replica.notice(this::hear));
        }
    }

    public boolean isOn() {
        return wants('K') || wants('E');
    }

    private boolean wants(char letter) {
        return wanted.indexOf(letter) >= 0;
    }

    // --- the commands behind effects

    /// The same intent; its changes are attributed to this command, if any client wants key events.
    public Intent attributed(Command command, Request request, Intent intent) {
        return isOn()
                ? intent.instead(writing -> {
                    note(writing.next(), command, request);
                    var outcome = intent.on(writing);
                    return outcome instanceof Intent.Outcome.Expects expects
                            ? expects.with(again -> attributed(command, request, again))
                            : outcome;
                })
                : intent;
    }

    /// Attributes all changes from `next` on to this command.
    public void note(Dot next, Command command, Request request) {
        if (isOn()) {
            said.put(next, new Said(command, request));
        }
    }

    /// The command that made an effect, if it ran here.
    private Optional<Said> said(Dot first, Effect<?, ?, ?> effect) {
        return Optional.ofNullable(said.floorEntry(first.plus(effect.offset())))
                .filter(entry -> entry.getKey().replica().equals(first.replica()))
                .map(Map.Entry::getValue);
    }

    /// Removes the commands of earlier transactions of that replica, which are already reported.
    private void forgetBefore(Dot first) {
        if (!said.isEmpty()) {
            said.subMap(new Dot(first.replica(), 1), first).clear();
        }
    }

    // --- reports

    private void hear(KeyChange notice) {
        switch (notice) {
            case KeyChange.Expired expired -> tell(expired, new Event('x', "expired"));
            case KeyChange.FieldsExpired expired -> {
                tell(expired, new Event('h', "hexpired"));
                if (!expired.after()) {
                    tell(expired, new Event('g', "del"));
                }
            }
            case KeyChange.AnyKey _ -> {} // the event names no key
            case KeyChange.Changed changed -> {
                forgetBefore(changed.first());
                for (var event : events(changed)) {
                    tell(changed, event);
                }
            }
        }
    }

    private SequencedSet<Event> events(KeyChange.Changed changed) {
        var events = new LinkedHashSet<Event>();
        if (!changed.before()) {
            events.add(new Event('n', "new"));
        }
        var lifetimes = new LinkedHashSet<Event>();
        var last = Optional.<Command>empty();
        for (var effect : changed.effects()) {
            var by = said(changed.first(), effect);
            last = by.map(Said::command);
            var name = EventNames.of(effect);
            var exact =
                    by.map(who -> EventNames.of(who.command(), who.request(), name)).orElse(name);
            if (!exact.equals(EventNames.GONE)) {
                var lifetime = name.equals("expire") || name.equals("persist");
                (lifetime ? lifetimes : events)
                        .add(new Event(EventNames.kind(exact, effect), exact));
            }
        }
        events.addAll(lifetimes);
        if (!changed.after()) {
            var gone = EventNames.gone(last);
            events.add(new Event(gone.equals(EventNames.EVICTED) ? 'e' : 'g', gone));
        }
        return events;
    }

    private void tell(KeyChange.OfKey notice, Event event) {
        if (!wants(event.kind())
                || subscriptions.isEmpty()
                || notice.bucket().equals(Users.BUCKET)) {
            return;
        }
        var name = Bytes.of(event.name());
        if (wants('K')) {
            tell("__keyspace@", notice, notice.key(), name);
        }
        if (wants('E')) {
            tell("__keyevent@", notice, name, notice.key());
        }
    }

    private void tell(String prefix, KeyChange.OfKey notice, Bytes about, Bytes text) {
        var channel = join(List.of(Bytes.of(prefix), notice.bucket(), Bytes.of("__:"), about));
        subscriptions.announce(new Announcement(channel, text), Optional.of(notice.key()));
    }

    private static Bytes join(List<Bytes> parts) {
        var joined = new byte[parts.stream().mapToInt(Bytes::length).sum()];
        var at = 0;
        for (var part : parts) {
            part.copyTo(joined, at);
            at += part.length();
        }
        return Bytes.owning(joined);
    }
}
