package io.minidote.migration.move;

import io.minidote.client.Reply;
import io.minidote.state.MoveFact.Phase;
import java.util.List;
import java.util.Map;

/// A reply of MINIDOTE.MOVE with names and values.
record Fields(Map<String, Reply> values) {

    static Fields of(Reply reply) {
        return new Fields(reply.pairs());
    }

    private Reply get(String name) {
        return values.getOrDefault(name, new Reply.Nil());
    }

    String text(String name) {
        return get(name).text();
    }

    long number(String name) {
        return get(name).number();
    }

    /// Empty for a field that the node's release lacks.
    List<String> texts(String name) {
        return values.containsKey(name) ? get(name).texts() : List.of();
    }

    /// Whether a state is in one of these phases of a move.
    boolean is(String move, Phase... phases) {
        return text("id").equals(move) && List.of(phases).contains(phase());
    }

    Phase phase() {
        return Phase.valueOf(text("phase"));
    }
}
