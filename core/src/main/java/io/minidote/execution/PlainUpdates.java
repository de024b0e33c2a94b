package io.minidote.execution;

import io.minidote.clock.CausalWriter;
import io.minidote.crdt.PlainEditor;
import io.minidote.crdt.PlainUpdate;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import io.minidote.transaction.Effect;

/// Applies the [PlainUpdate]s of one transaction to the [WorkingState].
///
/// It takes only keys that are empty, or have one plain or packed object and nothing else. Such a
/// key has no time to live and no remembered deletion, so it is in none of the indexes of the
/// working state.
public final class PlainUpdates {

    /// Upper bound of the weight of a new key, without the bytes of its update.
    private static final long MOST_AROUND = 1 << 10;

    private final WorkingState state;
    private final PlainEditor editor;
    private final boolean isAlone;

    public PlainUpdates(WorkingState state, PlainEditor editor) {
        this.state = state;
        this.editor = editor;
        isAlone = state.isAlone();
    }

    /// Prepares the state after an update. Nothing changes until [#install].
    ///
    /// @param offset of the update in its transaction
    /// @return false if it needs the decoded object
    public boolean prepare(PlainUpdate update, int offset) {
        return (state.isSettled() || !update.kind().isPush())
                && !Upgrade.isAnnouncement(update.key())
                && state.builder().edit(update, offset, editor);
    }

    /// Upper bound of the growth of memory by the prepared update. The block of a large record
    /// grows by an eighth at a time.
    public long growthAtMost(PlainUpdate update) {
        return MOST_AROUND + update.length() + state.builder().edited().length() / 8;
    }

    public void writeEffect(PlainUpdate update, CausalWriter out) {
        editor.writeEffect(update, state.builder().edited(), out);
    }

    /// Whether the prepared update leaves the value of its object as it is.
    public boolean leavesAsItIs(PlainUpdate update) {
        return update.kind() == PlainUpdate.Kind.MEMBER && !editor.isNew();
    }

    /// Installs the prepared state.
    ///
    /// @return the result of the update
    public long install(PlainUpdate update) {
        var more = state.builder().putEdited(update);
        if (!isAlone) {
            state.noteName(update.key(), more);
            if (update.kind() == PlainUpdate.Kind.FIELD && more == 0 && editor.isNew()) {
                state.newNames().noteNewField(update.key(), update.name());
            }
        }
        return editor.result();
    }

    /// Applies an effect, unless that needs the decoded object.
    ///
    /// @return whether it was applied
    boolean apply(Effect<?, ?, ?> effect) {
        var update = PlainUpdate.of(effect.key(), effect.effect());
        if (update.isEmpty()
                || !prepare(update.get(), effect.offset())
                || effect.effect() instanceof StringValue.Effect.Increment(_, var begins)
                        && begins != editor.isNew()) {
            return false;
        }
        var _ = install(update.get());
        return true;
    }
}
