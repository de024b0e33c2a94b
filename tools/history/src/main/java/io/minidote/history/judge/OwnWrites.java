package io.minidote.history.judge;

/// A read returns the earlier changes of its own transaction.
final class OwnWrites extends Rule {

    OwnWrites() {
        super("OwnWrites", "a transaction sees its own changes", Needs.NOTHING);
    }

    @Override
    void judge(Case of) {
        for (var read : of.ownReads()) {
            look();
            if (!read.found().equals(read.expected())) {
                broken(() -> {
                    var story = new Story(of).with(read.transaction(), read.key());
                    return story.witness(
                            "%s sees %s: %s, and had itself made it %s",
                            story.name(read.transaction()),
                            read.key(),
                            read.found(),
                            read.expected());
                });
            }
        }
    }
}
