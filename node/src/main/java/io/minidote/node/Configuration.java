package io.minidote.node;

import io.minidote.base.Excerpt;
import io.minidote.base.NullCheck;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.Role;
import io.minidote.consensus.GroupOptions;
import io.minidote.eviction.Eviction;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.TlsFiles;
import io.minidote.membership.Bans;
import io.minidote.membership.Release;
import io.minidote.membership.Seeds;
import io.minidote.memory.MemoryGuard;
import io.minidote.memory.MemoryPlan;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.CopyRule;
import io.minidote.replica.EdgeSettings;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Settings;
import io.minidote.replica.WatchLimits;
import io.minidote.runtime.DiskWatch;
import io.minidote.runtime.RuntimeOptions;
import io.minidote.shard.ShardMap;
import io.minidote.state.DedupWindow;
import io.minidote.state.MemoryLimit;
import io.minidote.storage.LogOptions;
import io.minidote.storage.Retention;
import io.minidote.storage.SyncMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The values of all [Setting]s, and their sources.
///
/// The file overrides defaults, the environment overrides the file, and flags override the
/// environment. A value of this class is valid as a whole: invalid settings were refused before.
public final class Configuration {

    /// The file that is read where no other is named.
    public static final String FILE = "minidote.toml";

    private static final String DEFAULT = "default";
    private static final String PREFIX = "MINIDOTE_";

    /// Variables with this prefix replace defaults, so the file overrides them. The container image
    /// sets them.
    private static final String DEFAULT_PREFIX = PREFIX + "DEFAULT_";

    /// Names the file that is read if it exists, and the folder has no [#FILE].
    public static final String DEFAULT_FILE = DEFAULT_PREFIX + "CONFIG";

    /// Variables of the launcher, which are no settings.
    private static final List<String> LAUNCHER =
            List.of("MINIDOTE_JAVA_HOME", "MINIDOTE_JAVA_OPTS", "MINIDOTE_BUILD");

    /// Kubernetes sets these in every pod beside a service called `minidote` or `minidote-NAME`.
    /// The pattern matches a variable with its value.
    private static final String KUBERNETES =
            "MINIDOTE_(PORT=|(\\w+_)?(SERVICE_|PORT_[0-9]+_|PORT=(tcp|udp|sctp)://)).*";

    record Chosen(Object value, String source) {}

    /// Settings that are not at their default, by key.
    private final SortedMap<String, Chosen> chosen;

    private Configuration(SortedMap<String, Chosen> chosen) {
        this.chosen = Collections.unmodifiableSortedMap(chosen);
        check();
    }

    /// Every setting at its default.
    public static Configuration defaults() {
        return new Configuration(new TreeMap<>());
    }

    /// The settings in a file such as `minidote.toml`. The environment has no influence.
    ///
    /// @throws WrongConfiguration if the file is missing, or a setting is unknown or invalid
    public static Configuration load(Path file) throws IOException {
        NullCheck.of(file, "file");
        return load(file, ConfigurationFile.read(file, ""), Map.of(), Map.of());
    }

    /// What is in force when `minidote` is started.
    ///
    /// @param folder where [#FILE] is looked for
    /// @param file the file named instead, which must exist
    /// @param environment all variables
    /// @param flags their values by key, such as `data.dir`
    public static Configuration load(
            Path folder,
            Optional<Path> file,
            Map<String, String> environment,
            Map<String, String> flags)
            throws IOException {
        NullCheck.of(folder, "folder");
        NullCheck.of(file, "file");
        NullCheck.entries(environment, "environment");
        NullCheck.entries(flags, "flags");
        var local = folder.resolve(FILE);
        var fallback = environment.getOrDefault(DEFAULT_FILE, "");
        var usesFallback =
                !fallback.isEmpty() && !Files.exists(local) && !Files.notExists(Path.of(fallback));
        var path = file.orElse(usesFallback ? Path.of(fallback) : local);
        return load(
                path,
                file.isPresent() || usesFallback || Files.exists(path)
                        ? ConfigurationFile.read(path, file.isPresent() ? "--config " : "")
                        : Map.of(),
                environment,
                flags);
    }

