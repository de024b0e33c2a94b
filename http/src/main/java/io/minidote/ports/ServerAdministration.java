package io.minidote.ports;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.node.Administration;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.node.report.ShardReport;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.shard.Shard;
import io.minidote.shard.ShardMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Replies to requests of Redis clients about the server: `MINIDOTE.ADMIN`, and the parts of INFO
/// and CONFIG GET that describe the node.
public final class ServerAdministration implements Admin, NodeInfo {

    /// The request that stops the whole server, including its doors.
    private static final String SHUTDOWN = "shutdown";

    private final Configuration configuration;
    private final Node node;

    private volatile Optional<Runnable> stop = Optional.empty();
    private volatile Optional<String> console = Optional.empty();

    public ServerAdministration(Configuration configuration, Node node) {
        this.configuration = configuration;
        this.node = node;
    }

    /// Sets the action that stops the server.
    public void stopsWith(Runnable stop) {
        this.stop = Optional.of(stop);
    }

    /// Tells other shards the port of this node's console.
    public void hasConsoleAt(int port) {
        console = shards().flatMap(_ -> ConsoleAddress.of(configuration, port));
    }

    @Override
    public void run(List<Bytes> words, Consumer<Answer> answer) {
        if (words.getFirst().text().equalsIgnoreCase(SHUTDOWN) && stop.isPresent()) {
            answer.accept(Answer.OK);
            Thread.ofPlatform().name("minidote-shutdown").start(stop.get());
        } else if (!node.isStarted() && node.serving() instanceof Serving.NotYet(var progress)) {
            answer.accept(new Answer.Failure("LOADING " + progress));
        } else {
            var texts = new ArrayList<>(words.stream().map(Bytes::text).toList());
            texts.set(0, texts.getFirst().toLowerCase(Locale.ROOT));
            node.administration().run(texts, told -> answer.accept(answer(told)));
        }
    }

    private static Answer answer(Administration.Answer answer) {
        return switch (answer) {
            case Administration.Answer.Told(var text) -> new Answer.Text(text);
            case Administration.Answer.Refused(var why) -> Answer.error(why);
        };
    }

    @Override
    public SequencedMap<String, String> section(String name) {
        var lines = new LinkedHashMap<String, String>();
        if (name.equals("cluster")) {
            shards().map(ShardReport::settings).ifPresent(lines::putAll);
            console.ifPresent(address -> lines.put(ShardReport.CONSOLE, address));
        }
        if (node.isStarted()) {
            lines.putAll(node.administration().section(name));
        }
        return lines;
    }

    @Override
    public Optional<ShardMap> shards() {
        return configuration.shards();
    }

    @Override
    public boolean shouldClientsLeave() {
        return node.isStarted() && node.readiness().shouldClientsLeave();
    }

    @Override
    public Optional<String> substitute() {
        return node.readiness().substitute();
    }

    @Override
    public Optional<String> writableMember() {
        return node.isStarted() ? node.readiness().writableMember() : Optional.empty();
    }

    @Override
    public CompletableFuture<?> findWritableMember() {
        return node.readiness().findWritableMember();
    }

    @Override
    public void referClients() {
        node.readiness().referClients();
    }

    @Override
    public boolean hasReferredClients() {
        return node.readiness().hasReferredClients();
    }

    @Override
    public boolean isDown(Shard shard) {
        return node.shard()
                .filter(own -> !shard.equals(own.map().own()))
                .flatMap(own -> own.report(shard).failure())
                .isPresent();
    }

    @Override
    public SortedMap<String, String> settings() {
        var settings = new TreeMap<String, String>();
        Setting.ALL.forEach(setting -> settings.put(setting.key(), configuration.text(setting)));
        return settings;
    }
}
