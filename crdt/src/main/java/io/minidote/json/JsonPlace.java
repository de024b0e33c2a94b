package io.minidote.json;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One place in a document as clients see it: the names and indexes that lead there from the root.
///
/// @param parent empty for the root
/// @param name of a member, without quotes and escapes; empty for an element and for the root
/// @param index of an element, from 0
public record JsonPlace(Optional<JsonPlace> parent, Optional<Bytes> name, int index) {

    public static final JsonPlace ROOT = new JsonPlace(Optional.empty(), Optional.empty(), 0);

    public JsonPlace member(Bytes name) {
        return new JsonPlace(Optional.of(this), Optional.of(name), 0);
    }

    public JsonPlace element(int index) {
        return new JsonPlace(Optional.of(this), Optional.empty(), index);
    }

    public boolean isRoot() {
        return parent.isEmpty();
    }

    /// The places from the first one below the root to this one.
    public List<JsonPlace> steps() {
        var steps = new ArrayList<JsonPlace>(4);
        for (var place = this; place.parent.isPresent(); place = place.parent.get()) {
            steps.add(place);
        }
        return steps.reversed();
    }

    /// The value at this place below a root; null if there is none.
    public @Nullable JsonValue in(@Nullable JsonValue root) {
        var value = root;
        for (var step : steps()) {
            if (value != null) {
                value =
                        step.name.isEmpty()
                                ? value.element(step.index)
                                : value.member(step.name.get());
            }
        }
        return value;
    }

    /// A path of Redis that matches only this place: `$.items[0]`, `$["a b"]`.
    @Override
    public String toString() {
        var path = new StringBuilder("$");
        for (var step : steps()) {
            if (step.name.isEmpty()) {
                path.append('[').append(step.index).append(']');
            } else if (isWord(step.name.get())) {
                path.append('.').append(step.name.get().text());
            } else {
                path.append('[').append(JsonStrings.quote(step.name.get()).text()).append(']');
            }
        }
        return path.toString();
    }

    private static boolean isWord(Bytes name) {
        for (var i = 0; i < name.length(); i++) {
            var each = name.at(i);
            var isLetter = each >= 'a' && each <= 'z' || each >= 'A' && each <= 'Z' || each == '_';
            if (!isLetter && (i == 0 || each < '0' || each > '9')) {
                return false;
            }
        }
        return name.length() > 0;
    }
}
