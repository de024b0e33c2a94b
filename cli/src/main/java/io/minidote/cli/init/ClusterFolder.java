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
import java.util.function.Function;
import java.util.stream.Stream;

/// The folder that `minidote init` writes, with one folder for each machine. All checks precede the
/// first change.
public final class ClusterFolder {

    private static final int MOST_SHARDS = 256;

    private final Path folder;
    private final EdgeGrants grants;
    private final PrintWriter out;

    public ClusterFolder(Path folder, EdgeGrants grants, PrintWriter out) {
        this.grants = grants;
        this.folder = folder;
        this.out = out;
    }

    /// Creates the folder, or brings it up to date.
    ///
    /// @param nodes as in `--nodes`; machines that the folder has may be left out
    /// @param edges as in `--edges`, if it was given
    /// @param shards empty for those of the folder, or none
    /// @param caKey empty if the authority's key is in the folder
    /// @param from the folder of a database that will move to this one
    /// @throws InitRefused before anything is written
    public void write(
            String nodes,
            Optional<String> edges,
            Optional<Integer> shards,
            Optional<Path> caKey,
            Optional<Path> from)
            throws IOException, InterruptedException {
        var old = from.isEmpty() ? null : OldFolder.read(from.get(), folder);
        var before = read(shards, old == null ? 0 : old.plan().shards());
        var isNew = before.members().isEmpty();
        var edgesBefore = isNew ? EdgePlan.NONE : readEdges(before);
        var machines = Machine.parseList(nodes);
        var devices = EdgePlan.parseList(edges.orElse(""));
        if (edges.isPresent() && devices.isEmpty()) {
            throw new InitRefused("--edges is empty; name the edges, as in --edges shop17,shop18");
        }
        var plan =
                before.with(
                        old != null && isNew && machines.isEmpty() ? old.machines() : machines,
                        old == null ? List.of() : old.plan().members(),
                        !isNew && before.isOnLoopback() ? edgesBefore.edges() : List.of());
        if (plan.members().isEmpty()) {
            throw new InitRefused(
                    "%sname the machines of the cluster, as in --nodes a@10.0.0.1,b@10.0.0.2,c@10.0.0.3",
                    edges.isEmpty()
                            ? ""
                            : "edges need hubs, but %s has no %s; name the folder of an earlier run, or "
                                    .formatted(folder, Plan.FILE));
        }
        if (isNew && old == null && caKey.isPresent()) {
            throw new InitRefused(
                    "--ca-key is for a folder of an earlier run, but %s has no %s",
                    folder, Plan.FILE);
        }
        var edgePlan = edgesBefore.with(devices, plan);
        grants.check();
        var _ = EdgeGrants.readFirst(folder);
        var granted =
                edgePlan.edges().stream()
                        .filter(edge ->
                                devices.stream().anyMatch(it -> it.name().equals(edge.name())))
                        .filter(edge -> !edgesBefore.has(edge.name()) || !grants.words().isEmpty())
                        .toList();

        // An enrolment changes no folder but those of the named edges.
        var isEnrolment = edges.isPresent() && plan.equals(before);
        var hubs = isEnrolment ? List.<Member>of() : plan.machines();
        var named =
                edgePlan.edges().stream()
                        .filter(edge ->
                                !isEnrolment
                                        || devices.stream()
                                                .anyMatch(it -> it.name().equals(edge.name())))
                        .toList();
        var all = Stream.concat(hubs.stream(), named.stream()).toList();
        var added =
                all.stream()
                        .map(Member::name)
                        .filter(name -> before.at(name).isEmpty() && !edgesBefore.has(name))
                        .toList();
        added.forEach(this::requireUnused);
        var uncertified =
                all.stream()
                        .filter(each ->
                                added.contains(each.name())
                                        || lacksCertificate(folder.resolve(each.name())))
                        .toList();

        try (var secrets = new Secrets(folder, edgePlan)) {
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
            if (isNew && !granted.isEmpty()) {
                grants.writeFirst(folder, granted);
            }
            // From here on, another run completes an interrupted one.
            record(Plan.FILE, plan.print(), before.members(), plan.members());
            record(EdgePlan.FILE, edgePlan.print(), edgesBefore.edges(), edgePlan.edges());
            for (var machine : uncertified) {
                secrets.write(machine.name());
                out.println("wrote " + folder.resolve(machine.name()));
            }
            writeTexts(plan, edgePlan, all, secrets);
        }
        if (!isEnrolment) {
            new NextSteps(folder, plan, old, out)
                    .print(uncertified.stream().filter(hubs::contains).toList(), isNew);
        } else if (uncertified.isEmpty()) {
            out.printf("%s has these edges already%n", folder.resolve(EdgePlan.FILE));
        }
        new EdgeSteps(folder, plan, edgePlan, out)
                .print(uncertified.stream().filter(named::contains).toList());
        if (isNew && !granted.isEmpty()) {
            grants.printFirst(granted, out);
        } else if (!granted.isEmpty()) {
            grants.request(folder, before, granted, out);
        }
        out.flush();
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

    private EdgePlan readEdges(Plan hubs) throws IOException {
        var file = folder.resolve(EdgePlan.FILE);
        return exists(file) ? parse(file, text -> EdgePlan.parse(text, hubs)) : EdgePlan.NONE;
    }

    static Plan parse(Path file) throws IOException {
        return parse(file, Plan::parse);
    }

    private static <T> T parse(Path file, Function<String, T> parser) throws IOException {
        var text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        try {
            if (text.contains("\0")) {
                throw new InitRefused("save the file as UTF-8");
            }
            return parser.apply(text);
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
    ///
    /// @param whole the text of a new file, with a line for each node
    private void record(String name, String whole, List<Member> before, List<Member> now)
            throws IOException {
        var file = folder.resolve(name);
        if (now.equals(before)) {
            return;
        }
        if (before.isEmpty()) {
            GeneratedFiles.replace(file, whole);
        } else {
            var lines = whole.lines().toList();
            var added = lines.subList(lines.size() - now.size() + before.size(), lines.size());
            var text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).stripTrailing();
            GeneratedFiles.replace(file, text + "\n" + String.join("\n", added) + "\n");
            out.println("updated " + file);
        }
    }

    /// @param machines a node of each machine whose folder may change
    private void writeTexts(Plan plan, EdgePlan edges, List<Member> machines, Secrets secrets)
            throws IOException {
        var templates = new Templates(plan, EdgeGrants.readFirst(folder));
        var files = new GeneratedFiles(folder, out::println);
        if (!edges.edges().containsAll(machines)) {
            files.write(templates.common());
        }
        for (var machine : machines) {
            var own = folder.resolve(machine.name());
            if (!Files.isDirectory(own)) {
                out.printf(
                        "skipped %s, which is not here; if it is lost, create it empty and run this again%n",
                        own);
            } else if (edges.has(machine.name())) {
                files.write(templates.of(machine, edges.neighbours(machine)));
                secrets.writeOwnPassword(machine.name());
                compareSecrets(own, List.of(Secrets.CA));
            } else {
                files.write(templates.of(machine.name()));
                compareSecrets(own, List.of(Secrets.PASSWORD, Secrets.CA));
            }
        }
        if (files.hasUpdated()) {
            out.println("copy the updated files to their machines, before their next restart");
        }
    }

    /// Restores a missing copy of the password or the authority, and reports a differing one.
    private void compareSecrets(Path own, List<String> names) throws IOException {
        for (var name : names) {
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
