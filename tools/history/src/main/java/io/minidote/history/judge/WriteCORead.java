package io.minidote.history.judge;

/// The bad pattern WriteCORead: a reader returns a value that it has seen overwritten. In a
/// register that keeps concurrent values, this applies to each value.
final class WriteCORead extends Rule {

    WriteCORead() {
        super("WriteCORead", "a value seen overwritten is not read", Needs.ORDER);
    }

    @Override
    void judge(Case of) {
        var staleness = new Staleness(of);
        for (var read : of.registerReads()) {
            if (!read.values().isEmpty()) {
                look();
                var missed = staleness.missed(read, of.past(read.transaction()));
                if (missed != Chains.NONE) {
                    broken(() -> staleness.witness(read, missed));
                }
            }
        }
    }
}
