package io.minidote.near;

/// What a node does with the commands of its Redis clients at one moment.
///
/// @param route the way to the primary, for [Kind#FOLLOWER]
public record NearRole(Kind kind, Route route) {

    public enum Kind {
        /// It takes part in no election, and runs all commands.
        ALONE,

        /// It runs the commands of its group, which may have no other member.
        PRIMARY,

        /// It is about to be the primary. It takes sessions, and their commands wait.
        GATHERING,

        /// It finishes the commands that have begun, and begins no more.
        ENDING,

        /// It relays its clients.
        FOLLOWER,

        /// It knows no primary that takes sessions. Commands wait.
        SEEKING,

        /// It stops, loads or refuses writes, and takes the sessions of its clients back.
        WITHDRAWN
    }

    /// The way to a member.
    ///
    /// @param via the member that gets the messages; the same unless their link is cut
    /// @param run see [Stance#run]; a member refuses tunnels that were meant for an earlier one
    public record Route(String member, String via, long run) {
        public static final Route NONE = new Route("", "", 0);
    }

    public static final NearRole ALONE = of(Kind.ALONE);
    public static final NearRole SEEKING = of(Kind.SEEKING);

    public static NearRole of(Kind kind) {
        return new NearRole(kind, Route.NONE);
    }

    public boolean runsCommands() {
        return kind == Kind.ALONE || kind == Kind.PRIMARY;
    }
}
