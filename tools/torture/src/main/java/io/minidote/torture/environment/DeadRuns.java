package io.minidote.torture.environment;

import io.minidote.local.Folders;
import io.minidote.local.Shell;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Removes what killed runs have left: processes, namespaces, bridges, mounts and temporary
/// folders.
///
/// The name of each contains the process id of its run. It is removed only if that process no
/// longer exists. Two runs may remove the same leftovers at the same time, so failures are ignored;
/// the next run tries again.
public final class DeadRuns {

    /// The prefix of all names that a run gives on this machine.
    public static final String PREFIX = "minidote-";

    /// The prefix of a run's temporary folder.
    public static final String FOLDER = PREFIX + "torture-";

    /// The file in a run's folder that contains the run's process id until the run ends.
    private static final String OWNER = "running";

    private static final Path PROCESSES = Path.of("/proc");
    private static final Path MOUNTS = Path.of("/proc/mounts");
    private static final Pattern SPACE = Pattern.compile(PREFIX + "(?:try-)?([0-9]{1,10})(?:-.*)?");
    private static final Pattern BRIDGE = Pattern.compile("\\d+: md([0-9]{1,10}): .*");
    private static final Pattern MOUNT = Pattern.compile(PREFIX + "([0-9]{1,10}) (\\S+) .*");

    private DeadRuns() {}

    /// The id of this process, as it appears in those names.
    public static long number() {
        return ProcessHandle.current().pid();
    }

    /// Marks a folder as that of this run, until [#over].
    public static void begin(Path folder) throws IOException {
        Files.writeString(folder.resolve(OWNER), Long.toString(number()));
    }

    /// Removes the mark: the contents of the folder stay.
    static void over(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(OWNER));
    }

    /// Removes the leftovers of dead runs.
    public static void remove() throws InterruptedException {
        endProcesses();
        removeNetworks();
        unmount();
        deleteFolders(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /// Ends frozen nodes. All others end with the process that started them.
    private static void endProcesses() {
        try (var all = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (var process : all) {
                if (isOfDeadRun(process)) {
                    ProcessHandle.of(Long.parseLong(String.valueOf(process.getFileName())))
                            .ifPresent(ProcessHandle::destroyForcibly);
                }
            }
        } catch (IOException _) {
            // This system has no list of processes there.
        }
    }

    /// Whether a process is a node whose data is in the folder of a dead run.
    private static boolean isOfDeadRun(Path process) {
        try {
            var words = List.of(Files.readString(process.resolve("cmdline")).split("\0"));
            var data = words.indexOf("--data-dir") + 1;
            if (data == 0 || data >= words.size()) {
                return false;
            }
            var node = Optional.ofNullable(Path.of(words.get(data)).getParent());
            return node.map(Path::getParent).map(DeadRuns::isDead).orElse(false);
        } catch (IOException _) {
            return false; // it has ended, or belongs to another user
        }
    }

    /// Whether a folder belongs to a run that was killed.
    static boolean isDead(Path folder) {
        try {
            return isGone(Files.readString(folder.resolve(OWNER)));
        } catch (IOException _) {
            return false; // it belongs to no run, or to a completed one
        }
    }

    private static boolean isGone(String number) {
        return number.matches("[0-9]{1,10}") && ProcessHandle.of(Long.parseLong(number)).isEmpty();
    }

    private static void removeNetworks() throws InterruptedException {
        for (var line : said("ip", "netns", "list")) {
            var space = line.split(" ", 2)[0];
            var name = SPACE.matcher(space);
            if (name.matches() && isGone(name.group(1))) {
                try {
                    Namespaces.remove(space);
                } catch (IOException _) {
                    // Another run has removed it.
                }
            }
        }
        for (var line : said("ip", "-oneline", "link", "show", "type", "bridge")) {
            var bridge = BRIDGE.matcher(line);
            if (bridge.matches() && isGone(bridge.group(1))) {
                said("ip", "link", "delete", "md" + bridge.group(1));
            }
        }
    }

    private static void unmount() throws InterruptedException {
        try {
            for (var line : Files.readAllLines(MOUNTS)) {
                var mount = MOUNT.matcher(line);
                if (mount.matches() && isGone(mount.group(1))) {
                    said("umount", "--lazy", mount.group(2));
                }
            }
        } catch (IOException _) {
            // This system has no list of mounts there, and so no mounts of ours.
        }
    }

    /// Deletes temporary folders only: a user may need the ones that a command line named.
    static void deleteFolders(Path temporary) {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(temporary, FOLDER + "*")) {
            for (var folder : folders) {
                if (isDead(folder)) {
                    Folders.delete(folder);
                }
            }
        } catch (IOException _) {
            // Another run deletes it.
        }
    }

    /// The output of a command; empty if it fails.
    private static List<String> said(String... command) throws InterruptedException {
        try {
            return Shell.run(command).lines().toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}
