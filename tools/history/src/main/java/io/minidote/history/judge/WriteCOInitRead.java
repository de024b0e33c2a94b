package io.minidote.history.judge;

/// The bad pattern WriteCOInitRead: a reader that has seen a write finds the register empty.
final class WriteCOInitRead extends Rule {

    WriteCOInitRead() {
        super("WriteCOInitRead", "a register seen written is not read as empty", Needs.ORDER);
    }

    @Override
    void judge(Case of) {
        var staleness = new Staleness(of);
        for (var read : of.registerReads()) {
            if (read.values().isEmpty()) {
                look();
                var missed = staleness.missed(read, of.past(read.transaction()));
                if (missed != Chains.NONE) {
                    broken(() -> staleness.witness(read, missed));
                }
            }
        }
    }
}
