package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.search.index.Visibility;
import io.minidote.state.View;
import java.util.List;

/// The user and the command of a request. Each shard applies its own rights of that user.
public record SearchCaller(Bytes user, String command) {

    /// A request without a user, from a Java program.
    public static final SearchCaller NODE = new SearchCaller(Bytes.EMPTY, "");

    /// This shard's rights of another shard's callers. Each method throws [SearchException] if the
    /// user may not run its command here.
    public interface Rights {

        /// @param patterns the readable keys at the asking shard; they apply only to [#NODE]
        Visibility visibility(SearchCaller caller, List<Bytes> patterns, View view);

        IndexEdit.Author author(SearchCaller caller, View view);
    }
}
