package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// The writer and the thread of snapshots may sync the log at the same time.
class ConcurrentSyncTest extends LogScenario {

    private static final Duration SOON = Duration.ofSeconds(20);

    private final AtomicBoolean failsNext = new AtomicBoolean();
    private final CountDownLatch began = new CountDownLatch(1);
    private final CountDownLatch mayFail = new CountDownLatch(1);

    /// A disk or a file that passes all calls on, but can fail one sync.
    private <T> T failing(Class<T> type, T real) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> {
                            if (method.getName().equals("sync") && failsNext.getAndSet(false)) {
                                began.countDown();
                                assertThat(mayFail.await(SOON.toSeconds(), TimeUnit.SECONDS))
                                        .isTrue();
                                throw new IOException("Input/output error");
                            }
                            var result = method.invoke(real, arguments);
                            return result instanceof DiskFile file
                                    ? failing(DiskFile.class, file)
                                    : result;
                        }));
    }

    @Test
    void nothingIsPersistedIfOnlyOneOfTwoSyncsReportsTheFailure() throws Exception {
        disk = failing(Disk.class, disk);
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(List.of(frame(A, 1, 1, "lost")));
            failsNext.set(true);
            var first = syncOf(log);
            Thread.ofPlatform().start(first);
            assertThat(began.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();

            var second = syncOf(log);
            var _ = Thread.ofPlatform().start(second).join(Duration.ofMillis(200));
            mayFail.countDown();

            assertThat(first).failsWithin(SOON);
            assertThat(second).failsWithin(SOON);
            assertThat(log.persisted()).isZero();
        }
    }

    private static FutureTask<Boolean> syncOf(OperationLog log) {
        return new FutureTask<>(() -> {
            log.sync();
            return true;
        });
    }
}
