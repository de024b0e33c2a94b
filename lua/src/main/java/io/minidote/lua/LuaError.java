package io.minidote.lua;

/// An error that a script raised, or a run-time error in it; `pcall` catches it.
public final class LuaError extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient Object value;
    private final int line;

    LuaError(Object value, int line) {
        super(text(value), null, false, false);
        this.value = value;
        this.line = line;
    }

    /// @param message with one character for each byte
    public static LuaError of(String message) {
        return new LuaError(LuaString.ofLatin(message), 0);
    }

    private static String text(Object value) {
        return value instanceof LuaString || value instanceof Double
                ? LuaValues.text(value).toString()
                : "(error object is a " + LuaValues.type(value) + " value)";
    }

    /// What the script threw: mostly a string.
    public Object value() {
        return value;
    }

    /// The line of the script where it was raised; 0 where that is not known.
    public int line() {
        return line;
    }
}
