package io.minidote.storage;

import java.io.IOException;
import java.nio.file.Path;

/// This node can't use the data directory. The message is for the operator.
public final class UnusableDirectory extends IOException {
    private static final long serialVersionUID = 1;

    public UnusableDirectory(Path folder, String why) {
        super("data.dir %s %s".formatted(folder, why));
    }
}
