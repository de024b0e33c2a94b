package io.minidote.consensus;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.strong.GroupEntry;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongBiFunction;

/// The settings of a node's part in the group.
///
/// @param voters `strong.voters`: the names of the nodes that may vote; all may if it is empty
/// @param snapshotEntries number of entries after which the log is pruned
/// @param fileBytes the room that a new file has for entries. The log is also pruned after entries
///   of this size, and memory keeps at most this size of the pruned ones
/// @param fence [GroupEntry#fence], unless the simulator breaks it
public record GroupOptions(
        List<String> voters,
        int snapshotEntries,
        int fileBytes,
        ToLongBiFunction<Long, Bytes> fence) {
    public GroupOptions(List<String> voters, int snapshotEntries, int fileBytes) {
        this(voters, snapshotEntries, fileBytes, GroupEntry::fence);
    }

    public static GroupOptions of(List<String> voters) {
        return new GroupOptions(voters, 4096, 4 << 20);
    }

    /// The names of [#voters] that no member has.
    public List<String> unknown(Collection<ReplicaId> members) {
        return voters.stream()
                .filter(name -> members.stream().noneMatch(member -> member.name().equals(name)))
                .distinct()
                .toList();
    }

    boolean admits(ReplicaId replica) {
        return voters.isEmpty() || voters.contains(replica.name());
    }
}
