package io.minidote.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.spring.values.StoredValues;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/// Only bytes that an instance has written become objects.
class TrustTest {

    /// Counts its deserialisations.
    static final class Marker implements Serializable {
        static final AtomicInteger READS = new AtomicInteger();

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            READS.incrementAndGet();
        }
    }

    static final class Forbidden implements Serializable {}

    private static final String USERS = "minidote:users";
    private static final String KEYS = "signing keys";

    private final ApplicationContextRunner program =
            Programs.inMemory("minidote.redis.port=0", "minidote.http.port=0");

    /// Stored data may have any bytes that a client wrote into the starter's buckets.
    @Test
    void bytesWithoutTheClustersSignatureAreNotDeserialised() throws IOException {
        var plain = new ByteArrayOutputStream();
        try (var out = new ObjectOutputStream(plain)) {
            out.writeObject(new Marker());
        }
        var planted = new ArrayList<>(List.of(Bytes.EMPTY, Bytes.copyOf(plain.toByteArray())));
        Programs.inMemory().run(other -> planted.add(StoredValues.of(other).encode(new Marker())));
        Programs.inMemory()
                .run(context -> {
                    var values = StoredValues.of(context);
                    var own = values.encode(new Marker()).toArray();
                    for (var i = 0; i < own.length; i += 7) {
                        var changed = own.clone();
                        changed[i] ^= 1;
                        planted.add(Bytes.copyOf(changed));
                    }
                    for (var bytes : List.copyOf(planted)) {
                        var text = Base64.getEncoder().encodeToString(bytes.toArray());
                        planted.add(Bytes.of("{\"signed\":\"" + text + "\",\"value\":null}"));
                    }
                    var reads = Marker.READS.get();
                    planted.forEach(bytes -> assertThat(values.decode(bytes, "a value")).isEmpty());
                    assertThat(Marker.READS).hasValue(reads);
                    assertThat(values.decode(Bytes.copyOf(own), "a value")).isPresent();
                    assertThat(Marker.READS).hasValue(reads + 1);
                });
    }

    @Test
    void theFilterOfTheJvmApplies() {
        ObjectInputFilter.Config.setSerialFilter(
                ObjectInputFilter.Config.createFilter("!" + Forbidden.class.getName()));
        Programs.inMemory()
                .run(context ->
                        assertThatThrownBy(() ->
                                        StoredValues.of(context).encode(List.of(new Forbidden())))
                                .hasMessageContaining("REJECTED"));
    }

    @Test
    void noCommandWritesTheStartersBucketsOrReachesTheKeys() {
        program.run(context -> {
            var db = context.getBean(Minidote.class);
            var secret = secret(context);
            try (var redis = new Client(context)) {
                redis.call(
                        "ACL",
                        "SETUSER",
                        "shop",
                        "on",
                        "nopass",
                        "~*",
                        "&*",
                        "+@all",
                        "-minidote.admin");
                redis.call("MINIDOTE.UPDATE", "1", "string", "tea", "assign", "planted");
                var data =
                        redis.export().stream()
                                .filter(entry -> entry.get(1).equals("tea"))
                                .toList()
                                .getFirst()
                                .get(3);
                for (var user : List.of("default", "shop")) {
                    redis.call("AUTH", user, "any");
                    for (var bucket : List.of("spring-sessions", "spring-cache:things", USERS)) {
                        redis.tryInAllWays(
                                "MINIDOTE.UPDATE", bucket, "string", "tea", "assign", "planted");
                        redis.tryInAllWays(
                                "MINIDOTE.UPDATE", bucket, "set_go", KEYS, "add", "planted");
                        redis.call("SELECT", "1");
                        redis.tryInAllWays("COPY", "tea", "tea", "DB", bucket);
                        redis.tryInAllWays("MOVE", "tea", bucket);
                        redis.tryInAllWays("SWAPDB", "1", bucket);
                        redis.call("SELECT", bucket);
                        redis.call("SET", "tea", "planted");
                        redis.call("RESTORE", "tea", "0", data, "REPLACE");
                        if (user.equals("shop") || bucket.equals(USERS)) {
                            redis.tryInAllWays("MINIDOTE.IMPORT", bucket, "tea", "0", data);
                        }
                        assertThat(db.keys(bucket, "tea")).as(bucket).isEmpty();
                        assertThat(db.keys(bucket, KEYS)).hasSize(bucket.equals(USERS) ? 1 : 0);
                    }
                    redis.received.setLength(0);
                    redis.tryInAllWays("MINIDOTE.READ", USERS, "set_go", KEYS);
                    redis.tryInAllWays("MINIDOTE.READ", "0", "string", "a", USERS, "set_go", KEYS);
                    redis.tryInAllWays("MINIDOTE.CLEAR", USERS, KEYS);
                    redis.call("MINIDOTE.WATCH", "BUCKET", USERS);
                    redis.call("ACL", "LIST");
                    assertThat(redis.received).doesNotContain(secret, KEYS);
                }
                redis.export();
                redis.call("MINIDOTE.MOVE", "SHARED", "100000");
                assertThat(redis.received).doesNotContain(secret);
                assertThat(
                                redis.call("MINIDOTE.IMPORT", "minidote:releases", KEYS, "0", data)
                                        .getFirst())
                        .startsWith("-NOPERM");
            }
            assertThat(secret(context)).isEqualTo(secret);
        });
    }

    @Test
    void noRouteWritesTheStartersBucketsOrReachesTheKeys() {
        program.run(context -> {
            secret(context);
            for (var bucket : List.of("spring-sessions", "spring-cache:things", USERS, "open")) {
                var assignment = "{\"assign\": \"planted\"}";
                var update =
                        "{\"updates\": [{\"bucket\": \"%s\", \"type\": \"string\", \"key\": \"tea\", \"do\": %s}]}"
                                .formatted(bucket, assignment);
                var status = bucket.equals("open") ? "HTTP/1.1 20" : "HTTP/1.1 403";
                assertThat(http(context, "POST /v1/objects/" + bucket + "/string/tea", assignment))
                        .startsWith(status);
                assertThat(http(context, "POST /v1/update", update)).startsWith(status);
                assertThat(http(context, "PUT /v1/documents/" + bucket + "/rice", "1"))
                        .startsWith(status);
                var transaction =
                        http(context, "POST /v1/transactions", "")
                                .replaceAll("(?s).*\"transaction\":\"([^\"]+).*", "$1");
                assertThat(
                                http(
                                        context,
                                        "POST /v1/transactions/" + transaction + "/commit",
                                        update))
                        .startsWith(status);
                var command =
                        "{\"commands\": [[\"MINIDOTE.UPDATE\", \"%s\", \"string\", \"milk\", \"assign\", \"planted\"]]}"
                                .formatted(bucket);
                http(context, "POST /v1/commands", command);
                assertThat(
                                context.getBean(Minidote.class)
                                        .keys(bucket, "")
                                        .filter(key -> !key.equals(KEYS)))
                        .hasSize(bucket.equals("open") ? 3 : 0);
            }
            for (var path :
                    List.of(
                            "objects/%s/set_go/signing%%20keys",
                            "keys/%s/signing%%20keys", "keys/%s", "changes/%s")) {
                assertThat(http(context, "GET /v1/" + path.formatted(USERS), ""))
                        .startsWith("HTTP/1.1 403");
            }
        });
    }

    /// Without a password, each client has all rights.
    @Test
    void noScriptOrRouteActsAsABackupOrARestore() {
        program.run(context -> {
            var db = context.getBean(Minidote.class);
            var secret = secret(context);
            db.string("0", "tea").assign("planted");
            try (var redis = new Client(context)) {
                var data = redis.export().getLast().get(3);
                var restore = new String[] {"MINIDOTE.IMPORT", "spring-sessions", "tea", "0", data};
                redis.call(List.of("EVAL", Client.SCRIPT, "0"), restore);
                redis.call(List.of("FCALL", "any", "0"), restore);
                assertThat(db.keys("spring-sessions", "")).isEmpty();

                var escaped =
                        HexFormat.of().withPrefix("\\\\x").formatHex(data.getBytes(ISO_8859_1));
                for (var bucket : List.of("spring-sessions", "open")) {
                    var line = "MINIDOTE.IMPORT %s tea 0 \\\"%s\\\"".formatted(bucket, escaped);
                    commands(context, line, "MINIDOTE.ONCE " + bucket + " " + line);
                    assertThat(db.keys(bucket, "")).hasSize(bucket.equals("open") ? 1 : 0);
                }
                assertThat(commands(context, "MINIDOTE.EXPORT BEGIN", "MINIDOTE.EXPORT NEXT"))
                        .contains("tea")
                        .doesNotContain(KEYS);
                assertThat(commands(context, "MINIDOTE.MOVE SHARED 100000")).contains("NOPERM");
                redis.export();
                assertThat(redis.received).contains(secret);
            }
        });
    }

    private static String commands(ApplicationContext context, String... lines) throws IOException {
        var body = "{\"commands\": [\"" + String.join("\", \"", lines) + "\"]}";
        return http(context, "POST /v1/commands", body);
    }

    @Test
    void anAdministratorsRestoreBringsTheValuesToAnotherCluster() {
        program.run(first -> {
            var stored = StoredValues.of(first).encode(new Marker());
            first.getBean(Minidote.class)
                    .update(
                            new Key<>(
                                    Bytes.of("spring-cache:things"),
                                    Bytes.of("tea"),
                                    StringValue.TYPE),
                            new StringValue.Operation.Assign(stored));
            program.run(second -> {
                var values = StoredValues.of(second);
                var own = values.encode("own");
                try (var from = new Client(first);
                        var to = new Client(second)) {
                    for (var entry : from.export()) {
                        assertThat(
                                        to.call(
                                                "MINIDOTE.IMPORT",
                                                entry.get(0),
                                                entry.get(1),
                                                "0",
                                                entry.get(3)))
                                .containsOnly("+OK");
                    }
                }
                var restored = second.getBean(Minidote.class).string("spring-cache:things", "tea");
                assertThat(values.decode(restored.value(), "a value"))
                        .containsInstanceOf(Marker.class);
                assertThat(values.decode(own, "a value")).contains("own");
            });
        });
    }

    /// Creates the cluster's only key, and returns it.
    private static String secret(ApplicationContext context) {
        StoredValues.of(context).encode("any");
        var keys =
                context.getBean(Minidote.class)
                        .read(new Key<>(Bytes.of(USERS), Bytes.of(KEYS), GrowOnlySet.TYPE))
                        .value();
        assertThat(keys).hasSize(1);
        return new String(keys.first().toArray(), ISO_8859_1);
    }

    private static String http(ApplicationContext context, String request, String body)
            throws IOException {
        try (var socket = connect(context.getBean(MinidotePorts.class).http().orElseThrow())) {
            var head =
                    " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: ";
            socket.getOutputStream()
                    .write(
                            (request + head + body.length() + "\r\n\r\n" + body)
                                    .getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static Socket connect(InetSocketAddress address) throws IOException {
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(60_000);
        return socket;
    }

    /// A Redis client whose texts are bytes.
    private static final class Client implements AutoCloseable {
        private static final String SCRIPT = "return redis.pcall(unpack(ARGV))";

        private final Socket socket;
        private final DataInputStream in;
        final StringBuilder received = new StringBuilder();
        private int requests;

        Client(ApplicationContext context) throws IOException {
            socket = connect(context.getBean(MinidotePorts.class).redis().orElseThrow());
            in = new DataInputStream(socket.getInputStream());
            call(
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=any\nredis.register_function('any', function(_, words) return redis.pcall(unpack(words)) end)");
        }

        void tryInAllWays(String... words) throws IOException {
            call(words);
            call(List.of("EVAL", SCRIPT, "0"), words);
            call(List.of("FCALL", "any", "0"), words);
            call(List.of("MINIDOTE.ONCE", "request" + requests++), words);
            call(List.of("MINIDOTE.AT", call("MINIDOTE.CLOCK", "NODE").getFirst()), words);
            call("MULTI");
            call(words);
            call("EXEC");
            call("MINIDOTE.BEGIN");
            call(words);
            call(List.of("EVAL", SCRIPT, "0"), words);
            call("MINIDOTE.COMMIT");
        }

        /// Bucket, key, expiry and data of each key.
        List<List<String>> export() throws IOException {
            call("MINIDOTE.EXPORT", "BEGIN", "PARTS");
            var entries =
                    call("MINIDOTE.EXPORT", "NEXT").stream()
                            .gather(Gatherers.windowFixed(4))
                            .toList();
            call("MINIDOTE.EXPORT", "END");
            return entries;
        }

        List<String> call(String... words) throws IOException {
            return call(List.of(), words);
        }

        private List<String> call(List<String> wrapper, String... words) throws IOException {
            var all = new ArrayList<>(wrapper);
            all.addAll(List.of(words));
            var request = new StringBuilder("*" + all.size() + "\r\n");
            all.forEach(word -> request.append("$" + word.length() + "\r\n" + word + "\r\n"));
            socket.getOutputStream().write(request.toString().getBytes(ISO_8859_1));
            var reply = new ArrayList<String>();
            read(reply);
            reply.forEach(received::append);
            return reply;
        }

        private void read(List<String> reply) throws IOException {
            var line = new StringBuilder();
            for (var next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
                line.append((char) next);
            }
            var head = line.toString().strip();
            if (head.matches("\\*\\d+")) {
                for (var count = Integer.parseInt(head.substring(1)); count > 0; count--) {
                    read(reply);
                }
            } else if (head.matches("\\$\\d+")) {
                reply.add(
                        new String(in.readNBytes(Integer.parseInt(head.substring(1))), ISO_8859_1));
                in.skipNBytes(2);
            } else {
                reply.add(head);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
