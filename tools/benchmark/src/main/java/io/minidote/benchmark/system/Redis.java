package io.minidote.benchmark.system;

import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.Folders;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.local.Shell;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Redis, Valkey or KeyDB with its append-only file. Several servers are a primary and its
/// replicas; those of KeyDB are active replicas, which all take writes.
///
/// It writes no snapshots.
///
/// @param rewrites whether it rewrites its file when that has grown, as it does by default
public record Redis(String name, String program, Fsync fsync, boolean rewrites)
        implements Contender {

    static final String PROGRAM = "redis-server";

    /// When what is appended is synced, in Redis's own words.
    enum Fsync {
        ALWAYS("always", "what is acknowledged is synced and survives a power loss of the server"),
        EVERYSEC("everysec", "a power loss takes up to a second of what was acknowledged");

        private final String word;
        private final String meaning;

        Fsync(String word, String meaning) {
            this.word = word;
            this.meaning = meaning;
        }
    }

    public static final Redis ALWAYS = new Redis("Redis always", PROGRAM, Fsync.ALWAYS, false);
    public static final Redis EVERYSEC =
            new Redis("Redis everysec", PROGRAM, Fsync.EVERYSEC, false);

    /// Servers that sync every write, named by their versions.
    ///
    /// @param programs if empty, Valkey and Redis as far as they are on the PATH
    public static List<Contender> find(List<String> programs)
            throws IOException, InterruptedException {
        var found = new LinkedHashMap<String, Contender>();
        var usual = Stream.of("valkey-server", PROGRAM).filter(Shell::has).toList();
        for (var program : programs.isEmpty() ? usual : programs) {
            var name =
                    Shell.run(program, "--version")
                            .strip()
                            .replaceFirst("(?s) server v=(\\S+).*", " $1");
            found.putIfAbsent(name, new Redis(name, program, Fsync.ALWAYS, true));
        }
        return List.copyOf(found.values());
    }

    @Override
    public String guarantee() {
        return fsync.meaning
                + (isKeyDb()
                        ? "; all servers take writes, and repeat the commands of the others;"
                                + " concurrent writes of a key may leave them different"
                        : "; only a primary takes writes; replicas show an earlier state of the"
                                + " primary, and a failover may lose what was acknowledged");
    }

    public boolean isKeyDb() {
        return name.startsWith("KeyDB") || Path.of(program).endsWith("keydb-server");
    }

    /// How many of these servers take writes.
    int writers(int servers) {
        return isKeyDb() ? servers : 1;
    }

    /// The command line of a server, which follows all writers but itself.
    ///
    /// @param writers the ports at which the first servers are reached
    List<String> command(int index, int port, Path data, List<Integer> writers) {
        var command = new ArrayList<>(List.of(program));
        BiConsumer<String, Object> flag =
                (option, value) -> command.addAll(List.of("--" + option, value.toString()));
        flag.accept("port", port);
        flag.accept("bind", NodePlace.HOST);
        flag.accept("dir", data);
        flag.accept("daemonize", "no");
        flag.accept("save", "");
        flag.accept("appendonly", "yes");
        flag.accept("appendfsync", fsync.word);
        flag.accept("repl-diskless-sync-delay", 0);
        flag.accept("auto-aof-rewrite-percentage", rewrites ? 100 : 0);
        if (isKeyDb()) {
            flag.accept("enable-motd", "no"); // it would fetch a message from the internet
            flag.accept("server-threads", 1);
        }
        if (writers.size() > 1) { // KeyDB needs these before a second --replicaof
            flag.accept("active-replica", "yes");
            flag.accept("multi-master", "yes");
            flag.accept("multi-master-no-forward", "yes");
        }
        for (var i = 0; i < writers.size(); i++) {
            if (i != index) {
                command.addAll(List.of("--replicaof", NodePlace.HOST, writers.get(i).toString()));
            }
        }
        return command;
    }

    @Override
    public Optional<String> missing() {
        return Shell.has(program) || Files.isExecutable(Path.of(program))
                ? Optional.empty()
                : Optional.of(
                        "there is no %s on the PATH (Debian and Ubuntu: apt install %1$s)"
                                .formatted(program));
    }

    @Override
    public Started start(Path folder, int servers, Route route) throws IOException {
        var started = new Servers(this, folder, FreePorts.find(servers));
        try {
            for (var port : started.ports.subList(0, writers(servers))) {
                started.writers.add(route.to(port));
            }
            for (var i = 0; i < servers; i++) {
                started.add(i);
            }
        } catch (IOException | RuntimeException failed) {
            started.close();
            throw failed;
        }
        return started;
    }

    private static final class Servers implements Started {

        private static final Duration LOOK_AGAIN = Duration.ofMillis(10);
        private static final Duration STOPPING = Duration.ofSeconds(30);

        private record Launch(ProcessBuilder command, Path data) {}

        private final Redis redis;
        private final Path folder;
        private final String name;
        private final List<Launch> launches = new ArrayList<>();
        private final List<Integer> ports;

        /// The ports at which the servers reach those that take writes.
        private final List<Integer> writers = new ArrayList<>();

        private final List<Process> processes = new ArrayList<>();
        private final List<Path> logs = new ArrayList<>();
        private final Thread last = new Thread(this::stop, "stop-redis");

        Servers(Redis redis, Path folder, List<Integer> ports) {
            this.redis = redis;
            this.folder = folder;
            name = redis.name;
            this.ports = new ArrayList<>(ports);
            Runtime.getRuntime().addShutdownHook(last);
        }

        /// Starts the server with this number.
        void add(int index) throws IOException {
            var data = Files.createDirectories(folder.resolve("r" + (index + 1)));
            var log = folder.resolve("r%d.log".formatted(index + 1));
            var command = redis.command(index, ports.get(index), data, writers);
            logs.add(log);
            var builder =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(Redirect.appendTo(log.toFile()));
            launches.add(new Launch(builder, data));
            processes.add(builder.start());
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public List<Integer> ports() {
            return ports;
        }

        @Override
        public int writers() {
            return writers.size();
        }

        @Override
        public List<Long> pids() {
            return processes.stream().map(Process::pid).toList();
        }

        @Override
        public void awaitServing() throws IOException, InterruptedException {
            for (var i = 0; i < ports.size(); i++) {
                // A replica is there once it follows: until then it would answer, with nothing.
                var sign = i == 0 ? "role:master" : "master_link_status:up";
                await(i, writers() > 1 ? "master_global_link_status:up" : sign);
            }
        }

        private void await(int index, String sign) throws IOException, InterruptedException {
            var until = Instant.now().plus(PATIENCE);
            while (!says(index, sign)) {
                if (!processes.get(index).isAlive() || Instant.now().isAfter(until)) {
                    throw new IOException(
                            "%s at port %d does not serve; its log is %s"
                                    .formatted(name, ports.get(index), logs.get(index)));
                }
                Thread.sleep(LOOK_AGAIN);
            }
        }

        private boolean says(int index, String sign) {
            try (var connection = RespConnection.open(NodePlace.HOST, ports.get(index), PATIENCE)) {
                return connection.call("PING") instanceof Reply.Text
                        && connection.call("INFO", "replication") instanceof Reply.Text(var info)
                        && info.contains(sign);
            } catch (IOException _) {
                return false;
            }
        }

        /// Everything that it has allocated.
        @Override
        public double liveMebibytes() throws IOException {
            try (var connection = connect(0)) {
                return InfoFields.ask(connection, "memory").mebibytes("used_memory");
            }
        }

        @Override
        public void snapshot() throws IOException, InterruptedException {
            prepareNextStart();
        }

        @Override
        public void backUp(Path file) throws IOException, InterruptedException {
            var beside = redis.program.replaceFirst("-server$", "-cli");
            var exists =
                    beside.endsWith("-cli")
                            && (Shell.has(beside) || Files.isExecutable(Path.of(beside)));
            BackupTool.run(
                    List.of(exists ? beside : "redis-cli"),
                    "-h",
                    NodePlace.HOST,
                    "-p",
                    Integer.toString(port()),
                    "--rdb",
                    file.toString());
        }

        @Override
        public void addServer() throws IOException {
            ports.addAll(FreePorts.find(1));
            add(ports.size() - 1);
        }

        /// Writes its file anew.
        @Override
        public void prepareNextStart() throws IOException, InterruptedException {
            try (var connection = connect(0)) {
                connection.call("BGREWRITEAOF");
            }
            awaitQuiet();
        }

        @Override
        public void awaitQuiet() throws IOException, InterruptedException {
            try (var connection = connect(0)) {
                while (!InfoFields.ask(connection, "persistence").is("aof_rewrite_in_progress", "0")
                        || !InfoFields.ask(connection, "persistence")
                                .is("aof_rewrite_scheduled", "0")) {
                    Thread.sleep(LOOK_AGAIN);
                }
            }
        }

        @Override
        public void crashLast(boolean losesDisk) throws IOException, InterruptedException {
            processes.getLast().destroyForcibly().waitFor();
            var launch = launches.getLast();
            if (losesDisk) {
                Folders.delete(launch.data());
                Files.createDirectories(launch.data());
            }
            processes.set(processes.size() - 1, launch.command().start());
        }

        @Override
        public void kill() throws InterruptedException {
            processes.forEach(Process::destroyForcibly);
            for (var process : processes) {
                process.waitFor();
            }
            close();
        }

        @Override
        public void close() {
            stop();
            try {
                Runtime.getRuntime().removeShutdownHook(last);
            } catch (IllegalStateException _) {
                // This process is ending, and the hook is doing the same as we did.
            }
        }

        private void stop() {
            processes.forEach(Process::destroy);
            for (var process : processes) {
                try {
                    if (!process.waitFor(STOPPING.toMillis(), TimeUnit.MILLISECONDS)) {
                        process.destroyForcibly();
                    }
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
