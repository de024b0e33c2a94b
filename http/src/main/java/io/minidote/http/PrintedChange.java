package io.minidote.http;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import java.lang.ref.WeakReference;

/// Caches the JSON of the object that a feed has sent last. The feeds of many clients report a
/// change at about the same time, and its value may be long.
final class PrintedChange {

    private static final class Printed {

        private final Key<?, ?, ?> object;
        private final Crdt<?, ?, ?> state;
        private final byte[] json;

        private Printed(Key<?, ?, ?> object, Crdt<?, ?, ?> state) {
            this.object = object;
            this.state = state;
            json = Json.write(ObjectName.json(object, state));
        }
    }

    private volatile WeakReference<Printed> last = new WeakReference<>(null);

    /// The object with its value; only its name if there is no room for the value.
    byte[] json(Key<?, ?, ?> object, Crdt<?, ?, ?> state) {
        var printed = last.get();
        if (printed == null || printed.state != state || !printed.object.equals(object)) {
            try {
                printed = new Printed(object, state);
            } catch (Problem tooLong) {
                RequestMemory.release();
                return Json.write(ObjectName.json(object));
            } finally {
                RequestMemory.release();
            }
            last = new WeakReference<>(printed);
        }
        return printed.json;
    }
}
