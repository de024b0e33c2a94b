import io.minidote.api.Minidote;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.nio.file.Files;
import java.time.Duration;

/// The Java API that 10c72cf5 has added. Every later release compiles it and runs what was compiled
/// then.
public class Shop {
    public static void main(String[] args) throws Exception {
        var folder = Files.createTempDirectory("shop");
        Files.writeString(
                folder.resolve("minidote.toml"),
                """
                node.name = "centre"
                nodes = "centre@127.0.0.1:27871"
                """);
        var file = Configuration.load(folder.resolve("minidote.toml"));
        var shop = file.with(Setting.NODE_NAME, "shop17").with(Setting.NODE_ROLE, "edge");
        try (var edge = Minidote.open(shop.with(Setting.DATA_DIR, folder.resolve("shop17")))) {
            try (var hub =
                    Minidote.open(
                            file.with(Setting.DATA_DIR, folder.resolve("centre")).joinable())) {
                edge.awaitServing(Duration.ofMinutes(1));
            }
            edge.counter("shop", "sales").increment(1);
            System.out.println(
                    edge.counter("shop", "sales").value() + " " + edge.edgeState().unsentUpdates());
        }
        System.exit(0);
    }
}
