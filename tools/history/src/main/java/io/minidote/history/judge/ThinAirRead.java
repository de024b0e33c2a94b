package io.minidote.history.judge;

/// Every value that was read was written, and every element found was added.
final class ThinAirRead extends Rule {

    ThinAirRead() {
        super("ThinAirRead", "every value read was written", Needs.WRITERS);
    }

    @Override
    void judge(Case of) {
        for (var read : of.registerReads()) {
            var register = read.register();
            for (var value : read.values()) {
                look();
                if (register.writer(value) == Chains.NONE
                        && register.failedWriter(value) == Chains.NONE) {
                    broken(of, read.transaction(), register.key(), value);
                }
            }
        }
        for (var read : of.setReads()) {
            for (var element : read.elements()) {
                look();
                if (!element.everAdded() && element.failedAdder() == Chains.NONE) {
                    broken(of, read.transaction(), element.key(), element.name());
                }
            }
        }
    }

    private void broken(Case of, int reader, String key, String value) {
        broken(() -> {
            var story = new Story(of).with(reader, key);
            return story.witness(
                    "%s sees %s in %s, which no transaction ever added",
                    story.name(reader), value, key);
        });
    }
}
