package io.minidote.benchmark.texts;

import io.minidote.crdt.Sequence.Operation;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// The history of a text, in the format of josephg/editing-traces.
///
/// @param edits in an order in which each follows its parents
/// @param authors how many wrote it
/// @param text what it was in the end
public record Trace(List<Edit> edits, int authors, String text) {

    /// How its file is called behind its name.
    public static final String SUFFIX = ".json.gz";

    private static final JsonFactory JSON = new JsonFactory();

    /// The edits that one author made at once.
    ///
    /// @param author a number below that of authors
    /// @param parents the edits that the author had before, by their places in the trace; its own
    ///   need not be named
    /// @param operations one for each character that came or went
    public record Edit(int author, List<Integer> parents, List<Operation> operations) {
        public Edit {
            parents = List.copyOf(parents);
            operations = List.copyOf(operations);
        }
    }

    public Trace {
        edits = List.copyOf(edits);
        for (var i = 0; i < edits.size(); i++) {
            var place = i;
            var edit = edits.get(i);
            if (edit.author < 0 || edit.author >= authors) {
                throw new IllegalArgumentException(
                        "edit %d is by author %d of %d, who are counted from 0"
                                .formatted(i, edit.author, authors));
            }
            if (!edit.parents.stream().allMatch(parent -> parent >= 0 && parent < place)) {
                throw new IllegalArgumentException(
                        "edit %d follows %s, not all of which stand before it"
                                .formatted(i, edit.parents));
            }
        }
    }

    /// How many characters came and went.
    public int operations() {
        return edits.stream().mapToInt(edit -> edit.operations.size()).sum();
    }

    public static Trace read(Path file) throws IOException {
        try (var in = new GZIPInputStream(Files.newInputStream(file));
                var json = JSON.createParser(ObjectReadContext.empty(), in)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("it is no JSON object");
            }
            return trace(fields(json));
        } catch (JacksonException wrong) {
            throw malformed(file, "it is not JSON: " + wrong.getOriginalMessage(), wrong);
        } catch (ZipException | EOFException wrong) {
            throw malformed(file, "it is not packed by gzip", wrong);
        } catch (IllegalArgumentException wrong) {
            throw malformed(file, String.valueOf(wrong.getMessage()), wrong);
        }
    }

    private static IOException malformed(Path file, String why, Exception cause) {
        return new IOException(
                "%s is no trace as josephg/editing-traces has them (…%s): %s"
                        .formatted(file, SUFFIX, why),
                cause);
    }

    private static Map<String, Object> fields(JsonParser json) {
        var fields = new HashMap<String, Object>(); // never iterated
        while (json.nextToken() != JsonToken.END_OBJECT) {
            var name = json.currentName();
            json.nextToken();
            fields.put(name, value(json));
        }
        return fields;
    }

    /// A text, a whole number, a list or a map; nothing else is of interest.
    private static Object value(JsonParser json) {
        return switch (json.currentToken()) {
            case VALUE_STRING -> json.getString();
            case VALUE_NUMBER_INT -> json.getLongValue();
            case START_OBJECT -> fields(json);
            case START_ARRAY -> {
                var items = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    items.add(value(json));
                }
                yield items;
            }
            default -> false;
        };
    }

    private static Trace trace(Map<String, Object> fields) {
        if (!fields.getOrDefault("startContent", "").equals("")) {
            throw new IllegalArgumentException("its text was begun before it ('startContent')");
        }
        var edits = new ArrayList<Edit>();
        for (var each : as(List.class, "txns", fields.get("txns"))) {
            var edit = as(Map.class, "an item of txns", each);
            edits.add(
                    new Edit(
                            number("agent", edit.containsKey("agent") ? edit.get("agent") : 0L),
                            parents(edit),
                            operations(edit)));
        }
        return new Trace(
                edits,
                number("numAgents", fields.containsKey("numAgents") ? fields.get("numAgents") : 1L),
                as(String.class, "endContent", fields.get("endContent")));
    }

    private static List<Integer> parents(Map<?, ?> edit) {
        var parents = new ArrayList<Integer>();
        if (edit.containsKey("parents")) {
            for (var parent : as(List.class, "parents", edit.get("parents"))) {
                parents.add(number("an item of parents", parent));
            }
        }
        return parents;
    }

    private static List<Operation> operations(Map<?, ?> edit) {
        var operations = new ArrayList<Operation>();
        for (var each : as(List.class, "patches", edit.get("patches"))) {
            var patch = as(List.class, "an item of patches", each);
            if (patch.size() != 3) {
                throw new IllegalArgumentException(
                        "a patch is [position, deleted, inserted], not " + patch);
            }
            var at = number("a position", patch.get(0));
            for (var i = 0; i < number("a number of deleted characters", patch.get(1)); i++) {
                operations.add(new Operation.Delete(at, 1));
            }
            var inserted = as(String.class, "what is inserted", patch.get(2));
            for (var character : inserted.codePoints().toArray()) {
                operations.add(Operation.Insert.text(at++, Character.toString(character)));
            }
        }
        return operations;
    }

    private static int number(String name, @Nullable Object value) {
        return Math.toIntExact(as(Long.class, name, value));
    }

    private static <T> T as(Class<T> kind, String name, @Nullable Object value) {
        if (!kind.isInstance(value)) {
            throw new IllegalArgumentException(
                    value == null
                            ? "it has no '%s'".formatted(name)
                            : "%s is a %s, not a %s"
                                    .formatted(
                                            name,
                                            value.getClass().getSimpleName(),
                                            kind.getSimpleName()));
        }
        return kind.cast(value);
    }
}
