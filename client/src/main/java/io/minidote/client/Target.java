package io.minidote.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The running node to which a command connects.
public final class Target {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final String OWN_AUTHORITY =
            ". Without them this command presents the node's own certificate, so the file"
                    + " redis.tls.ca needs that authority too";

    /// Requests of `MINIDOTE.ADMIN` whose duration depends on their own timeout or on the size of
    /// the data.
    private static final Set<String> LASTING =
            Set.of("digest", "heal", "leave", "rebuild", "strong", "verify");

    /// Requests of `MINIDOTE.ADMIN` that change nothing.
    private static final Set<String> REPORTS =
            Set.of(
                    "digest",
                    "grant list",
                    "grant show",
                    "lost",
                    "members",
                    "status",
                    "strong list",
                    "verify");

    private static final String LOOPBACK = "127.0.0.1";

    /// The default addresses of `serve` and of the first node of `cluster`.
    private static final List<Address> USUAL =
            List.of(new Address(LOOPBACK, 6379), new Address(LOOPBACK, 6381));

    /// @param user from the address, if it has one; the use of TLS likewise
    /// @param configured the node at this address, if its settings are known
    public record Address(
            String host,
            int port,
            Optional<String> user,
            boolean tls,
            Optional<ConfiguredNode> configured) {

        private static final String PLAIN = "redis://";
        private static final String SECURED = "rediss://";

        Address(String host, int port) {
            this(host, port, Optional.empty(), false, Optional.empty());
        }

        /// Parses `host:port`, `port` on this machine, and `rediss://user@host:port`.
        static Address parse(String text) {
            var tls = text.startsWith(SECURED);
            if (!tls && !text.startsWith(PLAIN)) {
                return place(text);
            }
            var rest = text.substring(text.indexOf("//") + 2).replaceFirst("/[0-9]*$", "");
            var at = rest.lastIndexOf('@');
            var user = rest.substring(0, Math.max(0, at));
            if (user.contains(":")) {
                throw new CommandFailed(
                        ExitCode.USAGE,
                        "--at has a password, which others on this machine can read there: put it into"
                                + " a file for --password-file, or into the environment as "
                                + NodeAccess.PASSWORD);
            }
            var place = place(rest.substring(at + 1));
            return new Address(
                    place.host(),
                    place.port(),
                    Optional.of(user).filter(each -> !each.isEmpty()),
                    tls,
                    Optional.empty());
        }

        static Address of(ConfiguredNode node) {
            return new Address(
                    node.host(), node.port(), Optional.empty(), false, Optional.of(node));
        }

        private static Address place(String text) {
            var colon = text.lastIndexOf(':');
            var host = text.substring(0, Math.max(0, colon));
            var port = text.substring(colon + 1);
            if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65_535) {
                throw new CommandFailed(
                        ExitCode.USAGE,
                        "'%s' is no address of a node; expected HOST:PORT or PORT".formatted(text));
            }
            if (host.startsWith("[") && host.endsWith("]")) {
                host = host.substring(1, host.length() - 1);
            }
            return new Address(host.isEmpty() ? LOOPBACK : host, Integer.parseInt(port));
        }

        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    @Option(
            names = "--at",
            paramLabel = "[HOST:]PORT",
            description =
                    "Where the node answers Redis clients (default: the node that the environment and"
                            + " ./minidote.toml or /etc/minidote/minidote.toml configure; without such settings"
                            + " 127.0.0.1:6379 and 6381, where serve and cluster are).")
    private String at = "";

    @Option(
            names = ConfiguredNode.OPTION,
            paramLabel = "FILE",
            description =
                    "The settings of the node, with its address and login, if they lie elsewhere.")
    private @Nullable Path settings;

    @ArgGroup(exclusive = false, heading = "%nTo log in:%n")
    private NodeAccess access = new NodeAccess();

    /// The password from the terminal, for further connections.
    private Optional<String> typed = Optional.empty();

    /// The address of the latest login.
    private volatile @Nullable Address reached;

    /// The address of a shard, in place of [#at].
    private @Nullable Address shard;

    /// The node whose login counts at [#at], too.
    private @Nullable Address fellow;

    /// The password for a server that demands one, if the options have none.
    private Supplier<Optional<String>> fallback = Optional::empty;

    /// The option that has given [#at].
    private String option = "--at";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    /// The request that replaces the usual login, or empty.
    private List<String> login = List.of();

    private final Duration patience;

    public Target() {
        this(PATIENCE);
    }

    /// @param patience the maximum wait for a reply, except for requests that take long by nature
    public Target(Duration patience) {
        this.patience = patience;
    }

    /// Another server, with the password in a file.
    public Target at(String address, Path password) {
        var other = at(address);
        other.option = "--switch";
        other.access = access.withPassword(password, address.startsWith(Address.SECURED));
        return other;
    }

