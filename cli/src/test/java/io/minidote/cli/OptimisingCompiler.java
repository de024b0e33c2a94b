package io.minidote.cli;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Lets the JVM's optimising compiler, which `pom.xml` turns off, compile the ciphers of nodes.
///
/// Only that compiler uses the processor's instructions for AES. Without them, a busy machine
/// encrypts less than 3 MB a second.
final class OptimisingCompiler implements BeforeAllCallback, AfterAllCallback {

    private static final String OPTIONS = "minidote.installation.options";

    private String options = "";

    @Override
    public void beforeAll(ExtensionContext context) {
        options = System.getProperty(OPTIONS, "");
        System.setProperty(
                OPTIONS, "-XX:CompilerDirectivesFile=src/test/resources/optimise-ciphers.json");
    }

    @Override
    public void afterAll(ExtensionContext context) {
        System.setProperty(OPTIONS, options);
    }
}
