package io.minidote.benchmark.system;

import io.minidote.client.RespConnection;
import java.io.IOException;

/// Answers to `INFO`.
public final class Info {

    private Info() {}

    static double usedMebibytes(RespConnection connection) throws IOException {
        return Double.parseDouble(of(connection, "memory", "used_memory")) / (1 << 20);
    }

    public static String of(RespConnection connection, String section, String value)
            throws IOException {
        var prefix = value + ":";
        return connection
                .call("INFO", section)
                .text()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .map(line -> line.substring(prefix.length()))
                .orElseThrow(() -> new IOException("INFO does not say " + value));
    }
}
