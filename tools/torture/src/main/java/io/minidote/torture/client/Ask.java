package io.minidote.torture.client;

import io.minidote.history.Operation;
import java.util.List;

/// One operation of a client's request, before its reply.
///
/// A key begins with the name of its data type and a colon, so that all clients know its type.
sealed interface Ask {

    String key();

    /// The data type's public name.
    default String type() {
        return key().substring(0, key().indexOf(':'));
    }

    /// An update of an object. Its reply adds nothing to the history.
    ///
    /// @param operation as recorded in the history
    record Change(Operation operation) implements Ask {
        @Override
        public String key() {
            return operation.key();
        }
    }

    /// A read of an object's value.
    record Look(String key) implements Ask {

        /// The recorded operation if the value is a number.
        Operation was(long number) {
            return new Operation.Count(key, number);
        }

        /// The recorded operation if the value is a set, or the values of a register: none, one or
        /// several.
        Operation was(List<String> values) {
            return type().equals(Keys.SET)
                    ? new Operation.Members(key, values)
                    : new Operation.Read(key, values);
        }
    }

    /// The updates of a request without a reply: they may have happened.
    static List<Operation> changes(List<Ask> asks) {
        return asks.stream()
                .filter(Change.class::isInstance)
                .map(ask -> ((Change) ask).operation())
                .toList();
    }
}
