package io.minidote.doors.redis.data;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.crdt.Sequence;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.replica.Writing;
import io.minidote.shard.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// SORT: returns the elements of a list, set or sorted set in numeric or alphabetic order, or in
/// the order of other keys' values.
public final class Sorting {

    private static final Keys KEYS = Keys.ONE.and(Sorting::destination);

    private static final CommandGroup SORTS =
            new CommandGroup(
                    "generic",
                    Fact.categories("dangerous", "list", "set", "sortedset"),
                    Trait.READS_OTHER_KEYS,
                    ReadWork.WHOLE,
                    new Fact.Slot(Sorting::slot),
                    new Fact.OtherKeys(Sorting::followed));

    private static final String OPTIONS =
            " key [BY pattern] [LIMIT offset count] [GET pattern …] [ASC|DESC] [ALPHA]";

    public static final List<Command> COMMANDS =
            List.of(
                    SORTS.write(
                            "sort" + OPTIONS + " [STORE destination]",
                            Manner.ADDS,
                            KEYS.as(KeyAccess.READ, KeyAccess.REPLACED),
                            "Returns the sorted elements of a list or set, or the values of keys "
                                    + "named after them.",
                            "with STORE, the newest replacement wins; concurrent pushes survive",
                            Sorting::sort,
                            new Fact.Reads(Sorting::onlyReads, reading(true))),
                    SORTS.read(
                            "sort_ro" + OPTIONS,
                            Manner.READS,
                            KEYS,
                            "SORT that only reads.",
                            reading(false)));

    private Sorting() {}

    /// Finds the key after STORE; if there are several, the last one counts.
    private static boolean destination(List<Bytes> words, List<Bytes> found) {
        var last = Optional.<Bytes>empty();
        for (var i = 2; i + 1 < words.size(); i++) {
            switch (Request.upper(words.get(i))) {
                case "STORE" -> last = Optional.of(words.get(++i));
                case "BY", "GET" -> i += 1;
                case "LIMIT" -> i += 2;
                default -> {}
            }
        }
        last.ifPresent(found::add);
        return true;
    }

    /// A request with patterns reads keys that depend on the elements, so it needs all keys.
    private static List<KeyUse> followed(List<Bytes> words) {
        return prefixes(words).isEmpty()
                ? List.of()
                : List.of(new KeyUse(Bytes.EMPTY, true, false, true));
    }

    private static int slot(List<Bytes> words) {
        return prefixes(words).stream()
                .mapToInt(Slots::ofPrefix)
                .reduce(KEYS.slot(words), Slots::common);
    }

    /// The prefixes of the keys that a SORT reads by its patterns.
    private static List<Bytes> prefixes(List<Bytes> words) {
        var order = new Order(words, true);
        return order.error != null
                ? List.of()
                : Stream.concat(order.by.stream(), order.get.stream())
                        .filter(pattern -> star(pattern) >= 0)
                        .map(pattern -> pattern.slice(0, star(pattern)))
                        .toList();
    }

    /// Whether a request is a SORT without STORE.
    private static boolean onlyReads(Request request) {
        var order = new Order(request.from(0), true);
        return order.error == null && order.target.isEmpty();
    }

    /// Answers a request that only reads.
    private static Command.Reading reading(boolean mayStore) {
        return (context, request) ->
                sorted(context, request, new Order(request.from(0), mayStore), Sorting::answer);
    }

    /// The options of a request.
    private static final class Order {
        /// The pattern of the keys whose strings determine the order.
        Optional<Bytes> by = Optional.empty();

        /// The patterns of the values to return; empty for the elements themselves.
        final List<Bytes> get = new ArrayList<>();

        long offset;
        long count = -1;
        boolean descending;
        boolean alphabetic;
        Optional<Bytes> target = Optional.empty();
        @Nullable Answer error;

        Order(List<Bytes> words, boolean mayStore) {
            for (var at = 2; at < words.size() && error == null; at++) {
                var left = words.size() - at - 1;
                var option = Request.upper(words.get(at));
                if (option.equals("ASC") || option.equals("DESC")) {
                    descending = option.equals("DESC");
                } else if (option.equals("ALPHA")) {
                    alphabetic = true;
                } else if (option.equals("LIMIT") && left >= 2) {
                    offset = integer(words.get(++at));
                    count = integer(words.get(++at));
                } else if (option.equals("STORE") && left >= 1 && mayStore) {
                    target = Optional.of(words.get(++at));
                } else if (option.equals("BY") && left >= 1) {
                    by = Optional.of(words.get(++at));
                } else if (option.equals("GET") && left >= 1) {
                    get.add(words.get(++at));
                } else {
                    error = Errors.SYNTAX;
                }
            }
        }

