package io.minidote.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logger of this package. Its name is released: operators set its level by it.
final class NodeLog {
    static final Logger LOG = LoggerFactory.getLogger("io.minidote.node.Node");

    private NodeLog() {}
}
