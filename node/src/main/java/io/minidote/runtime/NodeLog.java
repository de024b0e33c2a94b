package io.minidote.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logger of a node. Its name is released: operators set its level by it.
public final class NodeLog {
    public static final Logger LOG = LoggerFactory.getLogger("io.minidote.node.Node");

    private NodeLog() {}
}
