package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.budget.Claim;
import io.minidote.budget.Price;
import io.minidote.doors.heap.Charges;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonValue;
import io.minidote.json.TextValue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// The commands that turn a JSON document into a later one, found by comparing the two. A small
/// value is replaced as a whole. So is one that is shorter than the commands for its changes, or
/// whose comparison has no room in the heap.
final class JsonDifference {

    private static final int SMALL = 512;

    /// Two values of this length together always have room.
    private static final int UNCHECKED = 64 << 10;

    /// The bytes of a command without its values, as an estimate.
    private static final int COMMAND_BYTES = 64;

    /// The same for the frame of one value.
    private static final int WORD_BYTES = 8;

    /// @param values the arguments after the path
    private record Command(String name, JsonPlace place, List<Object> values) {}

    private final List<Command> commands = new ArrayList<>();

    /// The estimated length of the commands.
    private long bytes;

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

    /// Whether the heap has room for the texts of both values, and for lists of their children.
    private static boolean hasRoom(JsonValue old, JsonValue value) {
        var length = old.length() + value.length();
        return length < UNCHECKED
                || Charges.budget()
                        .fits(
                                Claim.REQUEST,
                                Price.LIST.of((long) old.size() + value.size(), 2 * length));
    }

    private void compare(JsonPlace place, JsonValue old, JsonValue value) {
        if (!hasRoom(old, value)) {
            add("JSON.SET", place, value);
            return;
        }
        if (isSame(old, value)) {
            return;
        }
        var before = commands.size();
        var start = bytes;
        var most = start + value.length();
        var isDone =
                value.length() > SMALL
                        && old.kind() == value.kind()
                        && switch (value.kind()) {
                            case OBJECT -> members(place, old, value, most);
                            case ARRAY -> elements(place, old, value, most);
                            case STRING -> suffix(place, old.text(), value.text());
                            default -> false;
                        };
        if (!isDone || bytes > most) {
            bytes = start;
            commands.subList(before, commands.size()).clear();
            add("JSON.SET", place, value);
        }
    }

    private void add(String name, JsonPlace place, Object... values) {
        commands.add(new Command(name, place, List.of(values)));
        bytes += COMMAND_BYTES;
        for (var value : values) {
            bytes +=
                    WORD_BYTES
                            + switch (value) {
                                case Bytes text -> text.length();
                                case JsonValue json -> json.length();
                                default -> 0;
                            };
        }
    }

    /// The JSON.STRAPPEND of Valkey ends a string at a zero.
    private boolean suffix(JsonPlace place, Bytes old, Bytes text) {
        var end = old.length() - 1;
        if (!text.startsWith(old.slice(0, end)) || text.text().contains("\\u0000")) {
            return false;
        }
        add("JSON.STRAPPEND", place, Bytes.of('"' + text.slice(end, text.length()).text()));
        return true;
    }

    /// Removals come last, because Redis deletes a key whose document becomes empty.
    private boolean members(JsonPlace place, JsonValue old, JsonValue value, long most) {
        var removed = new LinkedHashSet<Bytes>();
        var earlier = old.children();
        var hasEarlier = earlier.next();
        for (var each = value.children(); each.next(); ) {
            var name = each.name();
            while (hasEarlier && !earlier.name().equals(name)) {
                removed.add(earlier.name());
                hasEarlier = earlier.next();
            }
            var before = commands.size();
            if (hasEarlier) {
                compare(place.member(name), earlier.value(), each.value());
                hasEarlier = earlier.next();
            } else {
                if (removed.remove(name)) {
                    add("JSON.DEL", place.member(name)); // it has moved behind other members
                }
                add("JSON.SET", place.member(name), each.value());
            }
            if (bytes + (long) COMMAND_BYTES * removed.size() > most
                    || commands.size() > before && !isPlain(name)) {
                return false;
            }
        }
        for (; hasEarlier; hasEarlier = earlier.next()) {
            removed.add(earlier.name());
        }
        if (!removed.stream().allMatch(JsonDifference::isPlain)) {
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

    /// Works from the first element to the last, so each command has an index of the new array.
    private boolean elements(JsonPlace place, JsonValue old, JsonValue value, long most) {
        var before = texts(old);
        var after = texts(value);
        for (var stretch : Alignment.differences(before, after)) {
            var from = stretch.oldFrom();
            var at = stretch.from();
            var surplus = (stretch.oldTo() - from) - (stretch.to() - at);
            if (at == 0 && surplus > 1) {
                add("JSON.ARRTRIM", place, surplus, before.size());
                from += surplus;
            }
            for (; from < stretch.oldTo() && at < stretch.to() && bytes <= most; from++, at++) {
                compare(
                        place.element(at),
                        new TextValue(before.get(from)),
                        new TextValue(after.get(at)));
            }
            var isLast = stretch.oldTo() == before.size();
            if (isLast && stretch.oldTo() - from > 1) {
                add("JSON.ARRTRIM", place, 0, at - 1);
                from = stretch.oldTo();
            }
            for (; from < stretch.oldTo() && bytes <= most; from++) {
                add("JSON.ARRPOP", place, at);
            }
            if (bytes > most) {
                return false;
            }
            if (at < stretch.to()) {
                var words = new ArrayList<Object>(isLast ? List.of() : List.of(at));
                words.addAll(after.subList(at, stretch.to()));
                add(isLast ? "JSON.ARRAPPEND" : "JSON.ARRINSERT", place, words.toArray());
            }
        }
        return true;
    }

    private static List<Bytes> texts(JsonValue array) {
        var elements = new ArrayList<Bytes>();
        for (var each = array.children(); each.next(); ) {
            elements.add(each.value().text());
        }
        return elements;
    }
}
