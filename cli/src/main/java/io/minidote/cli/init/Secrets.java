package io.minidote.cli.init;

import io.minidote.local.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The authority, the password and the certificates. They are made in a temporary folder, so a
/// failure leaves the cluster's folder as it was. `minidote-certificates` makes the certificates,
/// and can renew them later.
final class Secrets implements AutoCloseable {

    static final String CA = "ca.pem";
    static final String CA_KEY = "ca.key";
    static final String PASSWORD = "password";
    static final String CERTIFICATE = "node.pem";
    static final String KEY = "node.key";

    private static final int PASSWORD_BYTES = 18;

    private final Path folder;
    private final EdgePlan edges;
    private final Path made = Folders.temporary("minidote-init-");

    /// @param folder of the cluster
    /// @param edges of the cluster; each gets a certificate for its role, and a password of its own
    Secrets(Path folder, EdgePlan edges) throws IOException {
        this.folder = folder;
        this.edges = edges;
    }

    /// Makes an authority, a password, and a certificate for each machine.
    void found(List<Member> machines) throws IOException, InterruptedException {
        issue(machines, folder, List.of());
        newPassword(made.resolve(PASSWORD));
    }

    private static void newPassword(Path file) throws IOException {
        var password = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(password);
        Files.writeString(file, HexFormat.of().formatHex(password) + "\n");
    }

    /// Makes certificates of the folder's authority.
    void add(List<Member> machines, Path caKey) throws IOException, InterruptedException {
        sign(machines, folder, caKey);
    }

    /// Takes the authority and the password of another folder, and makes certificates.
    ///
    /// @param caKey a key that is kept elsewhere; it stays out of the new folder, too
    void inherit(List<Member> machines, Path old, Optional<Path> caKey)
            throws IOException, InterruptedException {
        sign(machines, old, caKey.orElse(old.resolve(CA_KEY)));
        copy(old.resolve(PASSWORD), made.resolve(PASSWORD));
        if (caKey.isEmpty()) {
            copy(old.resolve(CA_KEY), made.resolve(CA_KEY));
        }
    }

    /// @param origin the folder with the authority
    private void sign(List<Member> machines, Path origin, Path caKey)
            throws IOException, InterruptedException {
        if (!Files.isReadable(caKey)) {
            throw new InitRefused(
                    "%s can't be read; name the authority's key with --ca-key FILE", caKey);
        }
        var areEdges = machines.stream().map(Member::name).allMatch(edges::has);
        for (var name : areEdges ? List.of(CA) : List.of(CA, PASSWORD)) {
            if (!Files.isReadable(origin.resolve(name))) {
                throw new InitRefused(
                        "%s can't be read; copy it there from the folder of any machine in %s",
                        origin.resolve(name), Plan.FILE);
            }
        }
        Files.copy(origin.resolve(CA), made.resolve(CA));
        issue(machines, origin, List.of("--add", "--ca-key", caKey.toAbsolutePath().toString()));
    }

    private void issue(List<Member> machines, Path origin, List<String> options)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(script().toString()));
        command.addAll(options);
        machines.stream()
                .collect(
                        Collectors.groupingBy(
                                each -> edges.has(each.name()) ? "--edges" : "--nodes",
                                Collectors.mapping(this::entry, Collectors.joining(","))))
                .forEach((option, list) -> command.addAll(List.of(option, list)));
        command.add(made.toString());
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new InitRefused("%s", output.strip().replace(made.toString(), origin.toString()));
        }
    }

    private String entry(Member machine) {
        var hasSite = edges.has(machine.name()) && !machine.site().isEmpty();
        return machine.name() + "@" + machine.host() + (hasSite ? "/" + machine.site() : "");
    }

    /// The class path of an installation is `lib/minidote.jar`.
    private static Path script() {
        var own = Path.of(System.getProperty("java.class.path")).resolveSibling("..");
        var script =
                Path.of(
                        System.getProperty("minidote.installation", own.toString()),
                        "bin",
                        "minidote-certificates");
        if (!Files.isExecutable(script)) {
            throw new InitRefused(
                    "%s is missing; run bin/minidote of a whole installation", script.normalize());
        }
        return script;
    }

    void writeAuthority() throws IOException {
        for (var name : List.of(CA_KEY, CA, PASSWORD)) {
            if (Files.exists(made.resolve(name))) {
                copy(made.resolve(name), folder.resolve(name));
            }
        }
    }

    void write(String machine) throws IOException {
        for (var name : List.of(KEY, CERTIFICATE, CA)) {
            copy(made.resolve(machine).resolve(name), folder.resolve(machine).resolve(name));
        }
        if (edges.has(machine)) {
            writeOwnPassword(machine);
        } else {
            copy(folder.resolve(PASSWORD), folder.resolve(machine).resolve(PASSWORD));
        }
    }

    /// Keeps an existing password.
    void writeOwnPassword(String edge) throws IOException {
        var password = made.resolve("." + PASSWORD);
        newPassword(password);
        copy(password, folder.resolve(edge).resolve(PASSWORD));
    }

    /// Keeps an existing file. Only certificates are readable by other users.
    static void copy(Path from, Path to) throws IOException {
        if (!GeneratedFiles.exists(to)) {
            var bytes = Files.readAllBytes(from);
            var permissions = to.toString().endsWith(".pem") ? "rw-r--r--" : "rw-------";
            Files.write(
                    Files.createFile(
                            to,
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString(permissions))),
                    bytes);
        }
    }

    @Override
    public void close() throws IOException {
        Folders.delete(made);
    }
}
