import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.replica.Change;
import io.minidote.replica.RequestId;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.Watched;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// A program as docs/java.md taught it at 4e3a289d. Every later release compiles it and runs what was compiled then.
public class Shop {
    public static void run(PrintWriter out, Path folder, int port) throws Exception {
        try (var db = Minidote.inMemory()) {
            db.counter("shop", "visits").increment(5);
            db.set("shop", "cart").add("milk", "bread");
            db.register("shop", "name").assign("corner shop");
            db.flag("shop", "open").enable();
            out.println(db.counter("shop", "visits").value() + " " + db.set("shop", "cart").contains("milk"));
            db.sortedSet("shop", "sold").increase("milk", 3);
            db.sequence("shop", "to do").insert(-1, "order milk", "clean the window");
            db.sequence("shop", "to do").move(1, 1, 0);
            var customer = db.map("shop", "customer:17");
            customer.register("name").assign("Ada");
            customer.counter("orders").increment(1);
            customer.map("address").string("city").assign("Kiel");
            out.println(db.sortedSet("shop", "sold").rank("milk") + " " + db.sequence("shop", "to do").text() + " "
                    + customer.counter("orders").value() + " " + customer.map("address").string("city").value());
            var stock = new Key<>(Bytes.of("shop"), Bytes.of("stock"), ResettableCounter.TYPE);
            var sold = new Key<>(Bytes.of("shop"), Bytes.of("sold"), AddWinsSet.TYPE);
            var clock = db.updateObjects(
                    List.of(new Change<>(stock, new ResettableCounter.Operation.Increment(-1)),
                            new Change<>(sold, new AddWinsSet.Operation.Add(List.of(Bytes.of("invoice 17"))))),
                    VectorClock.EMPTY);
            var seen = db.readObjects(List.of(stock, sold), clock);
            out.println(seen.values().getFirst() + " " + seen.clock().covers(clock));
            try (var transaction = db.transaction().ifUnchanged()) {
                transaction.counter("bank", "alice").increment(-10);
                transaction.counter("bank", "bob").increment(10);
                transaction.commit();
            }
            out.println(db.counter("bank", "alice").value() + " " + db.counter("bank", "bob").value());
            try (var watch = db.watch(List.<Watched>of(new Watched.OfPrefix(Bytes.of("shop"), Bytes.of("cart:"))))) {
                db.set("shop", "cart:7").add("milk");
                out.println(switch (watch.next()) {
                    case WatchEvent.Happened(_, var objects) -> "watched " + objects.getFirst().key();
                    case WatchEvent.Gap(_) -> "gap";
                });
            }
            var before = db.session();
            before.set("shop", "cart").add("tea");
            var then = before.clock();
            before.set("shop", "cart").remove("tea");
            out.println(db.at(then).set("shop", "cart").contains("tea") + " " + db.set("shop", "cart").contains("tea"));
            db.set("shop", "offers").add("milk");
            db.lifetime("shop", "offers").expireAt(Instant.now().minusSeconds(1));
            out.println(db.set("shop", "offers").size());
            var events = db.stream("shop", "events");
            events.append("sold", "milk");
            events.append(Map.of("sold", "tea"));
            events.trimTo(1);
            out.println(events.size() + " " + events.entries().getFirst().fields().get("sold"));
            var best = db.sortedSet("shop", "best");
            best.addNew("ada", 1);
            best.addNew("bob", 2);
            best.raise("ada", 3);
            best.lower("bob", 5);
            db.string("shop", "price").increment(new BigDecimal("1.5"));
            out.println(best.rank("ada") + " " + db.string("shop", "price").value());
        }
        var cluster = Minidote.inMemory(List.of("a", "b"));
        try {
            var here = cluster.get(0).session();
            here.boundedCounter("shop", "tickets").increment(5);
            here.boundedCounter("shop", "tickets").transfer(2, "b");
            var token = ClockText.print(here.clock());
            if (ClockText.parse(token) instanceof Decoded.Value<VectorClock>(var seen)) {
                var there = cluster.get(1).session(seen);
                there.boundedCounter("shop", "tickets").decrement(2);
                try {
                    there.boundedCounter("shop", "tickets").decrement(4);
                } catch (NotDone refused) {
                    out.println("refused");
                }
            }
            var key = new Key<>(Bytes.of("shop"), Bytes.of("orders"), ResettableCounter.TYPE);
            List<Change<?, ?, ?>> sale = List.of(new Change<>(key, new ResettableCounter.Operation.Increment(1)));
            var order = RequestId.of("order 17");
            here.update(sale, order);
            here.update(sale, order);
            out.println(here.counter("shop", "orders").value());
        } finally {
            cluster.forEach(Minidote::close);
        }
        var configuration = Configuration.defaults().with(Setting.DATA_DIR, folder.resolve("shop")).with(Setting.PEER_PORT, port);
        try (var db = Minidote.open(configuration)) {
            db.awaitServing(Duration.ofSeconds(30));
            db.string("shop", "greeting").assign("hello");
        }
        try (var db = Minidote.open(configuration)) {
            db.awaitServing(Duration.ofSeconds(30));
            out.println(db.string("shop", "greeting").value());
        }
    }
}
