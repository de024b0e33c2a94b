package io.minidote.cli;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.storage.DataDirectory;
import io.minidote.storage.FileDisk;
import io.minidote.storage.Inspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `minidote inspect`: shows the contents of a data directory in a readable form.
@Command(
        name = "inspect",
        description = {
            "Shows the contents of a data directory. It changes nothing, so the node may be running. Exits"
                    + " with 4 if a file is damaged; an incomplete end of the log after a crash is no damage.",
            "",
            "Examples:",
            "  minidote inspect log ./minidote-data",
            "  minidote inspect snapshot ./minidote-data"
        })
final class InspectCommand {

    @Spec private CommandSpec spec;

    @Command(
            name = "log",
            description = "Shows the operation log: its files, with one line for each transaction.")
    int log(
            @Parameters(
                            paramLabel = "DIR",
                            description = "A data directory, or the folder of its log.")
                    Path folder)
            throws IOException {
        return inspect(folder, "log", inspection -> inspection.log(new FrameWords()));
    }

    @Command(
            name = "snapshot",
            description = "Shows the snapshots, the newest first, and whether they are complete.")
    int snapshot(
            @Parameters(
                            paramLabel = "DIR",
                            description = "A data directory, or the folder of its snapshots.")
                    Path folder)
            throws IOException {
        return inspect(folder, "snapshots", Inspection::snapshots);
    }

    private interface Look {
        void at(Inspection inspection) throws IOException;
    }

    private int inspect(Path folder, String within, Look look) throws IOException {
        var inner = folder.resolve(within);
        var chosen = Files.isDirectory(inner) ? inner : folder;
        if (!Files.isDirectory(chosen)) {
            throw new CommandFailed(
                    ExitCode.USAGE,
                    "%s is not a folder; expected a data directory".formatted(folder));
        }
        if (chosen.equals(folder) && !holds(folder, within)) {
            throw new CommandFailed(
                    ExitCode.USAGE,
                    "%s is no data directory: there is no folder '%s' in it, and no file of one"
                            .formatted(folder, within));
        }
        var out = spec.commandLine().getOut();
        var directory = chosen.toRealPath().getParent();
        var inUse = directory != null && DataDirectory.isInUse(directory);
        if (inUse) {
            out.println("a node is running on " + directory + ": it may write more meanwhile");
        }
        var inspection = new Inspection(FileDisk.readOnly(chosen), out, inUse);
        look.at(inspection);
        out.flush();
        return (inspection.damaged() ? ExitCode.DATA_REFUSED : ExitCode.OK).number();
    }

    /// Whether `folder` is itself one of the folders in a data directory, under any name.
    private static boolean holds(Path folder, String within) throws IOException {
        var begin = within.equals("log") ? "segment-" : "snapshot-";
        try (var paths = Files.newDirectoryStream(folder, begin + "*")) {
            return folder.endsWith(within) || paths.iterator().hasNext();
        }
    }
}
