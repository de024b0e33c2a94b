package io.minidote.torture.verdict;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Decides for a recorded history which promises were kept.
public interface Judge {

    /// @param history the recorded file
    List<Verdict> judge(Path history) throws IOException;
}
