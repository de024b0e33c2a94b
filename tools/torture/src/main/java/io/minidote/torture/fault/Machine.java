package io.minidote.torture.fault;

import io.minidote.local.Shell;
import io.minidote.torture.environment.Ability;
import io.minidote.torture.environment.DeadRuns;
import io.minidote.torture.environment.Namespaces;
import io.minidote.torture.environment.PacketFilter;
import io.minidote.torture.environment.SmallDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The abilities of this process on this machine. Each is tested by a trial.
///
/// @param lacking the reason for each missing ability
/// @param fakeClock the library that gives one process a clock of its own, if it is installed
public record Machine(Map<Ability, String> lacking, Optional<Path> fakeClock) {

    private static final String PREFIX = DeadRuns.PREFIX + "try-";

    public Machine {
        lacking = lacking.isEmpty() ? Map.of() : Map.copyOf(lacking);
    }

    /// The trial of an ability. It throws if the machine lacks the ability.
    private interface Trial {
        void run() throws IOException, InterruptedException;
    }

    /// A machine that can only start and end processes, send them signals, and relay their links.
    public static Machine ofNobodySpecial() {
        var lacking = new EnumMap<Ability, String>(Ability.class);
        for (var ability : Ability.values()) {
            if (ability != Ability.SIGNALS && ability != Ability.BANDWIDTH) {
                lacking.put(ability, "it was not asked for");
            }
        }
        return new Machine(lacking, Optional.empty());
    }

    /// Tries every ability.
    public static Machine look() throws InterruptedException {
        var lacking = new EnumMap<Ability, String>(Ability.class);
        var name = PREFIX + DeadRuns.number();
        look(lacking, Ability.NETWORKS, () -> tryNetworks(name));
        if (!lacking.containsKey(Ability.NETWORKS)) {
            look(lacking, Ability.BANDWIDTH, () -> tryBandwidth(name));
        }
        look(lacking, Ability.SMALL_DISKS, Machine::tryMount);
        look(lacking, Ability.SYSTEM_CALLS, Machine::tryTracing);
        look(
                lacking,
                Ability.SIGNALS,
                () -> Shell.run("kill", "-0", Long.toString(DeadRuns.number())));
        var library = fakeClockLibrary();
        if (library.isEmpty()) {
            lacking.put(Ability.CLOCKS, "there is no libfaketime");
        }
        return new Machine(lacking, library);
    }

    /// This machine without the library for clocks, unless one of these faults needs it: the
    /// library slows processes down.
    public Machine forFaults(Collection<FaultKind> kinds) {
        return kinds.stream().anyMatch(kind -> kind.needs().contains(Ability.CLOCKS))
                ? this
                : new Machine(lacking, Optional.empty());
    }

    /// This machine with all nodes at the loopback address, where relays can delay their links.
    public Machine withRelays() {
        var less = new EnumMap<Ability, String>(Ability.class);
        less.putAll(lacking);
        less.put(Ability.NETWORKS, "the relays for --round-trip run without them");
        less.remove(Ability.BANDWIDTH);
        return new Machine(less, fakeClock);
    }

    public boolean can(Ability ability) {
        return !lacking.containsKey(ability);
    }

    /// The reason why the machine lacks some of these abilities; empty if it has all.
    public Optional<String> lacks(Collection<Ability> needed) {
        var why =
                needed.stream()
                        .filter(ability -> !can(ability))
                        .map(ability ->
                                "needs %s (%s)".formatted(ability.meaning(), lacking.get(ability)))
                        .collect(Collectors.joining("; "));
        return why.isEmpty() ? Optional.empty() : Optional.of(why);
    }

    private static void look(Map<Ability, String> lacking, Ability ability, Trial trial)
            throws InterruptedException {
        try {
            trial.run();
        } catch (IOException refused) {
            lacking.put(ability, String.valueOf(refused.getMessage()));
        }
    }

    private static void tryNetworks(String name) throws IOException, InterruptedException {
        Shell.run("ip", "netns", "add", name);
        try {
            // The same kinds of rules as in a run: drop, drop at random, reject.
            Shell.tell(PacketFilter.trial(), "ip", "netns", "exec", name, "nft", "-f", "-");
        } finally {
            Shell.run("ip", "netns", "delete", name);
        }
    }

    private static void tryBandwidth(String name) throws IOException, InterruptedException {
        Shell.run("ip", "netns", "add", name);
        try {
            Shell.run(Namespaces.limit(name, "lo"));
        } finally {
            Shell.run("ip", "netns", "delete", name);
        }
    }

    private static void tryMount() throws IOException, InterruptedException {
        var place = Files.createTempDirectory(PREFIX);
        try {
            Shell.run(SmallDisks.mount(place));
            Shell.run("umount", place.toString());
        } finally {
            Files.delete(place);
        }
    }

    /// Traces a process that ends at once.
    private static void tryTracing() throws IOException, InterruptedException {
        if (!Shell.has("strace")) {
            throw new IOException("there is no strace");
        }
        Shell.run("strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace=fsync", "true");
    }

    private static Optional<Path> fakeClockLibrary() {
        var folders =
                List.of("/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib");
        return folders.stream()
                .flatMap(folder ->
                        Stream.of(
                                Path.of(folder, "faketime", "libfaketimeMT.so.1"),
                                Path.of(folder, "libfaketimeMT.so.1")))
                .filter(Files::isReadable)
                .findFirst();
    }
}
