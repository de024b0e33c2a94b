package io.minidote.spring.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minidote.api.Codec;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The starter's own format: a signed value, by Java's serialisation or as JSON.
///
/// Stored values may have two further forms: unsigned JSON, and that JSON with the signed bytes as
/// its first property.
final class SignedValues implements ValueFormat {

    private static final byte SERIALISED = 1;
    private static final byte JSON = 2;

    private static final String BOTH_FORMS = "{\"signed\":\"";
    private static final Pattern PROPERTY = Pattern.compile("\"\\w++\":");

    private final SigningKeys keys;
    private final StandIns standIns;
    private final Serialisation serialisation;
    private final CheckedJson json;

    /// Reads unsigned JSON; empty without Jackson.
    private final Optional<Codec<Object>> unsigned;

    SignedValues(
            SigningKeys keys,
            StandIns standIns,
            Serialisation serialisation,
            CheckedJson json,
            Optional<Codec<Object>> unsigned) {
        this.keys = keys;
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
    public byte[] write(Object value, Bytes place) throws IOException {
        var content = content(value);
        if (content[0] == SERIALISED) { // JSON was read back already
            var _ = open(content);
        }
        var signed = Arrays.copyOf(content, content.length + KeyRing.LENGTH);
        System.arraycopy(keys.sign(place, content), 0, signed, content.length, KeyRing.LENGTH);
        return signed;
    }

    @Override
    public Object read(byte[] bytes, Bytes place, Bytes seal, boolean isDisposable)
            throws IOException {
        var trust = new Trust(keys.ring(), keys.now());
        if (!isJson(bytes)) {
            if (!trust.isSigned(bytes, place) && !trust.isSealed(bytes, place, seal)) {
                throw new IOException(
                        "no key of this cluster has signed it for this place, or that key is retired");
            }
            return open(contentOf(bytes));
        }
        var text = new String(bytes, ISO_8859_1);
        if (text.startsWith(BOTH_FORMS)) {
            var form = text.substring(BOTH_FORMS.length(), text.indexOf('"', BOTH_FORMS.length()));
            // A backup from the time of the upgrade lacks the keys. A seal does not count here,
            // because unsigned JSON gets one, too.
            var signed = Base64.getDecoder().decode(form);
            if (trust.isSigned(signed, place)) {
                return open(contentOf(signed));
            }
        }
        if (!trust.isSealed(bytes, place, seal) && !keys.acceptsUnsigned(trust.ring())) {
            throw new IOException("it has no signature");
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

    @Override
    public Sealer sealer() {
        if (!keys.signsPlaces()) {
            return Sealer.NONE;
        }
        var ring = keys.ringToSign();
        var trust = new Trust(ring, keys.now());
        var acceptsUnsigned = ring.hasEnd(KeyRing.UNSIGNED) && keys.acceptsUnsigned(ring);
        return new Seals(trust, acceptsUnsigned);
    }

    private record Seals(Trust trust, boolean acceptsUnsigned) implements Sealer {

        @Override
        public boolean isRetiringKeys() {
            return trust.ring().hasEndAfter(trust.now());
        }

        @Override
        public Optional<Bytes> renew(Bytes value, Bytes seal, Bytes from, Bytes to) {
            var ring = trust.ring();
            if (from.equals(to) && (ring.namesEndlessKey(value) || ring.namesEndlessKey(seal))) {
                return Optional.empty();
            }
            var bytes = value.toArray();
            var isValid =
                    trust.isSealed(bytes, from, seal)
                            || (isJson(bytes) ? acceptsUnsigned : trust.isSigned(bytes, from));
            return isValid
                    ? Optional.of(Bytes.owning(ring.sign(ofSeal(to), bytes)))
                    : Optional.empty();
        }
    }

    /// The keys at one moment.
    private record Trust(KeyRing ring, Instant now) {

        boolean isSigned(byte[] bytes, Bytes place) {
            if (bytes.length <= KeyRing.LENGTH) {
                return false;
            }
            var content = contentOf(bytes);
            var signature = Arrays.copyOfRange(bytes, content.length, bytes.length);
            return ring.accepts(signature, place, content, now)
                    || ring.acceptsPlainly(signature, content, now);
        }

        boolean isSealed(byte[] bytes, Bytes place, Bytes seal) {
            return ring.accepts(seal.toArray(), ofSeal(place), bytes, now);
        }
    }

    /// A seal is no signature: no place of a value begins with a letter.
    private static Bytes ofSeal(Bytes place) {
        return ByteWriter.joined(Bytes.of("seal"), place);
    }

    private static boolean isJson(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == '{';
    }

    private static byte[] contentOf(byte[] signed) {
        return Arrays.copyOf(signed, signed.length - KeyRing.LENGTH);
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
