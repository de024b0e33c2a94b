package io.minidote.replica;

/// Marks a refusal after which a program can go on. The code ends the message, because released
/// programs match its beginning.
public enum RefusalCode {
    /// Smaller transactions can succeed.
    TOOLARGE,

    /// The replica has asked the others for the rights of a `counter_b`.
    NORIGHTS;

    public String mark(String why) {
        return why + " (" + name() + ")";
    }

    public boolean marks(String message) {
        return message.endsWith(mark(""));
    }
}
