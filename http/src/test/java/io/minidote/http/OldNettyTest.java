package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Minidote;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.ports.EmbeddedPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Opens the doors in a class loader that lacks the event loops of Netty 4.2, as Netty 4.1 does.
class OldNettyTest {

    private static final ClassLoader OLD_NETTY = new WithoutNewClasses();

    @ParameterizedTest
    @ValueSource(strings = {"http", "redis", "both"})
    void theMessageNamesTheRemedy(String door) throws ReflectiveOperationException {
        try (var db = Minidote.inMemory()) {
            var opening =
                    (Callable<?>)
                            OLD_NETTY
                                    .loadClass(Opening.class.getName())
                                    .getConstructor(String.class, Minidote.class)
                                    .newInstance(door, db);
            assertThatThrownBy(opening::call)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("Netty 4.2", "netty.version", "netty-bom");
        }
    }

    public record Opening(String door, Minidote db) implements Callable<AutoCloseable> {
        @Override
        public AutoCloseable call() throws IOException {
            return switch (door) {
                case "http" -> HttpDoor.open(HttpDoorOptions.at(0), db.node());
                case "redis" -> RedisDoor.withoutPort(db.node());
                default -> EmbeddedPorts.open(db.node());
            };
        }
    }

    private static final class WithoutNewClasses extends ClassLoader {
        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve)
                throws ClassNotFoundException {
            if (name.matches("io\\.netty\\.channel\\.(\\w*Io[A-Z]\\w*|uring\\..*)")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.matches("io\\.minidote\\.(doors|http|ports)\\..*")) {
                return super.loadClass(name, resolve);
            }
            var known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            try (var in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                var bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