    /// Another member of the cluster that was reached, with the same user, password and TLS.
    public Target atMember(String address) {
        var other = at(address);
        other.option = "--also";
        other.fellow = Objects.requireNonNull(reached);
        other.typed = typed;
        return other;
    }

    /// A Redis that follows the node that was reached, with the node's password if it wants one.
    public Target atFollower(String address) {
        var other = at(address);
        other.access = address.startsWith(Address.PLAIN) ? access.withoutTls() : access;
        var configured = Objects.requireNonNull(reached).configured();
        other.option = "--switch";
        other.fallback = () -> configured.flatMap(ConfiguredNode::password);
        return other;
    }

    /// Another server, with the same options for the login. The node that this target has reached,
    /// with another login.
    public Target as(String user, String password) {
        var other = at("");
        other.reached = Objects.requireNonNull(reached);
        other.shard = shard;
        other.login = List.of("AUTH", user, password);
        return other;
    }

    private Target at(String address) {
        var other = new Target(patience);
        other.at = address;
        other.access = access;
        other.settings = settings;
        other.command = command;
        return other;
    }

    /// Another shard of the node that was reached, with the same user, password and TLS.
    public Target atShard(String host, int port) {
        var own = Objects.requireNonNull(reached);
        var other = at("");
        other.shard = new Address(host, port, own.user(), own.tls(), own.configured());
        other.typed = typed;
        return other;
    }

    /// Sends a request of `MINIDOTE.ADMIN`, and returns the reply.
    ///
    /// @throws CommandFailed if there is no reply, or if it is an error
    public String administer(List<String> words) {
        var request = new ArrayList<String>();
        request.add("MINIDOTE.ADMIN");
        request.addAll(words);
        var lasts = LASTING.contains(words.getFirst().toLowerCase(Locale.ROOT));
        return ask(request, lasts ? RespConnection.FOR_EVER : patience, isReport(words));
    }

    public static boolean isReport(List<String> words) {
        var request = String.join(" ", words).toLowerCase(Locale.ROOT) + " ";
        return REPORTS.stream().anyMatch(report -> request.startsWith(report + " "));
    }

    public InfoFields info(String section) {
        return InfoFields.of(ask(List.of("INFO", section), patience, false));
    }

    /// Sends a request to the first reachable node, and to no other, even if the reply is an error.
    private String ask(List<String> request, Duration patience, boolean isReport) {
        return first(
                isReport,
                (address, connection) -> {
                    try (connection) {
                        return ask(address, connection.waiting(patience), request);
                    }
                });
    }

    /// Connects to the first reachable node, for several requests.
    public RespConnection connect() {
        return first(false, (_, connection) -> connection);
    }

    @FunctionalInterface
    private interface Use<T> {
        T apply(Address address, RespConnection connection) throws IOException;
    }

    private <T> T first(boolean isReport, Use<T> use) {
        var failures = new ArrayList<String>();
        var hint =
                shard == null
                        ? option + " has another address"
                        : "the command needs every shard at its address in shard.map";
        for (var address : addresses(environment(), isReport)) {
            try {
                var connection = open(address);
                try {
                    logIn(address, connection);
                } catch (IOException | RuntimeException failed) {
                    connection.close();
                    throw failed;
                }
                reached = address;
                return use.apply(address, connection);
            } catch (IOException failed) {
                var failure = new ConnectionFailure(failed);
                var presentsNode =
                        address.configured()
                                        .filter(ConfiguredNode::wantsClientCertificate)
                                        .isPresent()
                                && access.tls(false).isEmpty();
                var remedy =
                        "--tls-certificate and --tls-key" + (presentsNode ? OWN_AUTHORITY : "");
                var ofTls = failure.ofTls("--tls-ca", remedy);
                if (ofTls.isPresent()) {
                    throw new CommandFailed(
                            ExitCode.UNREACHABLE,
                            "no TLS with %s: %s".formatted(address, ofTls.get()),
                            failed);
                }
                failures.add("%s (%s)".formatted(address, failure.text()));
                if (failure.isBroken() && (presentsNode || access.tls(address.tls()).isPresent())) {
                    // The refusal of a client may reset the connection before its alert is read.
                    hint = "the node may want a client certificate: see " + remedy;
                } else if (shard == null && failure.isClosed()) {
                    hint =
                            option
                                    + " takes the port for Redis clients, not one for peers; a load balancer needs a node that is ready";
                }
            }
        }
        throw new CommandFailed(
                ExitCode.UNREACHABLE,
                "no answer from %s; %s".formatted(String.join(", nor from ", failures), hint));
    }

