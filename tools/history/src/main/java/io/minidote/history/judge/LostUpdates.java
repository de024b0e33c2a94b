package io.minidote.history.judge;

/// After all faults are repaired and all updates have arrived, every read includes all acknowledged
/// writes, and all writes that were ever read.
final class LostUpdates extends HorizonRule {

    LostUpdates() {
        super("LostUpdates", "at the end, every acknowledged write is there");
    }

    @Override
    boolean concerns(Case of, int transaction) {
        return of.transaction(transaction).isFinal();
    }

    @Override
    Horizon horizon(Case of, int transaction) {
        return of.everything();
    }
}
