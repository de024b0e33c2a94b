package io.minidote.near;

import java.util.Comparator;
import java.util.Optional;

/// The part that a member takes in the [Election].
///
/// @param run changes with each start and each stall
/// @param claim its own, or the one that it follows
/// @param forwards whether other members may reach the primary through this one
/// @param hasMoved whether its subscribers have arrived at the claimant
public record Stance(
        long run, Optional<Claim> claim, boolean forwards, boolean hasMoved, Fitness fitness) {

    /// The stages of a claim, the weakest first.
    public enum Stage {
        /// The primary finishes the writes that have begun.
        ENDING,

        /// The claimant waits for the members and their data.
        GATHERING,

        SERVING
    }

    /// The claim of a member to be the primary.
    ///
    /// @param run that of the claimant
    /// @param number counts the claims of that node
    /// @param isFollowed whether it has a follower
    public record Claim(String node, long run, long number, Stage stage, boolean isFollowed) {

        /// The best claim is the last.
        static final Comparator<Claim> RANK =
                Comparator.comparing(Claim::stage)
                        .thenComparing(Claim::isFollowed)
                        .thenComparing(Claim::node, Comparator.reverseOrder());

        /// Whether both are the same claim, perhaps at different times.
        public boolean is(Claim other) {
            return run == other.run && number == other.number && node.equals(other.node);
        }
    }

    boolean follows(Claim other) {
        return claim.isPresent() && claim.get().is(other);
    }
}
