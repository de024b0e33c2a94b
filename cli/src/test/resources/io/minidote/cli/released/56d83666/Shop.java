import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.api.StrongPattern;
import io.minidote.node.Configuration;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What docs/java.md added at 56d83666. Every later release compiles it and runs what was compiled then.
public class Shop {
    public static void run(PrintWriter out, Path folder, int port) throws Exception {
        try (var db = Minidote.inMemory()) {
            var order = db.json("shop", "order");
            out.println(order.setIfAbsent("$", "{\"items\":[],\"total\":0}") + " " + order.setIfAbsent("$", "{}"));
            out.println(order.append("$.items", "{\"name\":\"tea\"}", "{\"name\":\"jam\"}") + " " + order.increment("$.total", 3));
            order.merge("$", "{\"paid\":false}");
            out.println(order.toggle("$.paid") + " " + order.getAll("$..name") + " " + order.get("$.total").orElseThrow());
            out.println(order.delete("$.items[0]") + " " + order.value().orElseThrow());

            db.makeStrong("shop", "name:*");
            db.makeStrong("shop", "lock:*");
            var name = db.string("shop", "name:ada");
            out.println(name.assignIfAbsent("user 17") + " " + name.assignIfAbsent("user 42"));
            var lease = Duration.ofMinutes(5);
            long fence;
            try (var lock = db.lock("shop", "lock:report", lease, Duration.ofSeconds(10))) {
                fence = lock.fence();
                out.println(fence + " " + db.tryLock("shop", "lock:report", lease).isPresent() + " " + lock.renew(lease));
                try {
                    db.lock("shop", "lock:report", lease, Duration.ofMillis(50)).close();
                } catch (NotDone.Busy held) {
                    out.println("busy");
                }
            }
            var next = db.tryLock("shop", "lock:report", lease).orElseThrow();
            out.println((next.fence() > fence) + " " + next.release());
            db.removeStrong("shop", "name:*");
            out.println(List.copyOf(db.strongPatterns()).equals(List.of(new StrongPattern("shop", "lock:*", true))));
        }
        var settings = Files.writeString(Files.createTempFile(folder, "minidote", ".toml"), "node.name = \"shop\"\n");
        Configuration.load(settings);
        Files.delete(settings);
        out.println("loaded");
    }
}
