package io.minidote.history.judge;

/// Each value is written to a register by one transaction only. Otherwise the writer of a read
/// value is ambiguous. Then the fault is in the recorded history and not in the database: the
/// history cannot be judged.
final class UniqueWrites extends Rule {

    UniqueWrites() {
        super("UniqueWrites", "each value is written once", Needs.NOTHING);
    }

    @Override
    void judge(Case of) {
        look(of.history().size());
        for (var twice : of.twice()) {
            broken(() ->
                    new Story(of)
                            .with(twice.first(), twice.key())
                            .with(twice.second(), twice.key())
                            .witness("%s is written to %s twice", twice.value(), twice.key()));
        }
    }
}
