package io.minidote.torture.environment;

/// A fault cannot happen at this moment because of other faults.
public final class NotNow extends Exception {

    NotNow(String why) {
        super(why);
    }

    public String why() {
        return String.valueOf(getMessage());
    }
}
