package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import java.util.ArrayList;
import java.util.List;

/// The commands that turn a JSON document into a later one, found by comparing the two. A small
/// value is replaced as a whole. So is a container with many changes.
final class JsonDifference {

    private static final int SMALL = 512;

    /// The most commands for the children of one container.
    private static final int MOST = 64;

    /// @param values the arguments after the path
    private record Command(String name, JsonPlace place, List<Object> values) {}

    private final List<Command> commands = new ArrayList<>();

    private JsonDifference() {}

    static void write(JsonValue old, JsonValue value, KeyCommands out) {
        var difference = new JsonDifference();
        difference.compare(JsonPlace.ROOT, old, value);
        for (var command : difference.commands) {
            var arguments = new ArrayList<Object>(List.of(command.place));
            arguments.addAll(command.values);
            out.command(command.name, arguments.toArray());
        }
    }

    private static boolean isSame(JsonValue one, JsonValue other) {
        return one.text().compareTo(other.text()) == 0;
    }

    private void compare(JsonPlace place, JsonValue old, JsonValue value) {
        if (isSame(old, value)) {
            return;
        }
        var before = commands.size();
        var isDone =
                value.length() > SMALL
                        && old.kind() == value.kind()
                        && (value.kind() == Kind.OBJECT
                                ? members(place, old, value)
                                : value.kind() == Kind.ARRAY && elements(place, old, value));
        if (!isDone) {
            commands.subList(before, commands.size()).clear();
            add("JSON.SET", place, value.text());
        }
    }

    private void add(String name, JsonPlace place, Object... values) {
        commands.add(new Command(name, place, List.of(values)));
    }

    /// Removals come last, because Redis deletes a key whose document becomes empty.
    private boolean members(JsonPlace place, JsonValue old, JsonValue value) {
        var most = commands.size() + MOST;
        var removed = new ArrayList<Bytes>();
        var earlier = old.children();
        var hasEarlier = earlier.next();
        for (var each = value.children(); each.next(); ) {
            var name = each.name();
            while (hasEarlier && !earlier.name().equals(name) && removed.size() <= MOST) {
                removed.add(earlier.name());
                hasEarlier = earlier.next();
            }
            var before = commands.size();
            if (hasEarlier) {
                compare(place.member(name), earlier.value(), each.value());
                hasEarlier = earlier.next();
            } else {
                add("JSON.SET", place.member(name), each.value().text());
            }
            if (commands.size() + removed.size() > most
                    || commands.size() > before && !isPlain(name)) {
                return false;
            }
        }
        for (; hasEarlier && removed.size() <= MOST; hasEarlier = earlier.next()) {
            removed.add(earlier.name());
        }
        // A name that is still there has moved, and only a replacement gives the new order.
        if (removed.size() > MOST
                || removed.stream()
                        .anyMatch(name -> !isPlain(name) || value.member(name) != null)) {
            return false;
        }
        removed.forEach(name -> add("JSON.DEL", place.member(name)));
        return true;
    }

    /// Whether a path names it without escapes, in which servers differ.
    private static boolean isPlain(Bytes name) {
        for (var i = 0; i < name.length(); i++) {
            var each = name.at(i);
            if (each >= 0 && each < ' ' || each == '"' || each == '\\') {
                return false;
            }
        }
        return name.length() > 0;
    }

    private boolean elements(JsonPlace place, JsonValue old, JsonValue value) {
        var before = list(old);
        var after = list(value);
        var most = commands.size() + MOST;
        var first = 0;
        while (first < Math.min(before.size(), after.size())
                && isSame(before.get(first), after.get(first))) {
            first++;
        }
        var shared = first;
        while (shared < Math.min(before.size(), after.size())
                && isSame(before.getLast(), after.getLast())) {
            before.removeLast();
            after.removeLast();
        }
        for (; shared < Math.min(before.size(), after.size()); shared++) {
            compare(place.element(shared), before.get(shared), after.get(shared));
            if (commands.size() > most) {
                return false;
            }
        }
        if (before.size() - shared > MOST) {
            return false;
        }
        for (var i = shared; i < before.size(); i++) {
            add("JSON.ARRPOP", place, shared);
        }
        var words = new ArrayList<Object>(shared == old.size() ? List.of() : List.of(shared));
        after.subList(shared, after.size()).forEach(element -> words.add(element.text()));
        if (after.size() > shared) {
            add(shared == old.size() ? "JSON.ARRAPPEND" : "JSON.ARRINSERT", place, words.toArray());
        }
        return true;
    }

    private static List<JsonValue> list(JsonValue array) {
        var elements = new ArrayList<JsonValue>();
        for (var each = array.children(); each.next(); ) {
            elements.add(each.value());
        }
        return elements;
    }
}
