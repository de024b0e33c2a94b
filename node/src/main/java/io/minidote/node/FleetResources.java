package io.minidote.node;

import java.util.SortedMap;
import java.util.TreeMap;

/// The certificates and disks of the edges that have called this hub last, by their names. An
/// unknown value has no entry.
///
/// @param certificateEnds in seconds since 1970
/// @param diskSizes in bytes
/// @param diskFree in bytes
public record FleetResources(
        SortedMap<String, Long> certificateEnds,
        SortedMap<String, Long> diskSizes,
        SortedMap<String, Long> diskFree) {

    /// @param node has been started
    public static FleetResources of(Node node) {
        var fleet = new FleetResources(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        node.started()
                .loop
                .resources()
                .byName()
                .forEach((edge, resources) -> {
                    if (resources.certificateEnd() > 0) {
                        fleet.certificateEnds.put(edge, resources.certificateEnd());
                    }
                    if (resources.diskSize() > 0) {
                        fleet.diskSizes.put(edge, resources.diskSize());
                        fleet.diskFree.put(edge, resources.diskFree());
                    }
                });
        return fleet;
    }
}
