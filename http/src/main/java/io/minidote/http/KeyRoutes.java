package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Beaten;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.doors.users.Users;
import io.minidote.http.Route.Right;
import io.minidote.state.View;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/// Lists buckets and keys, and shows all objects of a key.
final class KeyRoutes {

    private static final String BUCKET = "bucket";
    private static final String KEY = "key";
    private static final String STRONG = "strong";

    /// Maximum number of keys that one request reads. A search continues by its cursor.
    private static final int LOOKED_AT = 100_000;

    private static final Pattern WILDCARD = Pattern.compile("[*?\\[]");

    private static final int MOST = 1_000;
    private static final int USUAL = 100;

    private final ReplicaRequests replica;

    KeyRoutes(ReplicaRequests replica) {
        this.replica = replica;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                        "/v1/buckets",
                        "listBuckets",
                        "Buckets",
                        Right.READ,
                        "Lists the buckets with the number of their keys. Bucket 0 is the first Redis"
                                + " database.",
                        this::buckets),
                Route.get(
                                "/v1/keys/{bucket}",
                                "listKeys",
                                "Keys",
                                Right.READ,
                                "Lists keys with their types, one page at a time and in no particular order.",
                                this::keys)
                        .with(
                                "cursor",
                                "string",
                                "The `cursor` of the previous reply, to get the next page.")
                        .with("count", "integer", "Approximate number of keys; up to 1000.")
                        .with("prefix", "string", "Only keys with this prefix.")
                        .with("contains", "string", "Only keys that contain this.")
                        .with("match", "string", "Only keys that match this pattern, as in SCAN.")
                        .with(
                                "search",
                                "string",
                                "Only keys that contain this, or match it as a pattern.")
                        .with(
                                "delimiter",
                                "string",
                                "Keys with this after `prefix` are counted in `groups`, by their"
                                        + " beginning."),
                ElementChoice.offeredBy(
                        Route.get(
                                "/v1/keys/{bucket}/{key}",
                                "showKey",
                                "KeyContent",
                                Right.READ,
                                "Shows the objects of all types at a key, with concurrent writes that are"
                                        + " hidden by newer ones.",
                                this::show)),
                Route.get(
                        "/v1/types",
                        "listTypes",
                        "Types",
                        Right.NONE,
                        "Lists the data types with their operations.",
                        _ -> Reply.json(types())));
    }

    private Reply buckets(Call call) {
        var view = replica.view(call, Gate.LIST, List.of());
        var body = Json.object();
        var buckets = body.putArray("buckets");
        for (var bucket : view.objects().buckets()) {
            var count = view.objects().count(bucket);
            if (count.keys() > 0 && !bucket.equals(Users.BUCKET)) {
                var each = buckets.addObject();
                each.set(BUCKET, Json.of(bucket));
                each.put("keys", count.keys());
                each.put("expiring", count.expiring());
            }
        }
        return Reply.json(body).at(view);
    }

    private Reply keys(Call call) {
        Gate.demandOpen(call.variable(BUCKET));
        var view = replica.view(call, Gate.LIST, List.of());
        var count = call.number("count", USUAL, 1, MOST);
        var wanted = filter(call).and(replica.gate().readableKeys(call, view));
        var body = Json.object();
        var keys = body.putArray("keys");
        var name = call.variable(BUCKET);
        var bucket = view.bucket(name);
        var from = call.firstBytes("prefix").length();
        var delimiter = Latin1.text(call.firstBytes("delimiter"));
        var groups = new LinkedHashMap<Bytes, ObjectNode>();
        var place = place(call);
        var lookedAt = 0;
        BiConsumer<Bytes, List<DataType<?, ?, ?>>> list =
                (key, types) -> {
                    if (!wanted.test(key)) {
                        return;
                    }
                    var end = delimiter.isEmpty() ? -1 : Latin1.text(key).indexOf(delimiter, from);
                    if (end < 0) {
                        keys.add(listed(view, name, key, types));
                    } else {
                        var group =
                                groups.computeIfAbsent(
                                        key.slice(0, end + delimiter.length()),
                                        prefix -> group(prefix, listed(view, name, key, types)));
                        group.put("keys", group.path("keys").intValue() + 1);
                    }
                };
        do {
            place = bucket.walk(place, count, list);
            lookedAt += count;
        } while (place != 0 && keys.size() + groups.size() < count && lookedAt < LOOKED_AT);
        if (!delimiter.isEmpty()) {
            body.putArray("groups").addAll(groups.values());
        }
        if (place != 0) {
            body.put("cursor", Long.toUnsignedString(place));
        }
        return Reply.json(body).at(view);
    }

    private static ObjectNode listed(
            View view, Bytes bucket, Bytes key, List<DataType<?, ?, ?>> types) {
        var listed = Json.object().set(KEY, Json.of(key));
        var names = listed.putArray("types");
        types.forEach(type -> names.add(type.name()));
        return view.strong().covers(bucket, key) ? listed.put(STRONG, true) : listed;
    }

    /// @param example one key of the group
    private static ObjectNode group(Bytes prefix, ObjectNode example) {
        return Json.object().set("prefix", Json.of(prefix)).put("keys", 0).set("example", example);
    }

    private static long place(Call call) {
        var cursor = call.parameter("cursor").orElse("0");
        try {
            return Long.parseUnsignedLong(cursor);
        } catch (NumberFormatException _) {
            throw Problem.malformed("the parameter cursor must be that of the last reply");
        }
    }

    private static Predicate<Bytes> filter(Call call) {
        Predicate<Bytes> wanted = _ -> true;
        var prefix = Latin1.text(call.firstBytes("prefix"));
        var contains = Latin1.text(call.firstBytes("contains"));
        if (!prefix.isEmpty() || !contains.isEmpty()) {
            wanted =
                    key -> {
                        var letters = Latin1.text(key);
                        return letters.startsWith(prefix) && letters.contains(contains);
                    };
        }
        var search = call.firstBytes("search");
        if (search.length() > 0) {
            var letters = Latin1.text(search);
            var isPattern = search.length() <= Glob.LONGEST && WILDCARD.matcher(letters).find();
            Predicate<Bytes> found = key -> Latin1.text(key).contains(letters);
            wanted = wanted.and(isPattern ? found.or(Glob.exact(search)::matches) : found);
        }
        var pattern = call.firstBytes("match");
        if (pattern.length() > Glob.LONGEST) {
            throw Problem.malformed(
                    "the parameter match has %d bytes, but may have %d",
                    pattern.length(), Glob.LONGEST);
        }
        return pattern.length() == 0 ? wanted : wanted.and(Glob.exact(pattern)::matches);
    }

    private Reply show(Call call) {
        var bucket = call.variable(BUCKET);
        var key = call.variable(KEY);
        Gate.demandOpen(bucket);
        var view = replica.view(call, Gate.READ, List.of(new KeyUse(key, true, false)));
        replica.gate().demandInScope(bucket, key);
        replica.access().eviction().used(bucket, key);
        var choice = ElementChoice.of(call);
        var body = Json.object();
        body.set(BUCKET, Json.of(bucket));
        body.set(KEY, Json.of(key));
        if (view.strong().covers(bucket, key)) {
            body.put(STRONG, true);
        }
        view.read(new Key<>(bucket, key, Expiry.TYPE))
                .beside(view.read(new Key<>(bucket, key, StringValue.TYPE)))
                .due()
                .ifPresent(due -> body.put("expires_at", Instant.ofEpochMilli(due).toString()));
        var past = Access.of(Gate.READ_PAST, List.of());
        var showsHidden = replica.gate().allows(call, view, user -> user.denies(past).isEmpty());
        var objects = body.putArray("objects");
        for (var type : view.types(bucket, key)) {
            objects.add(object(view, new Key<>(bucket, key, type), choice, showsHidden));
        }
        return Reply.json(body).at(view);
    }

    private static <S extends Crdt<S, O, E>, O, E> ObjectNode object(
            View view, Key<S, O, E> key, ElementChoice choice, boolean showsHidden) {
        var state = view.read(key);
        var object = choice.json(key, state);
        var hidden = state.beaten();
        if (showsHidden && !hidden.isEmpty()) {
            var list = object.putArray("hidden");
            hidden.stream().limit(choice.most()).forEach(each -> describe(each, list.addObject()));
        }
        return object;
    }

    private static void describe(Beaten hidden, ObjectNode into) {
        if (hidden.field().length() > 0) {
            into.set("part", Json.of(hidden.field()));
        }
        into.set("value", Json.of(hidden.value()));
        into.put("written_at", hidden.time().instant().toString());
        into.put("written_by", hidden.dot().replica().name());
        into.put("hidden_by", hidden.by().replica().name());
    }

    private static ObjectNode types() {
        var body = Json.object();
        var types = body.putArray("types");
        for (var entry : DataTypes.ALL) {
            var type = types.addObject();
            type.put("name", entry.type().name());
            type.put("meaning", entry.type().meaning());
            var operations = type.putArray("operations");
            for (var syntax : entry.type().operations()) {
                var operation = operations.addObject();
                operation.put("name", syntax.name());
                operation.put("arguments", syntax.arguments());
                operation.put("meaning", syntax.meaning());
            }
        }
        return body;
    }
}
