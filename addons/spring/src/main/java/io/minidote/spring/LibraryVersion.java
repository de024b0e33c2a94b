package io.minidote.spring;

import io.minidote.api.Minidote;
import java.io.IOException;
import java.util.Properties;

/// The version of Minidote, from the jar of the node.
final class LibraryVersion {

    private static final String RESOURCE =
            "/META-INF/maven/io.minidote/minidote-node/pom.properties";

    private LibraryVersion() {}

    static String read() throws IOException {
        var properties = new Properties();
        try (var in = Minidote.class.getResourceAsStream(RESOURCE)) {
            if (in != null) {
                properties.load(in);
            }
        }
        return properties.getProperty("version", "unknown");
    }
}
