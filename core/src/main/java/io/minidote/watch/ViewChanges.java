package io.minidote.watch;

import io.minidote.state.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The objects in which a published view differs from the one before it.
///
/// @param number counts the views since the start of the replica
/// @param objects null if they are unknown: for the first view, and after the merge of a state
public record ViewChanges(long number, View view, @Nullable List<ChangedObjects> objects) {

    public static final ViewChanges NONE = new ViewChanges(0, View.EMPTY, null);
}