    private static Configuration load(
            Path file,
            Map<String, Chosen> inFile,
            Map<String, String> environment,
            Map<String, String> flags) {
        var chosen = new TreeMap<>(inFile);
        readEnvironment(environment, chosen);
        flags.forEach((key, text) -> {
            var source = "flag --" + key.replace('.', '-');
            var setting = named(key, source);
            chosen.put(key, new Chosen(setting.parse(text, source), source));
        });
        ConfigurationFile.resolvePaths(file, inFile, chosen);
        var configuration = new Configuration(chosen);
        configuration.demandPlace();
        var _ = configuration.shards();
        var _ = configuration.copies();
        EdgeRules.checkComplete(configuration);
        return configuration;
    }

    private static void readEnvironment(
            Map<String, String> environment, Map<String, Chosen> chosen) {
        for (var entry : new TreeMap<>(environment).entrySet()) {
            var variable = entry.getKey();
            if (!variable.startsWith(PREFIX)
                    || LAUNCHER.contains(variable)
                    || variable.equals(DEFAULT_FILE)
                    || (variable + "=" + entry.getValue()).matches(KUBERNETES)) {
                continue;
            }
            var setting =
                    Setting.ALL.stream()
                            .filter(each ->
                                    each.variable()
                                            .equals(variable.replace(DEFAULT_PREFIX, PREFIX)))
                            .findFirst();
            if (setting.isEmpty()) {
                var variables = Setting.ALL.stream().map(Setting::variable).toList();
                throw wrong(
                        "there is no setting %s (environment); did you mean %s?",
                        variable, Suggestion.to(variable, variables));
            }
            var source = "environment " + variable;
            var value = setting.get().parse(entry.getValue(), source);
            if (!variable.startsWith(DEFAULT_PREFIX) || !chosen.containsKey(setting.get().key())) {
                chosen.put(setting.get().key(), new Chosen(value, source));
            }
        }
    }

    static Setting<?> named(String key, String source) {
        var setting = Setting.named(key);
        if (setting.isEmpty()) {
            var keys = Setting.ALL.stream().map(Setting::key).toList();
            throw wrong(
                    "there is no setting %s (%s); did you mean %s?",
                    Excerpt.of(key), source, Suggestion.to(key, keys));
        }
        return setting.get();
    }

    /// The same but for one setting.
    public <T> Configuration with(Setting<T> setting, T value) {
        NullCheck.of(setting, "setting");
        NullCheck.of(value, "value");
        var more = new TreeMap<>(chosen);
        var right = setting.parse(setting.print(value), "given by the program");
        more.put(setting.key(), new Chosen(right, "program"));
        return new Configuration(more);
    }

    /// The same with limits that a heap of so many bytes has room for.
    public Configuration within(long heap) {
        return ValueLimits.within(heap, this);
    }

    /// The same with limits that a disk of so many bytes has room for.
    public Configuration onDisk(long size) {
        return ValueLimits.onDisk(size, this);
    }

    /// The same with limits of all clients together that a heap of so many bytes has room for.
    public Configuration withClientLimits(long heap) {
        return ClientLimits.within(heap, this);
    }

    @SuppressWarnings("unchecked") // a value stands under the key of the setting that parsed it
    public <T> T get(Setting<T> setting) {
        NullCheck.of(setting, "setting");
        var here = chosen.get(setting.key());
        if (here != null) {
            return (T) here.value();
        }
        if (setting == Setting.PEER_HOST && self().isPresent()) {
            return (T) self().get().host();
        }
        if (setting == Setting.PEER_PORT && self().isPresent()) {
            return (T) (Integer) self().get().port();
        }
        return TotalLimits.follow(this, setting)
                .or(() -> ValueLimits.follow(this, setting))
                .map(bytes -> (T) bytes)
                .orElse(setting.byDefault());
    }

    /// Whether a setting has a value of its own.
    public boolean isSet(Setting<?> setting) {
        NullCheck.of(setting, "setting");
        return chosen.containsKey(setting.key());
    }

    /// Where a setting's value came from: `minidote.toml:3`, `environment MINIDOTE_NODES`, `flag
    /// --nodes`, `default`.
    public String source(Setting<?> setting) {
        NullCheck.of(setting, "setting");
        var here = chosen.get(setting.key());
        if (here != null) {
            return here.source();
        }
        if (TotalLimits.follow(this, setting).isPresent()) {
            return Setting.MEMORY_TOTAL.key();
        }
        return (setting == Setting.PEER_HOST || setting == Setting.PEER_PORT) && self().isPresent()
                ? Setting.NODES.key()
                : ValueLimits.follow(this, setting).isPresent()
                        ? Setting.LIMIT_VALUE.key()
                        : DEFAULT;
    }

