package io.minidote.torture.fault;

import static io.minidote.torture.environment.Ability.BANDWIDTH;
import static io.minidote.torture.environment.Ability.CLOCKS;
import static io.minidote.torture.environment.Ability.NETWORKS;
import static io.minidote.torture.environment.Ability.SIGNALS;
import static io.minidote.torture.environment.Ability.SMALL_DISKS;
import static io.minidote.torture.environment.Ability.SYSTEM_CALLS;

import io.minidote.torture.environment.Ability;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.NodeNames;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// All kinds of faults. There is no other list of them.
public enum FaultKind {
    PARTITION("partition", Track.LINKS, 2, 10, Set.of(), BrokenLinks::partition),
    ONE_LINK("one-link", Track.LINKS, 2, 10, Set.of(), BrokenLinks::oneLink),
    ONE_WAY("one-way", Track.LINKS, 2, 8, Set.of(NETWORKS), BrokenLinks::oneWay),
    BRIDGE("bridge", Track.LINKS, 2, 10, Set.of(), BrokenLinks::bridge),
    RING("ring", Track.LINKS, 2, 10, Set.of(), BrokenLinks::ring),
    FLAPPING("flapping", Track.LINKS, 3, 8, Set.of(), FlappingLinks::plan),
    RESET("reset", Track.LINKS, 1, 5, Set.of(NETWORKS), BrokenLinks::reset),
    LOSS("loss", Track.LINKS, 3, 10, Set.of(NETWORKS), BrokenLinks::loss),
    SLOW_LINK("slow-link", Track.LINKS, 3, 10, Set.of(BANDWIDTH), BrokenLinks::slow),

    KILL("kill", Track.PROCESSES, 0, 6, Set.of(), Kill::plan),
    LONE_KILL("lone-kill", Track.PROCESSES, 1, 5, Set.of(), LoneKill::plan),
    RESTART("restart", Track.PROCESSES, 0, 3, Set.of(), Restart::plan),
    PAUSE("pause", Track.PROCESSES, 1, 8, Set.of(SIGNALS), Pause::plan),
    WIPE("wipe", Track.PROCESSES, 0, 4, Set.of(), Wipe::plan),
    RETURN("return", Track.PROCESSES, 1, 5, Set.of(), ForgetAndReturn::plan),
    FULL_DISK("full-disk", Track.PROCESSES, 2, 6, Set.of(SMALL_DISKS), FullDisk::plan),
    SYNC_FAILS("sync-fails", Track.PROCESSES, 1, 4, Set.of(SYSTEM_CALLS), SyncFails::plan),
    SLOW_DISK("slow-disk", Track.PROCESSES, 2, 6, Set.of(SYSTEM_CALLS), SlowDisk::plan),

    CLOCK_JUMP("clock-jump", Track.CLOCKS, 2, 12, Set.of(CLOCKS), ClockJump::near),
    CLOCK_FAR("clock-far", Track.CLOCKS, 2, 12, Set.of(CLOCKS), ClockJump::far),

    JOIN("join", Track.MEMBERS, 2, 8, Set.of(), JoinAndLeave::plan),
    FORGET("forget", Track.MEMBERS, 2, 8, Set.of(), JoinAndForget::plan);

    /// Faults of one track follow one another. Different tracks are independent.
    public enum Track {
        LINKS,
        PROCESSES,
        CLOCKS,
        MEMBERS
    }

    /// Chooses the nodes and details of a fault.
    interface Plan {
        Fault make(Chance chance, NodeNames cast);
    }

    private final String word;
    private final Track track;
    private final Duration least;
    private final Duration most;
    private final Set<Ability> needs;
    private final Plan plan;

    FaultKind(
            String word,
            Track track,
            int leastSeconds,
            int mostSeconds,
            Set<Ability> needs,
            Plan plan) {
        this.word = word;
        this.track = track;
        this.least = Duration.ofSeconds(leastSeconds);
        this.most = Duration.ofSeconds(mostSeconds);
        this.needs = Set.copyOf(needs);
        this.plan = plan;
    }

    /// The name on the command line and in reports.
    public String word() {
        return word;
    }

    public Track track() {
        return track;
    }

    /// The minimum duration.
    Duration least() {
        return least;
    }

    Duration most() {
        return most;
    }

    public Set<Ability> needs() {
        return needs;
    }

    /// Whether the fault is left out while its node starts.
    boolean needsServingNode() {
        return this == LONE_KILL || this == WIPE || this == RETURN || this == FULL_DISK;
    }

    Fault plan(Chance chance, NodeNames cast) {
        return plan.make(chance, cast);
    }

    public static Optional<FaultKind> of(String word) {
        return Arrays.stream(values()).filter(kind -> kind.word.equals(word)).findFirst();
    }

    public static String words() {
        return Arrays.stream(values()).map(FaultKind::word).collect(Collectors.joining(", "));
    }

    public static List<FaultKind> all() {
        return List.of(values());
    }
}
