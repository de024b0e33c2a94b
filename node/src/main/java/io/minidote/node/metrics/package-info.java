/// The metrics of a node, independent of the library that publishes them.
package io.minidote.node.metrics;
