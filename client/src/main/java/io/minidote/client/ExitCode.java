package io.minidote.client;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/// The exit codes. Scripts rely on them, so a number never changes its meaning.
public enum ExitCode {
    OK(0, "success"),
    FAILED(1, "the command failed, or a check did not hold"),
    USAGE(2, "the command line or the configuration is wrong"),
    UNREACHABLE(3, "the node did not answer"),
    DATA_REFUSED(4, "the data directory is damaged, locked, another node's or unusable"),
    PORT_IN_USE(5, "an address to listen on is taken, or is not one of this machine"),
    NODE_STOPPED(6, "the node stopped by itself: its disk failed, or an internal error"),

    // The launcher returns these two, before any Java program runs.
    NOTHING_TO_RUN_ON(10, "the launcher found no Java 25, or no JDK or Maven for a build"),
    NOT_BUILT(11, "the launcher's build failed"),

    /// The signal with which the launcher's options end a JVM whose heap is full.
    OUT_OF_MEMORY(142, "out of memory: the JVM's heap was full");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    public int number() {
        return number;
    }

    /// The meaning of an exit code of one of our processes; [#FAILED] if it is unknown.
    public static ExitCode ofFailed(int number) {
        return Arrays.stream(values())
                .filter(code -> code != OK && code.number == number)
                .findFirst()
                .orElse(FAILED);
    }

    /// The numbers and meanings, as `--help` lists them.
    public static Map<String, String> list() {
        var meanings = new LinkedHashMap<String, String>();
        for (var code : values()) {
            meanings.put(" " + code.number, code.meaning);
        }
        return meanings;
    }
}
