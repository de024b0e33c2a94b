import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/// Redisson and Spring Integration's locks: what one client does at a replica, another sees there
/// or at the other one. Fails with the name of what does not come out.
class Locks {

    static RedissonClient client(String port) {
        var config = new Config();
        config.useSingleServer().setAddress("redis://127.0.0.1:" + port);
        return Redisson.create(config);
    }

    static void check(String what, Object expected, Callable<?> doing) throws Exception {
        var found = doing.call();
        if (!Objects.equals(found, expected)) {
            throw new AssertionError("%s: %s, not %s".formatted(what, found, expected));
        }
    }

    public static void main(String[] ports) {
        try {
            run(ports);
            System.exit(0);
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1); // the threads of the clients would keep the program alive
        }
    }

    static void run(String[] ports) throws Exception {
        var here = client(ports[0]);
        var there = client(ports[1]);
        check(
                "a lock has one holder",
                false,
                () -> {
                    here.getLock("door").lock();
                    var second =
                            CompletableFuture.supplyAsync(() -> here.getLock("door").tryLock())
                                    .get();
                    here.getLock("door").unlock();
                    return second;
                });
        check(
                "a limiter lets two pass",
                "true true false",
                () -> {
                    var limiter = here.getRateLimiter("api");
                    limiter.trySetRate(RateType.OVERALL, 2, Duration.ofMinutes(1));
                    return "%s %s %s"
                            .formatted(
                                    limiter.tryAcquire(),
                                    limiter.tryAcquire(),
                                    limiter.tryAcquire());
                });
        check(
                "a message is heard at the other replica",
                "hello",
                () -> {
                    var heard = new CompletableFuture<String>();
                    there.getTopic("news")
                            .addListener(String.class, (_, text) -> heard.complete(text));
                    while (here.getTopic("news").publish("hello") == 0) {
                        Thread.sleep(50); // nobody is known to listen yet
                    }
                    return heard.get(30, TimeUnit.SECONDS);
                });
        check(
                "a delayed job is taken at the other replica",
                "job",
                () -> {
                    here.getDelayedQueue(here.getBlockingQueue("jobs"))
                            .offer("job", 100, TimeUnit.MILLISECONDS);
                    return there.getBlockingQueue("jobs").poll(30, TimeUnit.SECONDS);
                });
        check(
                "an entry with a life of its own",
                "value",
                () -> {
                    here.getMapCache("cache").put("key", "value", 1, TimeUnit.HOURS);
                    return here.getMapCache("cache").get("key");
                });
        here.shutdown();
        there.shutdown();

        var connections = new LettuceConnectionFactory("127.0.0.1", Integer.parseInt(ports[0]));
        connections.afterPropertiesSet();
        connections.start();
        check(
                "a lock of Spring Integration has one holder, is renewed and released",
                "false true",
                () -> {
                    var registry = new RedisLockRegistry(connections, "registry");
                    var one = registry.obtain("door");
                    var other = new RedisLockRegistry(connections, "registry").obtain("door");
                    one.lock();
                    var second = other.tryLock(100, TimeUnit.MILLISECONDS);
                    registry.renewLock("door");
                    one.unlock();
                    return second + " " + other.tryLock();
                });
        connections.destroy();
    }
}
