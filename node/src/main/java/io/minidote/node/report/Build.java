package io.minidote.node.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.util.Properties;

/// The version and commit of Minidote, from the jar of the node. Each is `unknown` if the jar lacks
/// it. `./minidote` overrides the commit by the property `minidote.commit`.
///
/// @param commit as `deploy/commit` prints it, such as `1a2b3c4d` or `1a2b3c4d-dirty`
public record Build(String version, String commit) {

    private static final String UNKNOWN = "unknown";

    /// Unlike the manifest, this file survives when a program merges its libraries into one jar.
    private static final String COORDINATES =
            "/META-INF/maven/io.minidote/minidote-node/pom.properties";

    private static final Build CURRENT = read();

    public static Build current() {
        return CURRENT;
    }

    private static Build read() {
        var resource = Build.class.getResource(COORDINATES);
        if (resource == null) {
            return new Build(UNKNOWN, UNKNOWN);
        }
        try {
            var connection = resource.openConnection();
            connection.setUseCaches(false); // so that the stream closes the jar, too
            try (var stream = connection.getInputStream()) {
                var coordinates = new Properties();
                coordinates.load(stream);
                var manifest =
                        connection instanceof JarURLConnection jar ? jar.getMainAttributes() : null;
                var commit = manifest == null ? null : manifest.getValue("Minidote-Commit");
                return new Build(
                        coordinates.getProperty("version", UNKNOWN),
                        System.getProperty("minidote.commit", commit == null ? UNKNOWN : commit));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + resource, e);
        }
    }

    /// `0.9.0 (commit 1a2b3c4d)`
    @Override
    public String toString() {
        return "%s (commit %s)".formatted(version, commit);
    }
}
