package io.minidote.transfer;

import io.minidote.base.Bytes;
import io.minidote.codec.SavedCodec;
import io.minidote.replica.Action;

/// The units of a peer's state on their way to disk, as they arrive. A replica without data
/// continues with exactly that state, so it need not encode its first snapshot.
public final class StateCopy {

    private final TransferOutput out;
    private boolean isWanted;

    /// Whether all units of the current transfer have been written.
    private boolean isOpen;

    StateCopy(TransferOutput out) {
        this.out = out;
    }

    /// Must be called before each chunk.
    public void want(boolean hasNoData) {
        isWanted = hasNoData;
    }

    void add(Bytes unit, int number) {
        if (number == 0 || !isWanted) {
            drop();
            isOpen = isWanted && SavedCodec.isPlainHeader(unit);
        } else if (isOpen) {
            out.emit(new Action.DraftCopy(unit));
        }
    }

    /// Leaves the written units to the [Action.Adopt] that follows.
    public void keep() {
        isOpen = false;
    }

    public void drop() {
        if (isOpen) {
            isOpen = false;
            out.emit(new Action.DropDraft());
        }
    }
}
