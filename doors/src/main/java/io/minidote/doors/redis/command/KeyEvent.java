package io.minidote.doors.redis.command;

import java.util.function.BiFunction;

/// The events of a command's changes. Without this fact they have the names of the effects.
///
/// @param naming gives the event for a request and the name of one of its effects
/// @param gone the event that a key no longer exists
/// @param copies whether the command gives a key a whole value with its time to live
public record KeyEvent(BiFunction<Request, String, String> naming, String gone, boolean copies)
        implements Fact {

    /// The name of an effect that only removes data, and has no event of its own.
    public static final String NONE = "";

    public static final KeyEvent OF_EFFECTS = of((_, effect) -> effect);

    public static KeyEvent of(BiFunction<Request, String, String> naming) {
        return new KeyEvent(naming, "del", false);
    }

    public static KeyEvent named(String name) {
        return of((_, _) -> name);
    }

    /// For a command that replaces a value: the removal of the old one has no event.
    public static KeyEvent storing(String name) {
        return of((_, effect) -> effect.equals(NONE) ? NONE : name);
    }

    /// One effect has another name.
    public static KeyEvent renaming(String usual, String name) {
        return of((_, effect) -> effect.equals(usual) ? name : effect);
    }

    /// The same for a command that copies.
    ///
    /// @param source the event that a key no longer exists
    public KeyEvent copying(String source) {
        return new KeyEvent(naming, source, true);
    }
}
