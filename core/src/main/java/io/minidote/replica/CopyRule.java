package io.minidote.replica;

import java.time.Duration;

/// The copies that an update needs before its reply leaves.
///
/// @param site `node.site`; empty if this node has none
/// @param copies `write.copies`: the number of members, including this one
/// @param sites `write.sites`: the number of their sites, including this one
/// @param timeout `write.timeout`: the maximum wait of a reply
public record CopyRule(String site, int copies, int sites, Duration timeout) {
    public static final CopyRule LOCAL = new CopyRule("", 1, 1, Duration.ofSeconds(5));

    /// Whether the disk of this replica is enough.
    public boolean isLocal() {
        return copies == 1 && sites == 1;
    }
}