        private long integer(Bytes word) {
            var number = word.integer();
            if (number.isEmpty()) {
                error = Errors.NOT_AN_INTEGER;
            }
            return number.orElse(0);
        }

        /// A pattern without a `*` is the same for all elements, so they stay in their order.
        boolean asTheyAre() {
            return by.isPresent() && star(by.get()) < 0;
        }
    }

    private static Answer sort(Writing writing, Request request) {
        var order = new Order(request.from(0), true);
        Function<List<Optional<Bytes>>, Answer> then =
                order.target.isEmpty()
                        ? Sorting::answer
                        : values -> store(writing, request, order.target.get(), values);
        return sorted(ReadContext.of(writing), request, order, then);
    }

    private static Answer store(
            Writing writing, Request request, Bytes target, List<Optional<Bytes>> values) {
        var bytes = values.stream().flatMap(Optional::stream).mapToLong(Bytes::length).sum();
        return CopyLimit.copy(
                writing,
                bytes,
                () ->
                        KeySpace.replace(
                                writing,
                                request.bucket(),
                                target,
                                () -> insert(writing, request, target, values)));
    }

    private static Answer insert(
            Writing writing, Request request, Bytes target, List<Optional<Bytes>> values) {
        return values.isEmpty()
                ? Answer.ZERO
                : RedisType.update(
                        writing,
                        new Key<>(request.bucket(), target, Sequence.TYPE),
                        Sequence.Operation.Insert.elements(
                                0,
                                values.stream().map(value -> value.orElse(Bytes.EMPTY)).toList()),
                        Answer.number(values.size()));
    }

    private static Answer answer(List<Optional<Bytes>> values) {
        return Answer.list(values, value -> value.<Answer>map(Answer.Bulk::new).orElse(Answer.NIL));
    }

    /// An element, and the value that determines its place.
    private record Weighed(Bytes element, Optional<Bytes> text, double number) {}

