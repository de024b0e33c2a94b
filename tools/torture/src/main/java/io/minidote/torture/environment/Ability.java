package io.minidote.torture.environment;

/// An ability of a machine to disturb a process.
public enum Ability {
    /// Network namespaces for processes, and packet filters between them.
    NETWORKS("network namespaces and packet filters"),

    /// Links with a limited bandwidth: by `tc` between namespaces, else by relays.
    BANDWIDTH("a limit of bandwidth"),

    /// Disks small enough to be filled.
    SMALL_DISKS("small disks to mount"),

    /// A clock for one process.
    CLOCKS("a clock for one process"),

    /// Failing or slow system calls of a running process.
    SYSTEM_CALLS("failing system calls"),

    /// Processes that can be frozen and resumed.
    SIGNALS("signals");

    private final String meaning;

    Ability(String meaning) {
        this.meaning = meaning;
    }

    public String meaning() {
        return meaning;
    }
}
