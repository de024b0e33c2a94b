package io.minidote.cli.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The folder of `--from`. Its database runs beside the new one until the move has ended, and its
/// clients keep their login. The folder is only read.
record OldFolder(Path path, Plan plan) {

    /// @param successor the folder of the new database
    static OldFolder read(Path path, Path successor) throws IOException {
        if (!Files.isRegularFile(path.resolve(Plan.FILE))) {
            throw new InitRefused(
                    "--from takes a folder that minidote init has written, but %s has no %s",
                    path, Plan.FILE);
        }
        if (Files.exists(successor) && Files.isSameFile(path, successor)) {
            throw new InitRefused(
                    "--from is %s itself; the new database needs another folder", successor);
        }
        for (var name : List.of(Secrets.CA, Secrets.PASSWORD)) {
            var old = path.resolve(name);
            var own = successor.resolve(name);
            if (Files.isReadable(old) && Files.isReadable(own) && Files.mismatch(old, own) >= 0) {
                throw new InitRefused(
                        "%s differs from %s, and a later run changes no secret; name a new folder",
                        own, old);
            }
        }
        return new OldFolder(path, ClusterFolder.parse(path.resolve(Plan.FILE)));
    }

    /// Its machines, without their ports.
    List<Machine> machines() {
        return plan.machines().stream()
                .map(first -> new Machine(first.name(), first.host(), List.of(), first.site()))
                .toList();
    }

    /// The files of settings that a user has edited.
    List<Path> editedSettings() throws IOException {
        return new GeneratedFiles(path, _ -> {})
                .edited(plan.members().stream().map(Member::settings).toList());
    }
}
