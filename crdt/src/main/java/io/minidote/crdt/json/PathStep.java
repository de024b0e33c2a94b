package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.json.JsonStrings;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import java.util.ArrayList;
import java.util.List;

/// The name of a child that is the same at all replicas. A _path_ is a list of these.
public sealed interface PathStep extends Comparable<PathStep>, Weighed {

    /// Stands for the document itself. No path has it.
    record Root() implements PathStep {
        static final Root STEP = new Root();
    }

    /// @param name with its escapes, without quotes
    record Member(Bytes name) implements PathStep {
        static Member named(Bytes name) {
            return new Member(JsonStrings.escape(name));
        }

        Bytes unescaped() {
            return JsonStrings.unescape(name, 0, name.length());
        }

        @Override
        public String toString() {
            return name.text();
        }
    }

    /// @param dot of the insert or assignment that made the element
    record Element(OrderKey key, Dot dot) implements PathStep {
        @Override
        public String toString() {
            return key.isLiteral() ? key + " of " + dot : key.toString();
        }
    }

    @Override
    default int compareTo(PathStep other) {
        if (this instanceof Member(var mine) && other instanceof Member(var theirs)) {
            return mine.compareTo(theirs);
        }
        if (this instanceof Element mine && other instanceof Element theirs) {
            var order = mine.key.compareTo(theirs.key);
            return order != 0 ? order : mine.dot.compareTo(theirs.dot);
        }
        return Boolean.compare(this instanceof Element, other instanceof Element);
    }

    @Override
    default long weight() {
        return switch (this) {
            case Root _ -> 0;
            case Member(var name) -> Weighed.object(4) + name.weight();
            case Element(var key, var dot) -> Weighed.object(8) + key.weight() + dot.weight();
        };
    }

    static void writePath(List<PathStep> path, CausalWriter out) {
        out.writeVarint(path.size());
        for (var step : path) {
            write(step, out);
        }
    }

    static List<PathStep> readPath(CausalReader in) {
        var path = new ArrayList<PathStep>(0);
        for (var left = in.readVarint(JsonText.DEEPEST, "a path"); left > 0; left--) {
            path.add(read(in));
        }
        return path;
    }

    static void write(PathStep step, CausalWriter out) {
        out.writeBoolean(step instanceof Element);
        if (step instanceof Member(var name)) {
            writeString(name, out);
        } else if (step instanceof Element(var key, var dot)) {
            OrderKey.write(key, 0, out);
            if (key.isLiteral()) {
                out.writeDot(dot);
            }
        }
    }

    static PathStep read(CausalReader in) {
        if (!in.readBoolean()) {
            return new Member(readString(in));
        }
        var key = OrderKey.readWhole(null, in);
        return new Element(
                key,
                key.replica == null ? in.readDot() : new Dot(key.replica, Math.abs(key.counter)));
    }

    /// Writes the escaped content of a string as a JSON text.
    static void writeString(Bytes content, CausalWriter out) {
        out.writeVarint(content.length() + 2L);
        out.writeByte('"');
        out.writeRaw(content);
        out.writeByte('"');
    }

    static Bytes readString(CausalReader in) {
        var start = in.position();
        var text = JsonText.read(in);
        if (text.value().kind() != JsonValue.Kind.STRING) {
            throw in.malformed(start, "a JSON string", text.toString());
        }
        return text.bytes().slice(1, text.bytes().length() - 1);
    }
}
