package io.minidote.crdt.json.path;

import io.minidote.json.JsonPlace;
import io.minidote.json.JsonValue;

/// A value that a path selects, with its place.
public record Match(JsonPlace place, JsonValue value) {}
