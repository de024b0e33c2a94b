package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;

/// A document in which each update leaves a trace of its own.
///
/// A written or appended string is a word such as `<12>`. Numbers are assigned only as 0, and an
/// increment adds one bit. No word and no bit is used by two requests. An effect makes at most one
/// element in an array, so its dot names that element.
public final class Board {

    public static final Key<JsonDocument, JsonOperation, JsonEffect> KEY =
            new Key<>(Bytes.of("boards"), Bytes.of("board"), JsonDocument.TYPE);

    private Board() {}
}
