package io.minidote.broadcast;

/// The kinds of messages that a hub takes from an edge. It drops all others unread.
public final class EdgeMessages {

    private EdgeMessages() {}

    /// @param isScoped whether the edge has only a part of the data
    public static boolean passes(PeerMessage message, boolean isScoped) {
        return switch (message) {
            // Its frames, which are judged one by one, and their flow.
            case PeerMessage.Updates _,
                    PeerMessage.Brief _,
                    PeerMessage.Pruned _,
                    PeerMessage.Probe _,
                    PeerMessage.Taken _,
                    PeerMessage.Echo _ ->
                    true;
            // Reports about itself and its site.
            case PeerMessage.Report _,
                    PeerMessage.Delivered _,
                    PeerMessage.Contacts _,
                    PeerMessage.Relayed _,
                    PeerMessage.TimeOfDay _,
                    PeerMessage.Accepts _,
                    PeerMessage.ShownClock _,
                    PeerMessage.Ready _,
                    PeerMessage.Reach _,
                    PeerMessage.Subscribers _,
                    PeerMessage.Capacity _,
                    PeerMessage.Weight _,
                    PeerMessage.EdgeResources _,
                    PeerMessage.Health _ ->
                    true;
            // Its view of the histories. No claim of an edge ends a hub by itself.
            case PeerMessage.RunsKnown _,
                    PeerMessage.LastRuns _,
                    PeerMessage.Diverged _,
                    PeerMessage.Accused _,
                    PeerMessage.YouAreForgotten _ ->
                    true;
            // Requests, whose answers stay within its scope.
            case PeerMessage.Pull _,
                    PeerMessage.AskForSlice _,
                    PeerMessage.AskForState _,
                    PeerMessage.AskForRights _,
                    PeerMessage.AskForReport _,
                    PeerMessage.AskToRelay _,
                    PeerMessage.AskForClock _,
                    PeerMessage.AskForReach _,
                    PeerMessage.AskForSubscribers _,
                    PeerMessage.AskForCapacity _,
                    PeerMessage.Compare _,
                    PeerMessage.Strong _ ->
                    true;
            case PeerMessage.Hello hello -> hello.role().isEdge();
            case PeerMessage.AskToJoin ask -> ask.role().isEdge();
            // Only an edge with all data is a donor, and has a say in removals.
            case PeerMessage.State _,
                    PeerMessage.StateComing _,
                    PeerMessage.StateEnded _,
                    PeerMessage.Sites _,
                    PeerMessage.Removal _ ->
                    !isScoped;
            // These come from hubs, or stay within a site.
            case PeerMessage.Slice _,
                    PeerMessage.AskForWeight _,
                    PeerMessage.Refused _,
                    PeerMessage.EdgeReports _,
                    PeerMessage.HasEdgeReports _,
                    PeerMessage.Overdue _,
                    PeerMessage.Chains _,
                    PeerMessage.AskToPause _,
                    PeerMessage.MayPause _,
                    PeerMessage.Near _,
                    PeerMessage.Consensus _ ->
                    false;
        };
    }
}
