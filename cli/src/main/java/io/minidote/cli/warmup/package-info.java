/// Prepares the JVM of a node without clients for its first ones.
package io.minidote.cli.warmup;
