package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/// The commands for a Redis that follows, and the key that they are about.
public final class KeyCommands {

    final Output out;
    private final Omissions omissions;

    /// Whether the follower is older than Redis 7.0.
    final boolean isOld;

    /// A word that no client can know.
    final String marker = UUID.randomUUID().toString();

    private final List<Runnable> postponed = new ArrayList<>();
    private Location at = new Location(Bytes.EMPTY, Bytes.EMPTY);
    private View view = View.EMPTY;
    private OptionalLong due = OptionalLong.empty();
    private Bytes selected = Bytes.EMPTY;

    public KeyCommands(Output out, Omissions omissions, boolean isOld) {
        this.out = out;
        this.omissions = omissions;
        this.isOld = isOld;
    }

    /// @param target the view that the follower is to reach
    public void next(Location key, View target, OptionalLong expiry) {
        due = expiry;
        at = key;
        view = target;
    }

    View view() {
        return view;
    }

    /// Selects the database of the key, and returns the key.
    Bytes key() {
        if (!selected.equals(at.bucket())) {
            selected = at.bucket();
            out.command("SELECT", selected);
        }
        return at.key();
    }

    /// Writes a command whose first argument is the key.
    public void command(String name, Object... arguments) {
        var words = new Object[arguments.length + 2];
        words[0] = name;
        words[1] = key();
        System.arraycopy(arguments, 0, words, 2, arguments.length);
        out.command(words);
    }

    /// @param had whether the key had an expiry at the follower
    public void writeExpiry(boolean had) {
        if (due.isPresent()) {
            command("PEXPIREAT", due.getAsLong());
        } else if (had) {
            command("PERSIST");
        }
    }

    void omit(String content) {
        omissions.add(at, content);
    }

    /// Writes commands on this key once the transaction has ended.
    void postpone(Runnable commands) {
        var key = at;
        postponed.add(() -> {
            at = key;
            commands.run();
        });
    }

    public void writePostponed() {
        postponed.forEach(Runnable::run);
        postponed.clear();
    }
}