    /// @param then makes the reply from the values, which are empty for missing keys and fields
    private static Answer sorted(
            ReadContext context,
            Request request,
            Order order,
            Function<List<Optional<Bytes>>, Answer> then) {
        if (order.error != null) {
            return order.error;
        }
        var found = elements(context, request);
        if (found.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        var elements = found.get();
        var foreign = foreignKey(request, order, elements);
        if (foreign.isPresent()) {
            return Answer.error(foreign.get());
        }
        if (order.asTheyAre()) {
            elements = order.descending ? elements.reversed() : elements;
        } else {
            var weighed = new ArrayList<Weighed>(elements.size());
            for (var element : elements) {
                Charges.element();
                var text =
                        order.by.isPresent()
                                ? follow(context, request.bucket(), order.by.get(), element)
                                : Optional.of(element);
                var number =
                        order.alphabetic || text.isEmpty()
                                ? OptionalDouble.of(0)
                                : number(text.get());
                if (number.isEmpty()) {
                    return Answer.error("One or more scores can't be converted into double");
                }
                weighed.add(new Weighed(element, text, number.getAsDouble()));
            }
            var by = order.alphabetic ? byText(order) : byNumber();
            weighed.sort(order.descending ? by.reversed() : by);
            elements = weighed.stream().map(Weighed::element).toList();
        }
        return then.apply(values(context, request, order, limited(elements, order)));
    }

    /// The refusal of a pattern that leads outside the scope of an edge. Its keys would seem to be
    /// missing.
    private static Optional<String> foreignKey(Request request, Order order, List<Bytes> elements) {
        var scope = request.door().scope();
        if (scope.isAll()) {
            return Optional.empty();
        }
        return Stream.concat(order.by.stream(), order.get.stream())
                .filter(pattern -> star(pattern) >= 0)
                .flatMap(pattern -> elements.stream().map(element -> key(pattern, element)))
                .flatMap(key -> scope.refusalToRead(request.bucket(), key).stream())
                .findFirst();
    }

    private static Comparator<Weighed> byNumber() {
        return Comparator.comparingDouble(Weighed::number).thenComparing(Weighed::element);
    }

    /// Elements without a value come first.
    private static Comparator<Weighed> byText(Order order) {
        return order.by.isPresent()
                ? Comparator.comparing(
                        each -> each.text().orElse(null),
                        Comparator.nullsFirst(Comparator.naturalOrder()))
                : Comparator.comparing(Weighed::element);
    }

    private static List<Bytes> limited(List<Bytes> elements, Order order) {
        var from = (int) Math.clamp(order.offset, 0, elements.size());
        var size = (long) elements.size() - from;
        var count = order.count < 0 ? size : Math.min(order.count, size);
        return elements.subList(from, from + (int) count);
    }

    private static List<Optional<Bytes>> values(
            ReadContext context, Request request, Order order, List<Bytes> elements) {
        Charges.report(Price.LIST, (long) elements.size() * Math.max(1, order.get.size()), 0);
        if (order.get.isEmpty()) {
            return elements.stream().map(Optional::of).toList();
        }
        var values = new ArrayList<Optional<Bytes>>();
        for (var element : elements) {
            for (var pattern : order.get) {
                Charges.current().measure();
                values.add(follow(context, request.bucket(), pattern, element));
            }
        }
        return values;
    }

    /// The elements; empty if the key has another type. Members of a set are ordered by their
    /// bytes.
    private static Optional<List<Bytes>> elements(ReadContext context, Request request) {
        var key = request.word(1);
        var shown = RedisTypes.shown(context.types(request.bucket(), key));
        if (shown.isEmpty()) {
            return Optional.of(List.of());
        }
        DataType<?, ?, ?> type = shown.get();
        Charges.bytes(Extent.ofValue(context.read(new Key<>(request.bucket(), key, type))));
        if (type == Sequence.TYPE) {
            return Optional.of(
                    context.read(new Key<>(request.bucket(), key, Sequence.TYPE)).value());
        }
        if (type == AddWinsSet.TYPE) {
            return Optional.of(
                    List.copyOf(
                            context.read(new Key<>(request.bucket(), key, AddWinsSet.TYPE))
                                    .value()));
        }
        if (type == ScoredSet.TYPE) {
            var set = context.read(new Key<>(request.bucket(), key, ScoredSet.TYPE));
            return Optional.of(
                    set.ranking().slice(0, set.size()).stream().map(Scored::member).toList());
        }
        return Optional.empty();
    }

    // --- patterns

    /// The index of the `*`, or -1.
    private static int star(Bytes pattern) {
        for (var i = 0; i < pattern.length(); i++) {
            if (pattern.at(i) == '*') {
                return i;
            }
        }
        return -1;
    }

    /// Inserts an element into a pattern, and returns the string at that key, or in the field after
    /// `->`. The pattern `#` stands for the element itself.
    private static Optional<Bytes> follow(
            ReadContext context, Bytes bucket, Bytes pattern, Bytes element) {
        if (pattern.length() == 1 && pattern.at(0) == '#') {
            return Optional.of(element);
        }
        var star = star(pattern);
        if (star < 0) {
            return Optional.empty();
        }
        var arrow = arrow(pattern, star);
        var key = key(pattern, element);
        if (arrow < 0) {
            return Strings.KIND
                    .find(context, bucket, key)
                    .filter(string -> string.exists())
                    .map(string -> string.value());
        }
        var field = pattern.slice(arrow + 2, pattern.length());
        return Hashes.KIND
                .find(context, bucket, key)
                .map(hash -> Hashes.string(hash, field))
                .filter(string -> string.exists())
                .map(string -> string.value());
    }

    /// The key that a pattern with a `*` names for an element.
    private static Bytes key(Bytes pattern, Bytes element) {
        var star = star(pattern);
        var arrow = arrow(pattern, star);
        var end = arrow < 0 ? pattern.length() : arrow;
        return ByteWriter.joined(pattern.slice(0, star), element, pattern.slice(star + 1, end));
    }

    /// The index of a `->` that a field follows, or -1.
    private static int arrow(Bytes pattern, int from) {
        for (var i = from + 1; i + 2 < pattern.length(); i++) {
            if (pattern.at(i) == '-' && pattern.at(i + 1) == '>') {
                return i;
            }
        }
        return -1;
    }

    /// Redis reads a number up to the first zero byte, and an empty one as 0.
    private static OptionalDouble number(Bytes text) {
        var end = 0;
        while (end < text.length() && text.at(end) != 0) {
            end++;
        }
        return end == 0 ? OptionalDouble.of(0) : Doubles.read(text.slice(0, end));
    }
}
