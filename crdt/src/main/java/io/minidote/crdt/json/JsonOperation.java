package io.minidote.crdt.json;

import io.minidote.base.NullCheck;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of a document at one place.
///
/// It is refused if its place has no value of the right kind, if a number would overflow, or if the
/// document would become too deep. A removal of something that is missing changes nothing.
public sealed interface JsonOperation {

    /// Removes the whole document.
    JsonOperation RESET = new Remove(JsonPlace.ROOT);

    /// Replaces a value, adds a member to an existing object, or creates the document.
    record Assign(JsonPlace place, JsonText value) implements JsonOperation {}

    /// The same only if the place has no value, like `NX`. It loses against a concurrent [Assign].
    record Create(JsonPlace place, JsonText value) implements JsonOperation {}

    /// Applies a merge patch (RFC 7396). If the place has no value, the nulls of the patch stay.
    record Merge(JsonPlace place, JsonText patch) implements JsonOperation {}

    /// Removes a member, an element, or the document.
    record Remove(JsonPlace place) implements JsonOperation {}

    /// Empties a container, or assigns 0 to a number. Other values stay.
    record Clear(JsonPlace place) implements JsonOperation {}

    /// @param operand an integer of 64 bits or a finite [Double]
    record Calculate(JsonPlace place, Arithmetic arithmetic, Number operand)
            implements JsonOperation {}

    /// Extends a string.
    ///
    /// @param string a JSON string
    record Append(JsonPlace place, JsonText string) implements JsonOperation {}

    record Toggle(JsonPlace place) implements JsonOperation {}

    /// Inserts elements into an array before an index from 0 to its size, or at [#END].
    record Insert(JsonPlace place, int index, List<JsonText> values) implements JsonOperation {
        public static final int END = -1;

        public Insert {
            values = NullCheck.copy(values, "values");
        }
    }

    /// Keeps only the elements of an array from index `from` up to `to`, which is excluded.
    record Trim(JsonPlace place, int from, int to) implements JsonOperation {}

    /// Several operations as one effect, refused as a whole. All places refer to the document
    /// before it. Deeper places are changed first, and one number or string is edited only once.
    record All(List<JsonOperation> operations) implements JsonOperation {
        public All {
            operations = NullCheck.copy(operations, "operations");
        }
    }

    /// An operation whose places depend on the document, such as the matches of a path.
    non-sealed interface Derived extends JsonOperation {

        /// @param root null if the document does not exist
        /// @throws Preparation.Refusal if the operation does not fit the document
        JsonOperation on(@Nullable JsonValue root);
    }
}
