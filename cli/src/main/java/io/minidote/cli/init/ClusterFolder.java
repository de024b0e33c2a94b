package io.minidote.cli.init;

import static io.minidote.cli.init.GeneratedFiles.exists;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The folder that `minidote init` writes, with one folder for each machine. All checks precede the
/// first change.
public final class ClusterFolder {

    private static final int MOST_SHARDS = 256;

    private final Path folder;
    private final PrintWriter out;

    public ClusterFolder(Path folder, PrintWriter out) {
        this.folder = folder;
        this.out = out;
    }

    /// Creates the folder, or brings it up to date.
    ///
    /// @param nodes as in `--nodes`; machines that the folder has may be left out
    /// @param shards empty for those of the folder, or none
    /// @param caKey empty if the authority's key is in the folder
    /// @param from the folder of a database that will move to this one
    /// @throws InitRefused before anything is written
    public void write(
            String nodes, Optional<Integer> shards, Optional<Path> caKey, Optional<Path> from)
            throws IOException, InterruptedException {
        var old = from.isEmpty() ? null : OldFolder.read(from.get(), folder);
        var before = read(shards, old == null ? 0 : old.plan().shards());
        var isNew = before.members().isEmpty();
        var machines = Machine.parseList(nodes);
        var plan =
                before.with(
                        old != null && isNew && machines.isEmpty() ? old.machines() : machines,
                        old == null ? List.of() : old.plan().members());
        if (plan.members().isEmpty()) {
            throw new InitRefused(
                    "name the machines of the cluster, as in --nodes a@10.0.0.1,b@10.0.0.2,c@10.0.0.3");
        }
        if (isNew && old == null && caKey.isPresent()) {
            throw new InitRefused(
                    "--ca-key is for a folder of an earlier run, but %s has no %s",
                    folder, Plan.FILE);
        }
        var added = plan.names().stream().filter(name -> before.at(name).isEmpty()).toList();
        added.forEach(this::requireUnused);
        var uncertified =
                plan.names().stream()
                        .filter(name ->
                                added.contains(name) || lacksCertificate(folder.resolve(name)))
                        .map(name -> plan.at(name).getFirst())
                        .toList();

        try (var secrets = new Secrets(folder)) {
            if (isNew) {
                if (old == null) {
                    secrets.found(uncertified);
                } else {
                    secrets.inherit(uncertified, old.path(), caKey);
                }
                createPrivate(folder);
                secrets.writeAuthority();
            } else if (!uncertified.isEmpty()) {
                secrets.add(uncertified, caKey.orElse(folder.resolve(Secrets.CA_KEY)));
            }
            for (var name : added) {
                createPrivate(folder.resolve(name));
            }
            // From here on, another run completes an interrupted one.
            record(before, plan);
            for (var machine : uncertified) {
                secrets.write(machine.name());
                out.println("wrote " + folder.resolve(machine.name()));
            }
        }
        writeTexts(plan);
        new NextSteps(folder, plan, old, out).print(uncertified, isNew);
    }

    /// The plan of the earlier runs; without members if there was none.
    ///
    /// @param usual the shards of a new folder without `--shards`
    private Plan read(Optional<Integer> shards, int usual) throws IOException {
        if (shards.isPresent() && (shards.get() < 1 || shards.get() > MOST_SHARDS)) {
            throw new InitRefused("--shards is %d; expected 1 to %d", shards.get(), MOST_SHARDS);
        }
        if (exists(folder) && !Files.isDirectory(folder)) {
            throw new InitRefused("%s is no folder", folder);
        }
        var file = folder.resolve(Plan.FILE);
        if (!exists(file)) {
            for (var secret : List.of(Secrets.CA, Secrets.CA_KEY, Secrets.PASSWORD)) {
                if (exists(folder.resolve(secret))) {
                    throw new InitRefused(
                            "%s exists, but no %s of an earlier run lies beside it; name another folder",
                            folder.resolve(secret), Plan.FILE);
                }
            }
            return new Plan(shards.orElse(usual), List.of());
        }
        var plan = parse(file);
        if (shards.isPresent() && shards.get() != plan.shards()) {
            throw new InitRefused(
                    "--shards is %d, but %s has %s; to change that while clients write, run minidote init --from %s --shards %d NEW-FOLDER,"
                            + " and move the data by minidote import --follow and --switch (docs/scaling.md)",
                    shards.get(),
                    folder,
                    plan.shards() == 0 ? "no shards" : plan.shards(),
                    NextSteps.argument(folder),
                    shards.get());
        }
        return plan;
    }

    static Plan parse(Path file) throws IOException {
        var text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        try {
            if (text.contains("\0")) {
                throw new InitRefused("save the file as UTF-8");
            }
            return Plan.parse(text);
        } catch (InitRefused wrong) {
            throw new InitRefused("%s: %s", file, String.valueOf(wrong.getMessage()));
        }
    }

    private void requireUnused(String name) {
        var own = folder.resolve(name);
        var files = own.toFile().list();
        if (exists(own) && (files == null || files.length > 0)) {
            throw new InitRefused(
                    "%s exists already; move it away, or give the node another name", own);
        }
    }

    /// False for a folder that has moved to its machine: its node has a certificate.
    private static boolean lacksCertificate(Path own) {
        var missing =
                Stream.of(Secrets.KEY, Secrets.CERTIFICATE)
                        .map(own::resolve)
                        .filter(file -> !exists(file))
                        .toList();
        if (missing.size() == 1) {
            throw new InitRefused(
                    "%s is missing; put it back, or delete both %s and %s for new ones",
                    missing.getFirst(), Secrets.KEY, Secrets.CERTIFICATE);
        }
        return Files.isDirectory(own) && !missing.isEmpty();
    }

    /// An existing folder keeps its permissions.
    private static void createPrivate(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder);
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /// Appends the new nodes, so that comments in the file stay.
    private void record(Plan before, Plan plan) throws IOException {
        var file = folder.resolve(Plan.FILE);
        if (before.members().isEmpty()) {
            GeneratedFiles.replace(file, plan.print());
        } else if (!plan.equals(before)) {
            var lines = plan.print().lines().toList();
            var added =
                    lines.subList(
                            lines.size() - plan.members().size() + before.members().size(),
                            lines.size());
            var text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).stripTrailing();
            GeneratedFiles.replace(file, text + "\n" + String.join("\n", added) + "\n");
            out.println("updated " + file);
        }
    }

    private void writeTexts(Plan plan) throws IOException {
        var templates = new Templates(plan);
        var files = new GeneratedFiles(folder, out::println);
        files.write(templates.common());
        for (var name : plan.names()) {
            var own = folder.resolve(name);
            if (Files.isDirectory(own)) {
                files.write(templates.of(name));
                compareSecrets(own);
            } else {
                out.printf(
                        "skipped %s, which is not here; if it is lost, create it empty and run this again%n",
                        own);
            }
        }
        if (files.hasUpdated()) {
            out.println("copy the updated files to their machines, before their next restart");
        }
    }

    /// Restores a missing copy of the password or the authority, and reports a differing one.
    private void compareSecrets(Path own) throws IOException {
        for (var name : List.of(Secrets.PASSWORD, Secrets.CA)) {
            var original = folder.resolve(name);
            if (Files.isReadable(original)) {
                Secrets.copy(original, own.resolve(name));
                if (Files.mismatch(original, own.resolve(name)) >= 0) {
                    out.printf(
                            "kept %s, which differs from %s; new nodes get the latter%n",
                            own.resolve(name), original);
                }
            }
        }
    }
}
