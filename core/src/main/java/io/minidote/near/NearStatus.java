package io.minidote.near;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The group of a node as it sees it.
///
/// @param members the names of all members, with this node, ascending
/// @param absent those that it does not hear, although their machines refuse no connection. They
///   may have a primary of their own
/// @param down those whose machines refuse connections
/// @param via the member through which it reaches the primary, if their link is cut
/// @param distant the other hubs that take part in groups, each with the primary that it has last
///   named, or an empty name
/// @param tunnels the open tunnels of this node, which is about the number of relayed connections
/// @param changes how often the primary has changed since the start
/// @param uncopied the replies that have left without a copy, although a follower was present
public record NearStatus(
        NearRole.Kind role,
        List<String> members,
        List<String> absent,
        List<String> down,
        Optional<String> primary,
        Optional<String> via,
        SortedMap<String, String> distant,
        int tunnels,
        long changes,
        long uncopied) {

    /// That of a node that takes part in no group.
    public static final NearStatus NONE =
            new NearStatus(
                    NearRole.Kind.ALONE,
                    List.of(),
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    new TreeMap<>(),
                    0,
                    0,
                    0);

    public NearStatus {
        members = List.copyOf(members);
        absent = List.copyOf(absent);
        down = List.copyOf(down);
        distant = Collections.unmodifiableSortedMap(new TreeMap<>(distant));
    }
}
