package io.minidote.spring.values;

import io.minidote.spring.values.StandIns.StandIn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ConfigurableObjectInputStream;
import org.springframework.security.core.AuthenticationException;
import org.springframework.util.ClassUtils;

/// Java's serialisation with [StandIns], [Shapes] and limits. It must read only bytes whose
/// signature is verified.
final class Serialisation {

    /// The depth of objects within objects. It fits the usual stack of a thread.
    private static final int MAX_DEPTH = 500;

    /// A hash table allocates more slots than its elements have bytes.
    private static final int SLOTS_PER_BYTE = 8;

    private static final int FREE_SLOTS = 1 << 16;

    private static final boolean HAS_SECURITY =
            ClassUtils.isPresent(
                    "org.springframework.security.core.AuthenticationException",
                    Serialisation.class.getClassLoader());

    private final StandIns standIns;
    private final ClassLoader classes;
    private final long maxBytes;

    Serialisation(StandIns standIns, ClassLoader classes, long maxBytes) {
        this.standIns = standIns;
        this.classes = classes;
        this.maxBytes = maxBytes;
    }

    byte[] write(Object value) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new Writer(bytes)) {
            out.writeObject(value);
        }
        return bytes.toByteArray();
    }

    Object read(byte[] bytes) throws IOException {
        try (var in = new Reader(bytes)) {
            return in.readObject();
        } catch (ClassNotFoundException missing) {
            throw new IOException("the program has no class " + missing.getMessage(), missing);
        }
    }

    private final class Writer extends ObjectOutputStream {
        private final ByteArrayOutputStream written;
        private final Set<Object> omitted = Collections.newSetFromMap(new IdentityHashMap<>());

        Writer(ByteArrayOutputStream written) throws IOException {
            super(written);
            this.written = written;
            enableReplaceObject(true);
        }

        @Override
        protected void annotateClass(Class<?> type) throws IOException {
            writeLong(Shapes.of(type));
        }

        @Override
        protected @Nullable Object replaceObject(Object object) throws IOException {
            if (written.size() > maxBytes) {
                throw new IOException("it exceeds limit.value (%d bytes)".formatted(maxBytes));
            }
            if (HAS_SECURITY && object instanceof RuntimeException failure) {
                FailedLogins.request(failure).ifPresent(omitted::add);
            }
            return omitted.contains(object) ? null : standIns.replace(object);
        }
    }

    /// Spring Security keeps the exception of a failed login in the session. Its request has the
    /// password. A class of its own, because that library is optional.
    private static final class FailedLogins {
        static Optional<Object> request(RuntimeException failure) {
            return failure instanceof AuthenticationException login
                    ? Optional.ofNullable(login.getAuthenticationRequest())
                    : Optional.empty();
        }
    }

    private final class Reader extends ConfigurableObjectInputStream {
        private final long maxSlots;

        Reader(byte[] bytes) throws IOException {
            super(new ByteArrayInputStream(bytes), classes);
            maxSlots = FREE_SLOTS + (long) SLOTS_PER_BYTE * bytes.length;
            enableResolveObject(true);
            var ofJvm = getObjectInputFilter(); // a stream's own filter would replace it
            setObjectInputFilter(step -> check(step, ofJvm));
        }

        private ObjectInputFilter.Status check(
                ObjectInputFilter.FilterInfo step, @Nullable ObjectInputFilter ofJvm) {
            if (step.depth() > MAX_DEPTH || step.arrayLength() > maxSlots) {
                return ObjectInputFilter.Status.REJECTED;
            }
            var type = step.serialClass();
            return ofJvm == null || type != null && StandIn.class.isAssignableFrom(type)
                    ? ObjectInputFilter.Status.UNDECIDED
                    : ofJvm.checkInput(step);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass described)
                throws IOException, ClassNotFoundException {
            var type = super.resolveClass(described);
            Shapes.demandUnlessDeclared(type, readLong());
            return type;
        }

        @Override
        protected Object resolveObject(Object object) throws IOException {
            return object instanceof StandIn standIn ? standIns.resolve(standIn) : object;
        }
    }
}
