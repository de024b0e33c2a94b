package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.base.ScriptHash;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Keeps the scripts of other nodes from the clients of an edge whose scope has no functions. The
/// leader of the strong keys knows all scripts.
public final class ForeignScripts {

    private ForeignScripts() {}

    /// The requests of a transaction for the leader. An empty word replaces each hash that is
    /// unknown here, so the leader answers as this node would.
    public static List<Request> hide(List<Request> requests, ReadContext context) {
        var loaded = new HashSet<Bytes>();
        var hidden = new ArrayList<Request>();
        for (var request : requests) {
            var command = request.command();
            var words = new ArrayList<>(request.from(0));
            var first = command.has(Trait.SHOWS_SCRIPTS) ? 2 : 1;
            var end =
                    command.has(Trait.SHOWS_SCRIPTS)
                            ? words.size()
                            : command.has(Trait.NAMES_SCRIPT) ? 2 : 0;
            for (var i = first; i < end; i++) {
                var hash = Scripts.lower(words.get(i));
                if (!loaded.contains(hash) && Scripts.text(context, request, hash).isEmpty()) {
                    words.set(i, Bytes.EMPTY);
                }
            }
            if (command.has(Trait.STORES_SCRIPTS) && words.size() > 2) {
                loaded.add(ScriptHash.of(words.get(2)));
            }
            hidden.add(request.with(words));
        }
        return hidden;
    }
}