    /// A setting's value as text, but for passwords.
    public <T> String text(Setting<T> setting) {
        NullCheck.of(setting, "setting");
        var text = setting.print(get(setting));
        return setting.isSecret() && !text.isEmpty() ? Setting.NOT_SHOWN : text;
    }

    /// Every setting in force, as `serve --print-config` shows it: TOML, with where each came from.
    public String print() {
        var lines = new StringBuilder();
        for (var setting : Setting.ALL) {
            if (!setting.once()) {
                // A password that is not shown must not be read as one.
                lines.append(text(setting).equals(Setting.NOT_SHOWN) ? "# " : "")
                        .append(
                                "%-50s # %s%n"
                                        .formatted(
                                                setting.key() + " = " + toml(setting),
                                                source(setting)));
            }
        }
        return lines.toString();
    }

    private <T> String toml(Setting<T> setting) {
        var text = text(setting);
        return (get(setting) instanceof Number || setting == Setting.HTTP_PORT)
                                && text.matches("[0-9]+")
                        || get(setting) instanceof Boolean
                ? text
                : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private Optional<PeerAddress> self() {
        return get(Setting.NODES).stream()
                .filter(node -> node.name().equals(get(Setting.NODE_NAME)))
                .findFirst();
    }

    private void demandPair(Setting<Optional<Path>> setting, Setting<Optional<Path>> other) {
        if (get(setting).isPresent() && get(other).isEmpty()) {
            throw wrong(
                    "%s, but %s is not set: the Redis port speaks TLS with both",
                    quoted(setting), other);
        }
    }

    private void demandOne(Setting<String> password, Setting<Optional<Path>> file) {
        if (!get(password).isEmpty() && get(file).isPresent()) {
            throw wrong(
                    "%s (%s) and %s (%s) are both set: keep one",
                    password, source(password), file, source(file));
        }
    }

    /// The map of `shard.name` and `shard.map`; empty without shards.
    public Optional<ShardMap> shards() {
        return ShardList.of(
                get(Setting.SHARD_NAME),
                source(Setting.SHARD_NAME),
                get(Setting.SHARD_MAP),
                source(Setting.SHARD_MAP));
    }

    /// The other nodes.
    public List<PeerAddress> peers() {
        return get(Setting.NODES).stream()
                .filter(node -> !node.name().equals(get(Setting.NODE_NAME)))
                .toList();
    }

    /// Whether this node has to do with others: it was told of some, or where to listen for them.
    public boolean linked() {
        return !isAlone()
                || Stream.of(Setting.PEER_HOST, Setting.PEER_PORT, Setting.PEER_ADVERTISE)
                        .anyMatch(setting -> chosen.containsKey(setting.key()));
    }

    /// Whether no others are to be waited for, so that a fresh node founds its cluster at once.
    public boolean isAlone() {
        return peers().isEmpty() && get(Setting.JOIN).isEmpty();
    }

    /// The same, but listening for peers though there are none yet.
    public Configuration joinable() {
        return linked() ? this : with(Setting.PEER_PORT, get(Setting.PEER_PORT));
    }

    /// What the components of a node refuse for themselves, and what they cannot know of each
    /// other.
    private void check() {
        try {
            limits();
            logOptions(0);
            PatternText.check(
                    get(Setting.STRONG_KEYS), source(Setting.STRONG_KEYS), get(Setting.DATABASES));
        } catch (IllegalArgumentException wrong) {
            throw new WrongConfiguration(String.valueOf(wrong.getMessage()));
        }
        EdgeRules.check(this);
        demandTlsWholeOrNone();
        demandPair(Setting.REDIS_TLS_CERTIFICATE, Setting.REDIS_TLS_KEY);
        demandPair(Setting.REDIS_TLS_KEY, Setting.REDIS_TLS_CERTIFICATE);
        demandPair(Setting.REDIS_TLS_CA, Setting.REDIS_TLS_CERTIFICATE);
        demandOne(Setting.REDIS_PASSWORD, Setting.REDIS_PASSWORD_FILE);
        demandOne(Setting.PEER_PASSWORD, Setting.PEER_PASSWORD_FILE);
        if (linked()) {
            try {
                link(List.of());
            } catch (IllegalArgumentException wrong) {
                var about = peers().isEmpty() ? "" : quoted(Setting.NODES) + ": ";
                throw new WrongConfiguration(about + wrong.getMessage());
            }
        }
        if (get(Setting.JOIN_EXPECT) > 0 && get(Setting.JOIN).isEmpty()) {
            throw wrong(
                    "join-expect is %s, but join has no address where they could be found",
                    shown(Setting.JOIN_EXPECT));
        }
        demandAtLeast(Setting.LOG_SEGMENT_BYTES, 2, Setting.LIMIT_TRANSACTION);
        var heap = Runtime.getRuntime().maxMemory();
        if (memory().max() + memory().reserve() > heap) {
            throw wrong(
                    "memory.max is %s and memory.reserve %s, but the JVM's heap has only %s: give it more with -Xmx",
                    shown(Setting.MEMORY_MAX),
                    shown(Setting.MEMORY_RESERVE),
                    SettingType.printBytes(heap));
        }
        if (isSet(Setting.MEMORY_TOTAL) && memory().max() > memoryPlan().largestHeap()) {
            throw wrong(
                    "memory.max is %s, for which memory.total, %s, has no room: a node needs 2 to 4 times its data",
                    shown(Setting.MEMORY_MAX), shown(Setting.MEMORY_TOTAL));
        }
        demandAtLeast(Setting.LIMIT_OUTPUT, 1, Setting.LIMIT_CLIENT_OUTPUT);
        demandAtLeast(Setting.LIMIT_INPUT, 1, Setting.LIMIT_QUERY);
        demandAtLeast(Setting.LIMIT_QUERY, 1, Setting.LIMIT_BULK);
    }

    /// @param factor 1 or 2
    private void demandAtLeast(Setting<Long> setting, int factor, Setting<Long> other) {
        if (get(setting) < factor * get(other)) {
            throw wrong(
                    "%s is %s, but must be at least %s%s, %s",
                    setting, shown(setting), factor == 2 ? "twice " : "", other, shown(other));
        }
    }

    /// The value of a setting with its source.
    private String shown(Setting<?> setting) {
        return "%s (%s)".formatted(text(setting), source(setting));
    }

    private String quoted(Setting<?> setting) {
        return "%s is '%s' (%s)".formatted(setting, text(setting), source(setting));
    }

    private static WrongConfiguration wrong(String why, Object... values) {
        return new WrongConfiguration(why.formatted(values));
    }

    private void demandTlsWholeOrNone() {
        var all = List.of(Setting.PEER_TLS_CERTIFICATE, Setting.PEER_TLS_KEY, Setting.PEER_TLS_CA);
        for (var set : all) {
            for (var unset : all) {
                if (get(set).isPresent() && get(unset).isEmpty()) {
                    var keys = all.stream().map(Setting::key).collect(Collectors.joining(", "));
                    throw wrong(
                            "%s, but %s is not set: peers speak TLS with all three of %s",
                            quoted(set), unset, keys);
                }
            }
        }
    }

    /// A node without a name of its own is a stranger to nodes that use names. A node that has one
    /// may list only its peers.
    private void demandPlace() {
        var nodes = get(Setting.NODES);
        if (!nodes.isEmpty() && self().isEmpty() && source(Setting.NODE_NAME).equals(DEFAULT)) {
            throw wrong(
                    "%s, but nodes (%s) has %s: name this one",
                    quoted(Setting.NODE_NAME),
                    source(Setting.NODES),
                    nodes.stream().map(PeerAddress::name).collect(Collectors.joining(", ")));
        }
        if (!get(Setting.JOIN).isEmpty() && source(Setting.NODE_NAME).equals(DEFAULT)) {
            throw wrong(
                    "%s, but join (%s) lets it join others: name this one",
                    quoted(Setting.NODE_NAME), source(Setting.JOIN));
        }
    }

    ExchangeLimits limits() {
        var usual = ExchangeLimits.DEFAULT;
        return new ExchangeLimits(
                get(Setting.LIMIT_TRANSACTION).intValue(),
                ValueLimits.unannounced(this),
                get(Setting.LIMIT_WAITING),
                window(),
                get(Setting.LIMIT_TAIL),
                get(Setting.LIMIT_MESSAGE).intValue(),
                get(Setting.LIMIT_TRANSFERS),
                usual.reportEvery(),
                usual.helloEvery(),
                usual.retryAfter());
    }

    /// After a reconnection, a whole window for each peer is read and encoded at once. The free
    /// heap of a full node must have room for that.
    private long window() {
        long window = get(Setting.LIMIT_WINDOW);
        ExchangeLimits.atLeast("limit.window", window, get(Setting.LIMIT_TRANSACTION));
        var total = memoryPlan().total();
        return isSet(Setting.LIMIT_WINDOW) || total == 0
                ? window
                : Math.min(window, Math.max(total, MemoryPlan.LEAST_TOTAL) / 128);
    }

    /// The division of this process's memory.
    public MemoryPlan memoryPlan() {
        var total = get(Setting.MEMORY_TOTAL);
        return MemoryPlan.of(
                total.equals(Setting.MEMORY_TOTAL.byDefault())
                        ? OptionalLong.empty()
                        : OptionalLong.of(total.bytes(MemoryPlan.machine())));
    }

    /// A warning for the log of a server, if `memory.max` is probably lower than intended.
    public Optional<String> memoryWarning() {
        return TotalLimits.smallPercentage(this, memoryPlan());
    }

    private MemoryGuard memoryGuard(Eviction eviction) {
        var plan = memoryPlan();
        var guard =
                new MemoryGuard(
                        plan,
                        Math.max(plan.oldVersions(memory().max()), memory().old()),
                        eviction::setRoom,
                        eviction::isOn);
        ProcessMemory.guest(eviction).ifPresent(guard::shareHeap);
        return guard;
    }

    public MemoryLimit memory() {
        var heap = memoryPlan().base();
        return new MemoryLimit(
                get(Setting.MEMORY_MAX).bytes(heap),
                get(Setting.MEMORY_RESERVE).bytes(heap),
                get(Setting.LIMIT_OLD_VERSIONS).bytes(heap));
    }

    /// @param freshCluster random, not 0
    Settings replica(long freshCluster, Eviction eviction) {
        return new Settings(
                peers().stream().map(PeerAddress::name).toList(),
                new Seeds(text(Setting.JOIN), get(Setting.JOIN_EXPECT)),
                false,
                freshCluster,
                limits(),
                get(Setting.CLOCK_MAX_DRIFT),
                get(Setting.LIMIT_WAITING_REQUESTS),
                get(Setting.LIMIT_EXPECTING_REQUESTS),
                get(Setting.LIMIT_OPEN_TRANSACTIONS),
                get(Setting.TRANSACTION_TIMEOUT),
                memory(),
                new DedupWindow(get(Setting.DEDUP_WINDOW_TIME), get(Setting.DEDUP_WINDOW_COUNT)),
                new WatchLimits(get(Setting.LIMIT_WATCHES), get(Setting.LIMIT_WATCH_HISTORY)),
                new ExpirySettings(get(Setting.EXPIRY_DELAY), get(Setting.LIMIT_EXPIRED)),
                Release.ANNOUNCED,
                eviction,
                new EdgeSettings(role(), get(Setting.EDGE_FORGET_AFTER), get(Setting.EDGE_GRANTS)));
    }

    /// Whether `node.role` is `edge`.
    public boolean isEdge() {
        return get(Setting.NODE_ROLE).equals("edge");
    }

    /// Whether this node opens no port for peers: it is an edge without a site.
    public boolean onlyDialsOut() {
        return !LinkOptions.listens(role());
    }

    Role role() {
        return isEdge() ? Role.edge(get(Setting.NODE_SITE)) : Role.HUB;
    }

    /// What a view of an earlier moment may weigh.
    long earlierView() {
        return get(Setting.LIMIT_EARLIER_VIEW).bytes(memoryPlan().base());
    }

    SyncMode sync() {
        return get(Setting.LOG_SYNC);
    }

    Retention retention() {
        return new Retention(
                get(Setting.LOG_RETENTION_BYTES),
                get(Setting.LOG_RETENTION_TIME),
                get(Setting.LOG_HISTORY_BYTES),
                get(Setting.LOG_HISTORY_TIME));
    }

    LogOptions logOptions(long salt) {
        return new LogOptions(
                get(Setting.LOG_SEGMENT_BYTES).intValue(), sync(), salt, InstantSource.system());
    }

    RuntimeOptions runtime(Eviction eviction) {
        return new RuntimeOptions(
                get(Setting.NODE_NAME),
                isEdge(),
                get(Setting.FOUND),
                get(Setting.RELEASE_LEVEL),
                sync(),
                get(Setting.LOG_SEGMENT_BYTES),
                get(Setting.LIMIT_TRANSACTION),
                get(Setting.SNAPSHOT_EVERY),
                get(Setting.COMPARE_EVERY),
                get(Setting.SNAPSHOT_LOG_BYTES),
                !isSet(Setting.SNAPSHOT_LOG_BYTES),
                retention(),
                get(Setting.LIMIT_EARLIER_VIEWS),
                earlierView(),
                get(Setting.LIMIT_QUEUE_BYTES),
                memoryGuard(eviction),
                bans(),
                get(Setting.SHUTDOWN_TIMEOUT),
                failover(),
                get(Setting.STRONG_TIMEOUT),
                get(Setting.STRONG_KEYS),
                GroupOptions.of(get(Setting.STRONG_VOTERS)),
                copies(),
                new DiskWatch(),
                fresh -> replica(fresh, eviction),
                this::logOptions);
    }

    /// Another `start.catch-up` than the default also limits the time until the node is ready.
    FailoverSettings failover() {
        var catchUp = get(Setting.START_CATCH_UP);
        return new FailoverSettings(
                catchUp,
                get(Setting.CONNECT_BARRIER),
                get(Setting.CONNECT_HAND_BACK),
                catchUp.equals(Setting.START_CATCH_UP.byDefault()));
    }

    private CopyRule copies() {
        var sites = get(Setting.WRITE_SITES);
        if (sites > 1 && get(Setting.NODE_SITE).isEmpty()) {
            throw wrong(
                    "write.sites is %s, but node.site is not set: name the site of each node",
                    shown(Setting.WRITE_SITES));
        }
        return new CopyRule(
                get(Setting.NODE_SITE),
                get(Setting.WRITE_COPIES),
                sites,
                get(Setting.WRITE_TIMEOUT));
    }

    Bans bans() {
        return new Bans(get(Setting.PEER_BANNED), get(Setting.PEER_ADMITTED));
    }

    /// @param learnt the addresses this node had learnt when it last ran
    LinkOptions link(List<PeerAddress> learnt) {
        var name = get(Setting.NODE_NAME);
        var self = new PeerAddress(name, get(Setting.PEER_HOST), get(Setting.PEER_PORT));
        var usual = LinkOptions.of(self, role(), peers());
        var largest = Math.max(get(Setting.LIMIT_TRANSACTION), get(Setting.LIMIT_MESSAGE));
        if (isEdge()) { // a longer message of a hub would break the link again and again
            largest = Math.max(largest, Setting.LIMIT_TRANSACTION.byDefault());
        }
        var message =
                Math.toIntExact(
                        Math.max(usual.maxMessage(), largest + LinkOptions.MESSAGE_OVERHEAD));
        var queue = Math.max(usual.queueBytes(), 2 * get(Setting.LIMIT_WINDOW));
        var options =
                usual.advertising(advertised(self))
                        .joining(get(Setting.JOIN))
                        .knowing(learnt)
                        .limited(get(Setting.LIMIT_PEERS), message, Math.max(queue, 2L * message));
        return get(Setting.PEER_TLS_CERTIFICATE).isPresent() ? options.secured(tls()) : options;
    }

    private TlsFiles tls() {
        return new TlsFiles(
                get(Setting.PEER_TLS_CERTIFICATE).orElseThrow(),
                get(Setting.PEER_TLS_KEY).orElseThrow(),
                get(Setting.PEER_TLS_CA).orElseThrow());
    }

    private Place advertised(PeerAddress listening) {
        return get(Setting.PEER_ADVERTISE).orElseGet(() -> self().orElse(listening).place());
    }
}
