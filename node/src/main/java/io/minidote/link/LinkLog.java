package io.minidote.link;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logger of the link between nodes. Its name is released: operators set its level by it.
public final class LinkLog {
    public static final Logger LOG = LoggerFactory.getLogger("io.minidote.link.JGroupsLink");

    private LinkLog() {}
}
