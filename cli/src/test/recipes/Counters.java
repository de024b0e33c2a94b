import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// The load of ClientsPageTest, which describes its output.
record Counters(String name, Function<String, Long> increment, Function<String, String> get) {

    static void main() throws IOException {
        var lettuce = WithLettuce.connect().sync();
        var jedis = WithJedis.connect();
        new Counters("lettuce", lettuce::incr, lettuce::get).start();
        new Counters("jedis", jedis::incr, jedis::get).start();
    }

    private void start() {
        for (var worker : new int[] {0, 1, 2, 3}) {
            Thread.ofPlatform().start(() -> count(name + ":" + worker, name + ":" + (worker ^ 1)));
        }
    }

    private void count(String own, String other) {
        for (var round = 0; round < 20_000; round++) {
            try {
                IO.println("count %s %s %s %s".formatted(own, increment.apply(own), read(own), read(other)));
            } catch (RuntimeException error) {
                IO.println("failed " + own + " " + error);
            }
            LockSupport.parkNanos(30_000_000);
        }
    }

    private String read(String key) {
        return Objects.toString(get.apply(key), "0");
    }
}
