package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.doors.heap.Charges;
import io.minidote.replica.Change;
import io.minidote.replica.Writing;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Supplier;

/// The answer to a command, before it becomes bytes of RESP2 or RESP3.
public sealed interface Answer {

    Answer OK = new Status("OK");
    Answer PONG = new Status("PONG");
    Answer QUEUED = new Status("QUEUED");
    Answer NIL = new Nil();
    Answer NO_ARRAY = new NilArray();
    Answer NOTHING = new Many(List.of());
    Answer ZERO = new Whole(0);
    Answer ONE = new Whole(1);

    /// Not even an answer.
    record Silence() implements Answer {}

    /// A word such as `OK`.
    record Status(String word) implements Answer {}

    /// @param error begins with a word in capital letters that programs go by
    record Failure(String error) implements Answer {}

    /// The error of a script. Unlike with other errors, what was done before it stays.
    record ScriptFailure(Failure failure) implements Answer {}

    /// What takes long to find out and does not change: asked for once, where it is written.
    record Apart(Supplier<Answer> reading) implements Answer {}

    /// The reply to a read behind an update. The connection's event loop makes it from immutable
    /// objects, so that the writer can continue.
    record Deferred(Supplier<Answer> reading) implements Answer {}

    record Whole(long value) implements Answer {}

    /// A number that may have a fraction, or no end: a double in RESP3, its digits in RESP2.
    record Real(double value) implements Answer {}

    record Bulk(Bytes bytes) implements Answer {
        public Bulk {
            Charges.element();
        }
    }

    /// A bulk string whose parts are joined only in the output.
    record Parts(List<Bytes> parts) implements Answer {
        public int length() {
            return parts.stream().mapToInt(Bytes::length).sum();
        }
    }

    /// Text for people, of any number of lines.
    record Text(String text) implements Answer {}

    record Nil() implements Answer {}

    /// Nothing where an array could have been: RESP2 says so.
    record NilArray() implements Answer {}

    /// Nothing yet: it needs an object that does not exist. If the client can't wait, `now` is the
    /// answer; if nothing comes in time, no array.
    ///
    /// @param again what is tried when one of them has come
    /// @param meanwhile the changes that a waiting command makes; its other changes are dropped
    /// @param retry see [io.minidote.replica.Intent.Outcome.Expects]
    record Later(
            List<Key<?, ?, ?>> objects,
            Duration atMost,
            Answer now,
            Function<Writing, Answer> again,
            List<Change<?, ?, ?>> meanwhile,
            Duration retry)
            implements Answer {
        public Later {
            objects = List.copyOf(objects);
            meanwhile = List.copyOf(meanwhile);
        }

        public Later every(Duration pause) {
            return new Later(objects, atMost, now, again, meanwhile, pause);
        }
    }

    record Many(List<Answer> answers) implements Answer {
        public Many {
            Charges.element();
            answers = List.copyOf(answers);
        }
    }

    /// Many answers, each made only when it becomes bytes, from a state that is immutable: a
    /// million at once would take far more memory than their bytes.
    record Each<T>(List<T> things, Function<T, Answer> answer) implements Answer {
        public Each {
            things = List.copyOf(things);
        }
    }

    /// The form of a collection in RESP3. In RESP2 each is an array.
    enum Shape {
        ARRAY,
        SET,
        /// Each name is followed by its value.
        MAP
    }

    /// A collection whose parts may hold many elements each: see [BulkStrings].
    ///
    /// @param count the number of all elements
    record Encoded(Shape shape, int count, List<Answer> parts) implements Answer {
        public Encoded {
            Charges.element();
            parts = List.copyOf(parts);
        }
    }

    /// An answer without a question: a push in RESP3, an array in RESP2.
    record Push(List<Answer> answers) implements Answer {
        public Push {
            answers = List.copyOf(answers);
        }
    }

    /// Several answers, one behind the other, to one request.
    record Several(List<Answer> answers) implements Answer {
        public Several {
            answers = List.copyOf(answers);
        }
    }

    /// Different answers in no order of meaning: a set in RESP3.
    record Distinct(List<Answer> answers) implements Answer {
        public Distinct {
            answers = List.copyOf(answers);
        }
    }

    /// Names with what belongs to them: a map in RESP3.
    record Pairs(List<Map.Entry<Answer, Answer>> pairs) implements Answer {
        public Pairs {
            pairs = List.copyOf(pairs);
        }
    }

    /// Names with what belongs to them: a map in RESP3, and an array of pairs in RESP2.
    record Named(List<Map.Entry<Answer, Answer>> pairs) implements Answer {
        public Named {
            pairs = List.copyOf(pairs);
        }
    }

    /// Several times the same few things: arrays in RESP3, and one array of them all in RESP2.
    record Tuples(List<List<Answer>> tuples) implements Answer {
        public Tuples {
            tuples = List.copyOf(tuples);
        }
    }

    /// The value of an object, read only when it becomes bytes: the state is immutable, and the
    /// thread that made the answer can continue.
    record Value(Crdt<?, ?, ?> state) implements Answer {}

    /// An answer that was written before: in RESP2, and in RESP3.
    record Written(Bytes second, Bytes third) implements Answer {}

    /// A reply that has one shape in RESP2, and another in RESP3.
    record ByProtocol(Answer second, Answer third) implements Answer {}

    record BigNumber(BigInteger value) implements Answer {}

    record Truth(boolean value) implements Answer {}

    /// The error of a step if it has failed, or else `done`.
    static Answer after(Answer step, Answer done) {
        return step instanceof Failure ? step : done;
    }

    static Answer error(String why) {
        return new Failure("ERR " + why);
    }

    static Answer bulk(String text) {
        return new Bulk(Bytes.of(text));
    }

    static Answer number(long value) {
        return value == 0 ? ZERO : value == 1 ? ONE : new Whole(value);
    }

    /// 1 or 0, in both protocols.
    static Answer flag(boolean isSet) {
        return isSet ? ONE : ZERO;
    }

    /// A number with all its digits: a double in RESP3.
    static Answer decimal(BigDecimal value) {
        var text = value.stripTrailingZeros().toPlainString();
        return new Written(
                Bytes.of("$" + text.length() + "\r\n" + text + "\r\n"),
                Bytes.of("," + text + "\r\n"));
    }

    static Answer bulks(List<String> texts) {
        return list(texts, Answer::bulk);
    }

    static Answer many(Answer... elements) {
        return new Many(List.of(elements));
    }

    /// An array with one answer for each thing. Unlike [Each], it makes them at once.
    static <T> Answer list(Collection<T> things, Function<T, Answer> answer) {
        return new Many(things.stream().map(answer).toList());
    }

    static List<Answer> bytes(Collection<Bytes> all) {
        var answers = new Answer[all.size()];
        var next = 0;
        for (var each : all) {
            answers[next++] = new Bulk(each);
        }
        return List.of(answers);
    }

    static Answer statuses(List<String> words) {
        return new Distinct(words.stream().<Answer>map(Status::new).toList());
    }

    static Answer pairs(SequencedMap<String, Answer> map) {
        var pairs = new ArrayList<Map.Entry<Answer, Answer>>(map.size());
        map.forEach((name, answer) -> pairs.add(Map.entry(bulk(name), answer)));
        return new Pairs(pairs);
    }
}
