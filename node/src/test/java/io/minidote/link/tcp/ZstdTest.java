package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ZstdTest {

    /// Unpacks a stream whose content is `abc`.
    private static byte[] unpack(String hex) throws IOException {
        try (var unpacker = new Zstd.Unpacker()) {
            var bytes = Bytes.owning(HexFormat.of().parseHex(hex));
            return unpacker.unpack(new LinkFrame.Packed(3, bytes));
        }
    }

    @Test
    void aStreamWithALargerWindowIsRefused() throws IOException {
        assertThat(unpack("28b52ffd0040" + "180000616263")).asString().isEqualTo("abc");
        assertThatThrownBy(() -> unpack("28b52ffd0060" + "180000616263"))
                .isInstanceOf(IOException.class);
    }

    /// The decoder of the format of zstd 0.7 ignores the limit of the window.
    @Test
    void aLegacyStreamIsRefused() {
        assertThatThrownBy(() -> unpack("27b52ffd0060" + "400003616263" + "c00000"))
                .isInstanceOf(IOException.class);
    }
}
