package io.minidote.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.fuzz.FuzzTarget;
import java.util.Map;

/// Text from a client. Its compact form stays as it is, passes the check of a peer, and can be
/// walked.
class JsonTextFuzzTest extends FuzzTarget {

    @Override
    public void hold(byte[] input) {
        switch (bounded(input, () -> JsonText.parse(Bytes.copyOf(input)))) {
            case ParsedJson.Invalid(var why) -> presentable(why);
            case JsonText text -> {
                assertThat(JsonText.parse(text.bytes())).isEqualTo(text);
                var out = new ByteWriter();
                out.writeBytes(text.bytes());
                assertThat(Decoded.of(out.toBytes(), JsonText::read))
                        .isEqualTo(new Decoded.Value<>(text));
                assertThat(depth(text.value())).isEqualTo(text.depth());
            }
        }
    }

    private static int depth(JsonValue value) {
        var deepest = 0;
        for (var each = value.children(); each.next(); ) {
            if (value.kind() == JsonValue.Kind.OBJECT) {
                assertThat(value.member(each.name())).isEqualTo(each.value());
            }
            deepest = Math.max(deepest, depth(each.value()));
        }
        if (value.kind() == JsonValue.Kind.STRING) {
            assertThat(JsonStrings.quote(value.string())).isEqualTo(value.text());
        }
        return value.kind().isContainer() ? deepest + 1 : 0;
    }

    @Override
    protected Map<String, byte[]> seeds() {
        return Map.of(
                "containers",
                        bytes("{\"a\": [true, false, null, {}], \"b\": {\"a\": [], \"a\": 1}}"),
                "numbers", bytes("[0,-1,1.50,1e300,-2E-7,9223372036854775807,0.00001]"),
                "strings",
                        bytes("{\"\\u0061\\n\":\"é😀\\ud83d\\ude00\\/\\\"\\u0001\",\"a\":\"\"}"));
    }

    private static byte[] bytes(String text) {
        return Bytes.of(text).toArray();
    }
}
