package io.minidote.http;

import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// Counts requests by their route, for monitoring.
final class HttpStatistics {

    /// Upper limits of the histogram's buckets, in seconds. One more bucket has no limit.
    static final double[] BUCKETS = {0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5};

    /// The requests of one route with one status.
    static final class Requests {

        private final AtomicLongArray took = new AtomicLongArray(BUCKETS.length + 1);
        private final LongAdder nanos = new LongAdder();

        private void add(long duration) {
            var seconds = duration / 1e9;
            var bucket = 0;
            while (bucket < BUCKETS.length && seconds > BUCKETS[bucket]) {
                bucket++;
            }
            took.getAndIncrement(bucket);
            nanos.add(duration);
        }

        long took(int bucket) {
            return took.get(bucket);
        }

        double seconds() {
            return nanos.sum() / 1e9;
        }
    }

    /// @param route its id in the OpenAPI document; `none` for an unknown path
    record Kind(String route, int status) implements Comparable<Kind> {
        @Override
        public int compareTo(Kind other) {
            var order = route.compareTo(other.route);
            return order != 0 ? order : Integer.compare(status, other.status);
        }
    }

    final AtomicInteger clients = new AtomicInteger();
    final AtomicInteger feeds = new AtomicInteger();
    final LongAdder refusedClients = new LongAdder();

    /// Connections that were closed because the client did not take its output.
    final LongAdder closedForOutput = new LongAdder();

    private final SortedMap<Kind, Requests> requests = new ConcurrentSkipListMap<>();
    private final LongAdder data = new LongAdder();

    /// @param nanos from the arrival of the request to its reply
    void add(String route, boolean aboutData, int status, long nanos) {
        requests.computeIfAbsent(new Kind(route, status), _ -> new Requests()).add(nanos);
        if (aboutData) {
            data.increment();
        }
    }

    SortedMap<Kind, Requests> requests() {
        return Collections.unmodifiableSortedMap(requests);
    }

    /// Number of requests that read or updated data.
    long data() {
        return data.sum();
    }
}
