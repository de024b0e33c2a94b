package io.minidote.spring.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minidote.api.Codec;
import io.minidote.base.Capability;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The starter's own format: a signed value, by Java's serialisation or as JSON.
///
/// Release 0.7 reads only its unsigned JSON, and ignores unknown properties there. So while the
/// cluster may have such an instance, a value is that JSON with the signed bytes as its first
/// property. An instance that changes or removes the value then affects both forms.
final class SignedValues implements ValueFormat {

    private static final byte SERIALISED = 1;
    private static final byte JSON = 2;

    private static final String BOTH_FORMS = "{\"signed\":\"";
    private static final Pattern PROPERTY = Pattern.compile("\"\\w++\":");

    private final IntSupplier level;
    private final Signatures signatures;
    private final StandIns standIns;
    private final Serialisation serialisation;
    private final CheckedJson json;

    /// The JSON of release 0.7; empty without Jackson.
    private final Optional<Codec<Object>> unsigned;

    /// @param level the format level that every member accepts
    SignedValues(
            Signatures signatures,
            IntSupplier level,
            StandIns standIns,
            Serialisation serialisation,
            CheckedJson json,
            Optional<Codec<Object>> unsigned) {
        this.signatures = signatures;
        this.level = level;
        this.standIns = standIns;
        this.serialisation = serialisation;
        this.json = json;
        this.unsigned = unsigned;
    }

    @Override
    public byte[] content(Object value) throws IOException {
        var isJson = standIns.needsJson(value);
        var body = isJson ? json.write(value) : serialisation.write(value);
        var content = new byte[1 + body.length];
        content[0] = isJson ? JSON : SERIALISED;
        System.arraycopy(body, 0, content, 1, body.length);
        return content;
    }

    @Override
    public byte[] write(Object value) throws IOException {
        var content = content(value);
        if (content[0] == SERIALISED) { // JSON was read back already
            var _ = open(content);
        }
        var signed = signatures.sign(content);
        return Capability.SIGNED_VALUES.isIn(level.getAsInt())
                ? signed
                : withUnsigned(signed, value);
    }

    private byte[] withUnsigned(byte[] signed, Object value) {
        if (unsigned.isEmpty()) {
            return signed;
        }
        try {
            var earlier = new String(unsigned.get().encode(value), ISO_8859_1);
            var text = Base64.getEncoder().encodeToString(signed);
            return (BOTH_FORMS + text + "\"," + earlier.substring(1)).getBytes(ISO_8859_1);
        } catch (IOException | RuntimeException | StackOverflowError unwritable) {
            return signed; // release 0.7 could not store this value either
        }
    }

    @Override
    public Object read(byte[] bytes, boolean isDisposable) throws IOException {
        if (bytes.length == 0 || bytes[0] != '{') {
            return open(
                    signatures
                            .verify(bytes)
                            .orElseThrow(() ->
                                    new IOException("no instance in this cluster has signed it")));
        }
        var text = new String(bytes, ISO_8859_1);
        if (text.startsWith(BOTH_FORMS)) {
            var signed =
                    text.substring(BOTH_FORMS.length(), text.indexOf('"', BOTH_FORMS.length()));
            // A backup from the time of the upgrade lacks the keys.
            var content = signatures.verify(Base64.getDecoder().decode(signed));
            if (content.isPresent()) {
                return open(content.get());
            }
        }
        var codec = unsigned.orElseThrow(() -> new IOException("this program has no Jackson"));
        var value = codec.decode(bytes);
        // Unsigned JSON has no shapes. A changed class writes other properties.
        if (isDisposable
                && !properties(text)
                        .equals(properties(new String(codec.encode(value), ISO_8859_1)))) {
            throw new IOException("the fields of its classes have changed");
        }
        return value;
    }

    private static Set<String> properties(String json) {
        return PROPERTY.matcher(json).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private Object open(byte[] content) throws IOException {
        var body = Arrays.copyOfRange(content, 1, content.length);
        return switch (content[0]) {
            case SERIALISED -> serialisation.read(body);
            case JSON -> json.read(body);
            default -> throw new IOException("a later release has written it");
        };
    }
}
