package io.minidote.programs;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/// Programs that tests need beside the JDK. `.ci/run` installs all but Maven and Node.js.
///
/// A test is skipped if its program is missing or has another version. The build ends with the list
/// of these programs.
public enum Program {
    /// Other versions have other commands, error texts and payloads.
    REDIS_SERVER("Redis 7.0", "redis-server", "redis-server --version | grep -F ' v=7.0.'"),
    REDIS_6("Redis 6.2", Conda.server("redis6", "redis", "6.2")),
    REDIS_8("Redis 8.8", Conda.server("redis", "redis", "8.8")),
    VALKEY("Valkey 9.1", Conda.server("valkey", "valkey", "9.1")),
    REDIS_VL(
            "RedisVL 0.16",
            new Conda(
                    "redisvl",
                    "redisvl=0.16",
                    "python",
                    "-c 'import importlib.metadata as m; print(m.version(\"redisvl\"))' | grep '^0.16'")),
    REDIS_CLI("redis-cli 7 or newer", "redis-tools", atLeastSeven("redis-cli")),
    REDIS_BENCHMARK("redis-benchmark 7 or newer", "redis-tools", atLeastSeven("redis-benchmark")),
    CHROMIUM("Chromium", "chromium", "chromium --version"),
    CURL("curl", "curl", "curl --version"),
    OPENSSL("OpenSSL 3", "openssl", "openssl version | grep '^OpenSSL 3'"),
    DPKG("dpkg", "dpkg", "dpkg-deb --version"),
    HAPROXY("HAProxy", "haproxy", "/usr/sbin/haproxy -v"),
    PROMTOOL("promtool of Prometheus", "prometheus", "promtool --version"),
    REDIS_PY("redis-py 4", "python3-redis", python("redis", 4)),
    GO(
            "Go with Redigo",
            "golang-go golang-github-gomodule-redigo-dev",
            "go version && test -d /usr/share/gocode/src/github.com/gomodule/redigo"),
    STRACE("strace", "strace", "strace -V"),
    MAVEN("mvn on the PATH", new Download("maven.apache.org"), "command -v mvn"),
    NPM(
            "npm with Node.js 26 or newer",
            new Download("nodejs.org"),
            "command -v npm && node --version | grep -E '^v(2[6-9]|[3-9][0-9])'"),
    CELERY("Celery 5", "celery python3-redis", python("celery", 5)),
    RQ("RQ 1", "python3-rq", python("rq", 1)),
    LIMITS("limits 2 for Python", "python3-limits python3-redis", python("limits", 2)),
    SIDEKIQ(
            "Sidekiq 6",
            "ruby-sidekiq",
            "command -v sidekiq && ruby -e 'gem \"sidekiq\", \"~> 6.0\"'"),
    PHP(
            "PHP with phpredis",
            "php-cli php-redis redis-tools",
            "php --ri redis && command -v redis-cli");

    /// The property with the file that collects the list. `pom.xml` sets it.
    private static final String LIST = "minidote.missing-programs";

    private static final Map<Program, Boolean> INSTALLED = new ConcurrentHashMap<>();

    /// A program from conda-forge, which is installed in `target/servers` of the top folder.
    ///
    /// @param check arguments and a filter that succeed for the right version
    private record Conda(String folder, String requirement, String program, String check) {
        static Conda server(String folder, String name, String version) {
            return new Conda(
                    folder,
                    name + "-server=" + version,
                    name + "-server",
                    "--version | grep -F ' v=%s.'".formatted(version));
        }

        String executable() {
            return Path.of(System.getProperty(LIST, "../target/missing-programs.txt"))
                    .toAbsolutePath()
                    .resolveSibling("servers/%s/bin/%s".formatted(folder, program))
                    .toString();
        }
    }

    /// A program of which Debian 12 has only an older version.
    private record Download(String site) {}

    private final String title;
    private final String remedy;
    private final String probe;
    private final String server;

    /// @param packages of Debian 12
    /// @param probe a shell command that succeeds if the right version is installed
    Program(String title, String packages, String probe) {
        this.title = title;
        this.probe = probe;
        remedy = "apt install " + packages;
        server = packages;
    }

    Program(String title, Download download, String probe) {
        this.title = title;
        this.probe = probe;
        remedy = "install it from " + download.site();
        server = title;
    }

    Program(String title, Conda conda) {
        this.title = title;
        server = conda.executable();
        probe = "'%s' %s".formatted(server, conda.check());
        remedy =
                "micromamba create -y -p \"$PWD/target/servers/%s\" -c conda-forge %s"
                        .formatted(conda.folder(), conda.requirement());
    }

    /// The executable of a Redis or Valkey, or the Python that has RedisVL. Skips the running test
    /// if it is missing.
    public String server() {
        require();
        return server;
    }

    private static String atLeastSeven(String program) {
        return program + " --version | grep -E ' ([7-9]|[1-9][0-9])[.]'";
    }

    private static String python(String library, int major) {
        return ("/usr/bin/python3 -c 'from importlib.metadata import version;"
                        + " version(\"redis\"); assert version(\"%s\").startswith(\"%d.\")'")
                .formatted(library, major);
    }

    /// Skips the running test unless this program is installed. Quick tests need only the JDK.
    public void require() {
        if ("!slow".equals(System.getProperty("minidote.tags"))) {
            throw new AssertionError(
                    "a test that needs %s must have @Tag(\"slow\")".formatted(title));
        }
        if (!INSTALLED.computeIfAbsent(this, _ -> succeeds(probe))) {
            skip(title, remedy);
        }
    }

    /// Skips the running test, and adds a line to the list.
    ///
    /// @param remedy the command that provides the missing program
    public static void skip(String missing, String remedy) {
        var line = missing + ": " + remedy;
        var list = System.getProperty(LIST);
        if (list != null) {
            try {
                Files.createDirectories(Path.of(list).getParent());
                Files.writeString(Path.of(list), line + "\n", CREATE, APPEND);
            } catch (IOException unwritable) {
                throw new UncheckedIOException(unwritable);
            }
        }
        Assumptions.abort("this test needs " + line);
    }

    private static boolean succeeds(String command) {
        try {
            var process =
                    new ProcessBuilder("sh", "-c", command)
                            .redirectErrorStream(true)
                            .redirectOutput(Redirect.DISCARD)
                            .start();
            return process.onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue() == 0;
        } catch (IOException noShell) {
            return false;
        }
    }
}
