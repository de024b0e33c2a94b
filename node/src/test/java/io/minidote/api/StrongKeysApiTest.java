package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.node.Administration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Locks, unique names and patterns at three replicas.
@Tag("slow")
class StrongKeysApiTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private static List<Minidote> cluster;
    private static Minidote a;
    private static Minidote b;

    @BeforeAll
    static void start() {
        cluster = Minidote.inMemory(List.of("a", "b", "c"));
        a = cluster.get(0);
        b = cluster.get(1);
        a.makeStrong("shop", "s:*");
        cluster.forEach(Minidote::awaitNewest);
    }

    @AfterAll
    static void stop() {
        cluster.forEach(Minidote::close);
    }

    /// Two threads at each replica.
    private static <T> List<T> race(Function<Minidote, T> work) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var results = new ArrayList<T>();
            var tasks =
                    cluster.stream()
                            .flatMap(db -> Stream.of(db, db))
                            .<Callable<T>>map(db -> () -> work.apply(db));
            for (var result : threads.invokeAll(tasks.toList())) {
                results.add(result.get());
            }
            return results;
        }
    }

    @Test
    void globIsRefusedUnlessItIsMeantLiterally() {
        assertThatThrownBy(() -> a.makeStrong("shop", "seat:[ab]*"))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining("use makeStrongLiterally");
        a.makeStrongLiterally("shop", "seat:[ab]*");
        assertThat(a.strongPatterns()).contains(new StrongPattern("shop", "seat:[ab]*", true));
        a.removeStrong("shop", "seat:[ab]*");
    }

    @Test
    void holdersTakeTurnsAndSeeTheUpdatesOfEarlierOnes() throws Exception {
        var fences = new CopyOnWriteArrayList<Long>();
        race(db -> {
            for (var i = 0; i < 3; i++) {
                try (var lock = db.lock("shop", "s:turns", LONG, LONG)) {
                    var marks = db.register("shop", "marks");
                    marks.assign(marks.value().text() + "x");
                    fences.add(lock.fence());
                }
            }
            return db;
        });
        assertThat(fences).isEqualTo(LongStream.rangeClosed(1, 18).boxed().toList());
        a.awaitNewest();
        assertThat(a.register("shop", "marks").value().text()).isEqualTo("x".repeat(18));
        assertThat(a.string("shop", "s:turns:fence").value()).isEqualTo(Bytes.of("18"));
    }

    @Test
    void aHolderWhoseLeaseHasEndedLeavesTheNextOneAlone() {
        var first = a.lock("shop", "s:lease", LONG, LONG);
        assertThat(b.tryLock("shop", "s:lease", LONG)).isEmpty();
        assertThatThrownBy(() -> a.lock("shop", "s:lease", LONG, Duration.ofMillis(30)))
                .isInstanceOf(NotDone.Busy.class)
                .hasMessageContaining("shop/s:lease");
        assertThat(first.renew(Duration.ofMillis(50))).isTrue();

        try (var second = b.lock("shop", "s:lease", LONG, LONG)) {
            assertThat(second.fence()).isEqualTo(first.fence() + 1);
            assertThat(first.renew(LONG)).isFalse();
            assertThat(first.release()).isFalse();
            assertThat(a.tryLock("shop", "s:lease", LONG)).isEmpty();
            assertThat(second.release()).isTrue();
            assertThat(second.release()).isFalse();
        }
        assertThat(b.string("shop", "s:lease").value()).isEqualTo(Bytes.EMPTY);
        assertThat(a.tryLock("shop", "s:lease", LONG)).isPresent();
    }

    @Test
    void anInterruptEndsTheWait() {
        try (var _ = a.lock("shop", "s:wait", LONG, LONG)) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() ->
                            b.lock("shop", "s:wait", LONG, Duration.ofSeconds(Long.MAX_VALUE)))
                    .isInstanceOf(NotDone.Busy.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void unusableLocksAreRefusedAndChangeNothing() {
        assertThatThrownBy(() -> a.lock("shop", "weak", LONG, LONG))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining("makeStrong(\"shop\", \"weak*\")");
        assertThatThrownBy(() -> a.tryLock("shop", "s:x:fence", LONG))
                .isInstanceOf(NotDone.Refused.class);
        assertThatThrownBy(() -> a.tryLock("shop", "s:x", Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
        a.string("shop", "s:text:fence").assign("no number");
        assertThatThrownBy(() -> a.tryLock("shop", "s:text", LONG))
                .isInstanceOf(NotDone.Refused.class);
        assertThat(a.string("shop", "s:text").value()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void oneCallerGetsAName() throws Exception {
        List<Function<Minidote, Boolean>> ways =
                List.of(
                        db -> db.string("shop", "s:ada").assignIfAbsent("x"),
                        db -> db.session().register("shop", "s:bob").assignIfAbsent(""),
                        db -> db.map("shop", "s:names").map("de").string("eve").assignIfAbsent("x"),
                        db -> db.growOnlyMap("shop", "s:ids").register("7").assignIfAbsent("x"),
                        db -> {
                            try (var transaction = db.transaction()) {
                                var isOwn = transaction.string("shop", "s:joe").assignIfAbsent("x");
                                transaction.commit();
                                return isOwn;
                            } catch (NotDone.Changed _) {
                                return false;
                            }
                        });
        for (var way : ways) {
            assertThat(race(way)).containsOnlyOnce(true);
        }
        a.string("shop", "s:ada").reset();
        assertThat(b.string("shop", "s:ada").assignIfAbsent("y")).isTrue();
    }

    @Test
    void otherKeysAreCheckedAtTheirReplica() {
        var session = a.session();
        assertThat(session.string("shop", "plain").assignIfAbsent("x")).isTrue();
        assertThat(b.session(session.clock()).string("shop", "plain").assignIfAbsent("y"))
                .isFalse();
        assertThatThrownBy(() -> a.at(session.clock()).string("shop", "plain").assignIfAbsent("y"))
                .isInstanceOf(NotDone.Refused.class);
        a.lifetime("shop", "plain").expireAt(Instant.EPOCH);
        assertThat(a.string("shop", "plain").assignIfAbsent("z")).isTrue();
        assertThat(a.string("shop", "plain").value()).isEqualTo(Bytes.of("z"));

        var codes = a.map("shop", "codes");
        codes.string("ada").assign("1");
        codes.lifetime("ada").expireAt(Instant.EPOCH);
        assertThat(codes.string("ada").assignIfAbsent("2")).isTrue();
        assertThat(codes.string("ada").assignIfAbsent("3")).isFalse();
    }

    @Test
    void patternsAreListedAndRemoved() {
        var all = new StrongPattern("shop", "s:*", true);
        a.makeStrong("jobs", "mail");
        assertThat(a.strongPatterns())
                .containsExactly(new StrongPattern("jobs", "mail", true), all);
        assertThatThrownBy(() -> a.tryLock("jobs", "mail", LONG))
                .hasMessageContaining("'mail:fence' is none");

        a.removeStrong("jobs", "mail");
        assertThat(a.strongPatterns()).containsExactly(all);
        await().atMost(LONG).until(() -> b.strongPatterns().equals(List.of(all)));
        assertThatThrownBy(() -> b.removeStrong("jobs", "mail"))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining("jobs/mail");
    }

    /// The replica that is cut off still shows the lock and the name as taken.
    @Test
    void aReplicaWithoutAMajorityDecidesNothing() {
        var c = cluster.get(2);
        var lock = c.lock("shop", "s:cut", LONG, LONG);
        c.string("shop", "s:taken").assign("x");
        administer(c, "cut", "a");
        administer(c, "cut", "b");
        try {
            await().atMost(LONG).until(() -> !c.node().status().orElseThrow().strong().hasQuorum());
            assertThatThrownBy(() -> c.lock("shop", "s:cut", LONG, Duration.ZERO))
                    .isInstanceOf(NotDone.NoQuorum.class);
            assertThatThrownBy(() -> c.string("shop", "s:taken").assignIfAbsent("y"))
                    .isInstanceOf(NotDone.NoQuorum.class);
            assertThatThrownBy(lock::release).isInstanceOf(NotDone.NoQuorum.class);
            lock.close();
        } finally {
            administer(c, "heal", "a");
            administer(c, "heal", "b");
        }
        c.lock("shop", "s:healed", LONG, LONG).close();
        assertThat(lock.release()).isTrue();
    }

    private static void administer(Minidote db, String... words) {
        var answer = new CompletableFuture<Administration.Answer>();
        db.node().administration().run(List.of(words), answer::complete);
        assertThat(answer.join()).isInstanceOf(Administration.Answer.Told.class);
    }
}
