package io.minidote.server.data;

import io.minidote.execution.Expired;
import java.util.List;

/// The expired content of strong keys that no member needs any more. Only the leader removes it, in
/// an entry. So a removal is never concurrent with an extension of the time to live.
public interface ExpiredKeys {

    /// The next content to remove, as the working state has it now.
    ///
    /// @param millis the time up to which content has expired for the group
    List<Expired> take(long millis);

    /// An entry with these removals has counted.
    void removed(List<Expired> expired);
}
