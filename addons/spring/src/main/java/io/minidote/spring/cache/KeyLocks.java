package io.minidote.spring.cache;

import io.minidote.base.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// A lock for each key that is in use. Keys share no lock, because a load may use the cache again.
final class KeyLocks {

    interface Held extends AutoCloseable {
        @Override
        void close();
    }

    /// @param users the threads that hold the lock or wait for it
    private record Shared(ReentrantLock lock, int users) {
        Shared plus(int more) {
            return new Shared(lock, users + more);
        }
    }

    private final Map<Bytes, Shared> locks = new ConcurrentHashMap<>();

    Held take(Bytes key) {
        var lock =
                locks.merge(key, new Shared(new ReentrantLock(), 1), (known, _) -> known.plus(1))
                        .lock();
        lock.lock();
        return () -> {
            lock.unlock();
            locks.computeIfPresent(key, (_, known) -> known.users() == 1 ? null : known.plus(-1));
        };
    }
}
