package io.minidote.replica;

import io.minidote.crdt.PlainUpdate;
import java.util.List;
import java.util.Optional;

/// Updates of one client that follow each other, and are answered together.
///
/// Each has an [Intent]. Some have a plain form, too, which the writer tries first: it needs about
/// half of the time. The result of such an update is a `Long`.
public interface Batch {

    int size();

    /// Whether all updates are [brief][Intent#isBrief].
    default boolean isBrief() {
        return true;
    }

    /// The memory that it holds until it is answered, in bytes.
    default long bytes() {
        return 0;
    }

    /// Asked by the writer, of an update with a plain form only if that is not applied.
    Intent intent(int index);

    /// The plain form of an update, which must have the same effect as its intent.
    default Optional<PlainUpdate> plain(int index) {
        return Optional.empty();
    }

    /// Asked by the writer before it applies plain forms that follow each other. It stands for the
    /// checks of their intents, such as the rights of a user.
    ///
    /// @param writing only for reading
    /// @param run the same object as in the previous call, for any batch, if the writer has only
    ///   applied plain forms since
    default boolean beginPlain(Writing writing, Object run) {
        return true;
    }

    /// The plain forms from `from` up to `to` have been applied, since [#beginPlain].
    default void endPlain(int from, int to) {}

    /// A batch without plain forms.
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
