/// Sample loads that prepare the JVM of a node for its first clients.
package io.minidote.cli.warmup;
