package io.minidote.torture.environment;

/// A broken promise that the code of a fault has found.
public final class Broken extends Exception {

    public Broken(String what) {
        super(what);
    }

    public String what() {
        return String.valueOf(getMessage());
    }
}