    /// The addresses to try, in their order. Only a report may come from another node than the
    /// configured one, and all requests of a command go to one node.
    public List<Address> addresses(Map<String, String> environment, boolean isReport) {
        if (shard != null) {
            return List.of(shard);
        }
        if (reached != null) {
            return List.of(reached);
        }
        var configured =
                settings == null
                        ? ConfiguredNode.find(environment).map(Address::of)
                        : Optional.of(Address.of(ConfiguredNode.named(settings, environment)));
        if (!at.isEmpty()) {
            var named = Address.parse(at);
            var own =
                    named.user().isEmpty()
                            ? configured
                                    .flatMap(Address::configured)
                                    .filter(node -> node.listensAt(named.host(), named.port()))
                            : Optional.<ConfiguredNode>empty();
            var other = fellow == null ? named : fellow;
            return List.of(
                    new Address(
                            named.host(),
                            named.port(),
                            named.user().or(other::user),
                            named.tls() || other.tls(),
                            other.configured().or(() -> own)));
        }
        if (settings != null) {
            return configured.stream().toList();
        }
        if (!isReport && ConfiguredNode.hasSettings(environment)) {
            return List.of(Address.of(ConfiguredNode.demand(environment)));
        }
        var addresses = new ArrayList<Address>();
        configured.ifPresent(addresses::add);
        var known = addresses.stream().map(Address::toString).toList();
        USUAL.stream().filter(each -> !known.contains(each.toString())).forEach(addresses::add);
        return addresses;
    }

    private RespConnection open(Address address) throws IOException {
        var hasSettings = address.configured().filter(ConfiguredNode::hasTls).isPresent();
        var options =
                address.configured()
                        .filter(_ -> shard == null && fellow == null)
                        .flatMap(ConfiguredNode::certificate)
                        .map(access::trusting)
                        .orElse(access);
        var tls = options.tls(address.tls() && !hasSettings);
        if (tls.isEmpty() && address.configured().isPresent()) {
            if (shard != null || fellow != null) {
                return new ShardLogin(address.configured().get().configuration())
                        .connect(address.host(), address.port());
            }
            var own = address.configured().get().tls();
            return RespConnection.open(address.host(), address.port(), PATIENCE, own, false);
        }
        return RespConnection.open(
                address.host(), address.port(), PATIENCE, tls, options.checksNames());
    }

    private Map<String, String> environment() {
        return command != null && command.root().userObject() instanceof Environment root
                ? root.settings()
                : Map.of();
    }

    /// Logs in if a password or a user is given, or if the node demands it.
    private void logIn(Address address, RespConnection connection) throws IOException {
        if (!login.isEmpty()) {
            demandSuccess(address, connection.call(login));
            return;
        }
        var user = access.user().or(address::user);
        var password = access.password(environment());
        if (password.isEmpty() && user.isEmpty()) {
            password = address.configured().flatMap(ConfiguredNode::password);
        }
        if (password.isEmpty() && (user.isPresent() || needsPassword(address, connection))) {
            typed =
                    typed.or(fallback)
                            .or(() -> NodeAccess.ask(user.orElse("default"), address.toString()));
            password = typed;
            if (password.isEmpty()) {
                throw new CommandFailed(
                        ExitCode.FAILED,
                        "%s wants a password: --password-file FILE has it, or %s in the environment"
                                .formatted(address, NodeAccess.PASSWORD));
            }
        }
        if (password.isPresent()) {
            var reply = greet(address, connection, "AUTH", user.orElse("default"), password.get());
            demandSuccess(address, reply);
        }
    }

    /// Sends the first request. A port with TLS refuses it in plain text, and closes the
    /// connection.
    private static Reply greet(Address address, RespConnection connection, String... words)
            throws IOException {
        var reply = connection.call(words);
        if (reply.failsWith("ERR this port speaks TLS")) {
            throw new CommandFailed(
                    ExitCode.UNREACHABLE,
                    "%s speaks TLS: add --tls-ca FILE with its authority, or use rediss://%s for a public one"
                            .formatted(address, address));
        }
        return reply;
    }

    private static void demandSuccess(Address address, Reply reply) {
        if (reply instanceof Reply.Failure(var error)) {
            throw new CommandFailed(ExitCode.FAILED, "%s answered: %s".formatted(address, error));
        }
    }

    private static boolean needsPassword(Address address, RespConnection connection)
            throws IOException {
        return greet(address, connection, "PING").failsWith("NOAUTH");
    }

    private static String ask(Address address, RespConnection connection, List<String> request) {
        try {
            var reply = connection.call(request);
            demandSuccess(address, reply);
            return reply.text();
        } catch (IOException broken) {
            throw new CommandFailed(
                    ExitCode.UNREACHABLE,
                    "no answer from %s (%s), which has been asked"
                            .formatted(address, broken.getMessage()),
                    broken);
        }
    }
}
