package io.minidote.benchmark.system;

import io.minidote.client.InfoFields;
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
        return InfoFields.ask(connection, section)
                .find(value)
                .orElseThrow(() -> new IOException("INFO does not say " + value));
    }
}
