package io.minidote.doors.redis.pubsub;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.crdt.Expiry;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.users.Users;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Writing;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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

    private static final Bytes KEYSPACE = Bytes.of("__keyspace@");
    private static final Bytes KEYEVENT = Bytes.of("__keyevent@");
    private static final Bytes BEHIND_BUCKET = Bytes.of("__:");

    private record Said(Command command, Request request) {}

    /// @param kind the letter of its class
    private record Event(char kind, String name) {}

    private final ReplicaAccess replica;
    private final Subscriptions subscriptions;

    /// The commands whose changes are not reported yet, by the dot of their first change.
    private final Authors<Said> said = new Authors<>(Charges.budget().size() / 16);

    private volatile String wanted = "";

    /// Whether other events than expiries of keys are wanted.
    private volatile boolean wantsChanges;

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
        wantsChanges = isOn() && !wanted.matches("[xKEm]*");
        if (!isOn()) {
            end.ifPresent(Runnable::run);
            end = Optional.empty();
            said.clear();
        } else if (end.isEmpty()) {
            end = Optional.of(replica.notice(this::hear));
        }
    }

    private boolean isOn() {
        return wants('K') || wants('E');
    }

    private boolean wants(char letter) {
        return wanted.indexOf(letter) >= 0;
    }

    // --- the commands behind effects

    /// The same intent; its changes are attributed to this command, if any client wants key events.
    public Intent attributed(Command command, Request request, Intent intent) {
        return wantsChanges
                ? intent.instead(writing -> {
                    note(writing, command, request);
                    var outcome = intent.on(writing);
                    return outcome instanceof Intent.Outcome.Expects expects
                            ? expects.with(again -> attributed(command, request, again))
                            : outcome;
                })
                : intent;
    }

    /// Attributes the next changes to this command. An interactive or strong transaction has no
    /// final dots yet.
    public void note(Writing writing, Command command, Request request) {
        if (wantsChanges && !Attempt.isInteractive(writing) && !writing.conditions().isStrong()) {
            said.note(writing.next(), new Said(command, request), request.weight());
        }
    }

    // --- reports

    private void hear(KeyChange notice) {
        switch (notice) {
            case KeyChange.Expired expired -> tellOwn(expired, new Event('x', "expired"));
            case KeyChange.FieldsExpired expired -> {
                tellOwn(expired, new Event('h', "hexpired"));
                if (!expired.after()) {
                    tellOwn(expired, new Event('g', "del"));
                }
            }
            case KeyChange.Returned returned -> tellOwn(returned, new Event('g', "restore"));
            case KeyChange.AnyKey _ -> {} // the event names no key
            case KeyChange.Changed changed when changed.isEvicted() ->
                    tellOwn(changed, new Event('e', "evicted"));
            case KeyChange.Changed changed -> {
                said.forgetBefore(changed.first());
                if (wantsChanges) {
                    subscriptions.latest().noteKeyChange(changed.first());
                    if (!subscriptions.isEmpty()) {
                        events(changed).forEach(event -> tell(changed, event));
                    }
                }
            }
        }
    }

    /// Tells an event that each node has at its own time.
    private void tellOwn(KeyChange.OfKey notice, Event event) {
        if (wants(event.kind())) {
            subscriptions.latest().noteWithoutUpdate();
            tell(notice, event);
        }
    }

    private List<Event> events(KeyChange.Changed changed) {
        var events = new ArrayList<Event>(2);
        if (!changed.before()) {
            add(events, new Event('n', "new"));
        }
        var lifetimes = new ArrayList<Event>(2);
        var last = KeyEvent.OF_EFFECTS;
        for (var effect : changed.effects()) {
            if (effect.isRemark()) {
                continue;
            }
            var by = Optional.ofNullable(said.of(changed.first(), effect.offset()));
            last = by.map(who -> who.command().event()).orElse(KeyEvent.OF_EFFECTS);
            if (!wants(EventNames.kind(effect)) && !last.copies()) {
                continue;
            }
            for (var name : EventNames.all(effect)) {
                if (name.equals(KeyEvent.NONE) && effect.key().type() == Expiry.TYPE) {
                    continue; // it would repeat the event of its command
                }
                var exact =
                        by.map(who -> EventNames.of(who.command(), who.request(), name))
                                .orElse(name);
                if (!exact.equals(KeyEvent.NONE)) {
                    var lifetime = name.equals("expire") || name.equals("persist");
                    add(
                            lifetime ? lifetimes : events,
                            new Event(last.copies() ? 'g' : EventNames.kind(effect), exact));
                }
            }
        }
        events.addAll(lifetimes);
        if (!changed.after()) {
            add(events, new Event('g', last.gone()));
        }
        return events;
    }

    /// Adds a wanted event once.
    private void add(List<Event> events, Event event) {
        if (wants(event.kind()) && !events.contains(event)) {
            events.add(event);
        }
    }

    private void tell(KeyChange.OfKey notice, Event event) {
        if (!wants(event.kind())
                || subscriptions.isEmpty()
                || notice.bucket().equals(Users.BUCKET)) {
            return;
        }
        var name = Bytes.of(event.name());
        if (wants('K')) {
            tell(KEYSPACE, notice, notice.key(), name);
        }
        if (wants('E')) {
            tell(KEYEVENT, notice, name, notice.key());
        }
    }

    private void tell(Bytes prefix, KeyChange.OfKey notice, Bytes about, Bytes text) {
        var channel = ByteWriter.joined(prefix, notice.bucket(), BEHIND_BUCKET, about);
        subscriptions.announce(new Announcement(channel, text), Optional.of(notice.key()));
    }

    /// Whether a channel carries key events.
    public static boolean isChannel(Bytes channel) {
        return channel.startsWith(KEYSPACE) || channel.startsWith(KEYEVENT);
    }

    /// The key in the name of a channel such as `__keyspace@0__:key`.
    public static Optional<Bytes> keyOf(Bytes channel) {
        var at =
                channel.startsWith(KEYSPACE)
                        ? Latin1.text(channel).indexOf(Latin1.text(BEHIND_BUCKET))
                        : -1;
        return at < 0
                ? Optional.empty()
                : Optional.of(channel.slice(at + BEHIND_BUCKET.length(), channel.length()));
    }
}
