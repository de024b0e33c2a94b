package io.minidote.near;

/// A role with the end of its validity. They are one value, so no thread sees an old role with a
/// new end.
///
/// @param isLimited false if no member would replace this node
/// @param ends in nanoseconds since any beginning
public record Lease(NearRole role, boolean isLimited, long ends) {

    public static Lease unlimited(NearRole role) {
        return new Lease(role, false, 0);
    }

    /// A primary that has not greeted for too long is none.
    public NearRole roleAt(long now) {
        return isLimited && now - ends > 0 && role.kind() == NearRole.Kind.PRIMARY
                ? NearRole.SEEKING
                : role;
    }
}
