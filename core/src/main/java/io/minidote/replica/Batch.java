package io.minidote.replica;

import java.util.List;

/// Updates of one client that follow each other, and are answered together.
public interface Batch {

    int size();

    /// Whether all updates are [brief][Intent.Facts#isBrief].
    default boolean isBrief() {
        return true;
    }

    /// The memory that it holds until it is answered, in bytes.
    default long bytes() {
        return 0;
    }

    Intent intent(int index);

    /// Called by the writer if other transactions may be applied before the next update runs.
    default void pause() {}

    static Batch of(List<Intent> intents) {
        return new Intents(List.copyOf(intents));
    }

    /// See [#of].
    record Intents(List<Intent> all) implements Batch {

        @Override
        public int size() {
            return all.size();
        }

        @Override
        public Intent intent(int index) {
            return all.get(index);
        }
    }
}
