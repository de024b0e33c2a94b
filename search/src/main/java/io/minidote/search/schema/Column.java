package io.minidote.search.schema;

import io.minidote.base.Bytes;
import io.minidote.crdt.json.path.JsonPath;
import org.jspecify.annotations.Nullable;

/// A value that a result takes from each document.
///
/// @param identifier the field of a hash
/// @param path the place in a JSON document; null if the identifier is no path
public record Column(Bytes name, Bytes identifier, @Nullable JsonPath path, Form form) {

    public static final Bytes KEY = Bytes.of("__key");

    public enum Form {
        STORED,
        NUMBER,
        LOWER_CASE
    }

    /// @param source the name of an attribute, a field of a hash, or a path
    public static Column of(Definition definition, Bytes source, Bytes name) {
        var known = definition.attribute(source);
        if (known != null) {
            return new Column(
                    name,
                    known.identifier(),
                    known.path(),
                    known.type() == Attribute.Type.NUMERIC ? Form.NUMBER : Form.STORED);
        }
        var isPath = definition.isJson() && source.startsWith(Source.ROOT);
        return new Column(name, source, isPath ? Attribute.path(source) : null, Form.STORED);
    }

    /// The value by which an attribute is sorted and grouped.
    public static Column sorted(Attribute attribute) {
        var form =
                attribute.type() == Attribute.Type.NUMERIC
                        ? Form.NUMBER
                        : attribute.has(Attribute.Flag.SORTABLE)
                                        && !attribute.has(Attribute.Flag.UNF)
                                ? Form.LOWER_CASE
                                : Form.STORED;
        return new Column(attribute.name(), attribute.identifier(), attribute.path(), form);
    }

    /// The value of a stored text. JSON has types of its own, so its texts stay as they are.
    public Value value(Bytes stored) {
        return switch (path == null ? form : Form.STORED) {
            case STORED -> new Value.Text(stored);
            case NUMBER -> Value.of(stored.number().orElse(Double.NaN));
            case LOWER_CASE -> Value.of(Words.lower(Words.text(stored)));
        };
    }
}
