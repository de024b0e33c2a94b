package io.minidote.torture.environment;

import io.minidote.local.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;

/// The files of a run after the end of all its processes.
public record Leftovers(Path folder, PrintWriter out) {

    /// @param keep whether the folder stays
    public void leave(boolean keep) {
        if (keep) {
            out.println("history, logs, data and timeline.svg are in " + folder);
        }
        try {
            if (keep) {
                DeadRuns.over(folder);
            } else {
                Folders.delete(folder);
            }
        } catch (IOException undeleted) {
            out.printf("%s could not be deleted: %s%n", folder, undeleted.getMessage());
        }
        out.flush();
    }
}
