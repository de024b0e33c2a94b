package io.minidote.spring.values;

import io.minidote.api.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.springframework.util.ClassUtils;

/// JSON that gives an equal copy, after the [Shapes] of its classes.
final class CheckedJson {

    private final List<Codec<Object>> styles;
    private final ClassLoader classes;

    /// @param styles tried in this order; empty if the program has no Jackson
    CheckedJson(List<Codec<Object>> styles, ClassLoader classes) {
        this.styles = styles;
        this.classes = classes;
    }

    /// @throws IOException if no style gives an equal copy
    byte[] write(Object value) throws IOException {
        var why = "the program lacks the dependency spring-boot-starter-json";
        for (var i = 0; i < styles.size(); i++) {
            try {
                var json = styles.get(i).encode(value);
                return frame(i, CopyCheck.demandEqual(value, styles.get(i).decode(json)), json);
            } catch (IOException | RuntimeException | StackOverflowError failed) {
                why = i == 0 ? String.valueOf(failed.getMessage()) : why;
            }
        }
        throw new IOException(
                "%s is not Serializable, and %s".formatted(value.getClass().getName(), why));
    }

    private static byte[] frame(int style, Set<Class<?>> types, byte[] json) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(style);
        out.writeInt(types.size());
        for (var type : types) {
            out.writeUTF(type.getName());
            out.writeLong(Shapes.of(type));
        }
        out.write(json);
        return bytes.toByteArray();
    }

    Object read(byte[] bytes) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        var style = in.readUnsignedByte();
        if (style >= styles.size()) {
            throw new IOException("this program has no Jackson for it");
        }
        for (var count = in.readInt(); count > 0; count--) {
            Shapes.demand(ClassUtils.resolveClassName(in.readUTF(), classes), in.readLong());
        }
        return styles.get(style).decode(in.readAllBytes());
    }
}
