package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.budget.Price;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.InputStream;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/// Reads and writes JSON.
///
/// Bytes become a text if they are valid UTF-8; otherwise an object with the member `base64`.
final class Json {

    private static final int DEEPEST = 100;
    private static final int LONGEST_NUMBER = 400;
    private static final String BASE64 = "base64";
    private static final int LONG = 1024;

    /// Advice in the library's messages that is meant for its callers and not for clients.
    private static final Pattern ADVICE =
            Pattern.compile(", from `[^`]*`|: enable `[^`]*` to allow");

    static final JsonMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(DEEPEST)
                                                    .maxNumberLength(LONGEST_NUMBER)
                                                    .maxStringLength(Integer.MAX_VALUE)
                                                    .build())
                                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                                    .build())
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private Json() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static ArrayNode array() {
        return MAPPER.createArrayNode();
    }

    static byte[] write(JsonNode node) {
        var buffer = new ReplyBuffer();
        try {
            MAPPER.writeValue(buffer, node);
        } catch (JacksonException failed) {
            throw failed.getCause() instanceof Problem problem ? problem : failed;
        }
        return buffer.toArray();
    }

    static JsonNode read(byte[] body) {
        return read(Unpooled.wrappedBuffer(body));
    }

    static JsonNode read(ByteBuf body) {
        if (!body.isReadable()) {
            throw Problem.malformed("the body is empty, but must be JSON");
        }
        try {
            return MAPPER.readTree((InputStream) new ByteBufInputStream(body.duplicate()));
        } catch (JacksonException wrong) {
            var place = wrong.getLocation();
            throw Problem.malformed(
                    "the body is no JSON that can be read: %s%s",
                    Excerpt.of(
                            ADVICE.matcher(String.valueOf(wrong.getOriginalMessage()))
                                    .replaceAll("")),
                    place == null
                            ? ""
                            : " (line %d, column %d)"
                                    .formatted(place.getLineNr(), place.getColumnNr()));
        }
    }

    /// Refuses unknown members, because they may be misspelt.
    ///
    /// @param what the name of the object in an error
    static void demandOnly(JsonNode object, String what, String... names) {
        for (var name : object.propertyNames()) {
            if (!List.of(names).contains(name)) {
                throw Problem.malformed(
                        "%s has a member %s, but may only have %s",
                        what, Excerpt.of(name), String.join(", ", names));
            }
        }
    }

    static JsonNode of(Bytes bytes) {
        RequestMemory.takeForReply(Price.REPLY_TEXT, 1, bytes.length());
        return isText(bytes)
                ? MAPPER.getNodeFactory().stringNode(bytes.text())
                : object().put(BASE64, Base64.getEncoder().encodeToString(bytes.toArray()));
    }

    /// The same for a node that is only written. Long bytes are not copied before that.
    static JsonNode forWriting(Bytes bytes) {
        return bytes.length() < LONG
                ? of(bytes)
                : MAPPER.getNodeFactory().pojoNode(new LongBytes(bytes));
    }

    private record LongBytes(Bytes bytes) implements JacksonSerializable {

        @Override
        public void serialize(JsonGenerator out, SerializationContext context) {
            if (isText(bytes)) {
                out.writeUTF8String(bytes.toArray(), 0, bytes.length());
            } else {
                out.writeStartObject()
                        .writeBinaryProperty(BASE64, bytes.toArray())
                        .writeEndObject();
            }
        }

        @Override
        public void serializeWithType(
                JsonGenerator out, SerializationContext context, TypeSerializer type) {
            serialize(out, context);
        }
    }

    private static boolean isText(Bytes bytes) {
        return bytes.length() < LONG
                ? Bytes.of(bytes.text()).equals(bytes)
                : ByteBufUtil.isText(
                        Unpooled.wrappedBuffer(bytes.asBuffer()), StandardCharsets.UTF_8);
    }

    /// @param what the name of the value in an error
    static Bytes bytes(JsonNode node, String what) {
        if (node.isString()) {
            return encode(node.stringValue(), what);
        }
        if (node.isNumber()) {
            return Bytes.of(node.asString());
        }
        if (node.isObject() && node.size() == 1 && node.path(BASE64).isString()) {
            try {
                return Bytes.owning(Base64.getDecoder().decode(node.path(BASE64).stringValue()));
            } catch (IllegalArgumentException wrong) {
                throw Problem.malformed(
                        "%s is no base64: %s", what, String.valueOf(wrong.getMessage()));
            }
        }
        throw Problem.malformed(
                "%s is %s, but must be a text, a number, or {\"base64\": \"…\"}",
                what, Excerpt.of(node.toString()));
    }

    /// The JSON text of a value.
    static Bytes text(JsonNode node, String what) {
        return encode(MAPPER.writeValueAsString(node), what);
    }

    /// A node that is written as this JSON text.
    static JsonNode raw(Bytes text) {
        RequestMemory.takeForReply(Price.REPLY_TEXT, 1, text.length());
        return MAPPER.getNodeFactory().rawValueNode(new RawValue(text.text()));
    }

    /// Refuses half a surrogate pair. It has no encoding, and Java would replace it by a question
    /// mark.
    private static Bytes encode(String text, String what) {
        try {
            var encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            var bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return Bytes.owning(bytes);
        } catch (CharacterCodingException _) {
            throw Problem.malformed("%s has half a character: a lone surrogate", what);
        }
    }
}
