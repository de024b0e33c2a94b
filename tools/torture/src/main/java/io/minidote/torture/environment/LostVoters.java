package io.minidote.torture.environment;

import io.minidote.client.Reply;
import io.minidote.local.NodeProcess;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The replicas whose disks a run has wiped. Strong keys need an operator when a majority of the
/// voters is lost, so a disk is wiped only after the group has replaced the earlier ones.
public final class LostVoters {
    private static final Pattern SELF = Pattern.compile("\"replica\":(\"[^\"]+\")");
    private static final Pattern VOTERS = Pattern.compile("\"voters\":\\[([^]]*)]");
    private static final int LEAST_VOTERS = 3;

    private final Set<String> lost = new TreeSet<>();

    /// Notes the loss of a node's disk, if the group can bear it.
    void add(NodeProcess node) throws NotNow {
        if (!(node.probe("MINIDOTE.ADMIN", "status", "--json") instanceof Reply.Text(var status))) {
            throw new NotNow(node.place().name() + " does not serve");
        }
        var self = SELF.matcher(status);
        var voters = VOTERS.matcher(status);
        var hasStrongKeys = status.contains("\"in_force\":");
        var hasQuorum = status.contains("\"quorum\":true") && self.find() && voters.find();
        if (hasStrongKeys
                && !(hasQuorum && add(self.group(1), List.of(voters.group(1).split(",", -1))))) {
            throw new NotNow("the voters of strong keys can't bear the loss of a disk");
        }
    }

    private synchronized boolean add(String replica, List<String> voters) {
        return voters.size() >= LEAST_VOTERS
                && Collections.disjoint(lost, voters)
                && lost.add(replica);
    }
}
