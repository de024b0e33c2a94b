package io.minidote.node;

/// Ends the request of an operator with a message.
final class Refusal extends RuntimeException {

    Refusal(String why) {
        super(why, null, false, false);
    }

    String why() {
        return String.valueOf(getMessage());
    }
}
