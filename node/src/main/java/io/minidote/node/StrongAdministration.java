package io.minidote.node;

import io.minidote.base.Bytes;
import io.minidote.node.Administration.Answer;
import io.minidote.replica.CallId;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.replica.StrongStatus;
import io.minidote.state.StrongRule;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out `strong add`, `remove`, `list` and `restart`, and the setting `strong.keys`. Its
/// methods block.
final class StrongAdministration {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final String USAGE =
            "add PATTERN [--database N] [--timeout DURATION], remove PATTERN [--database N],"
                    + " list [--json] or restart [--force]";
    private static final String DATABASE = "--database";
    private static final String TIMEOUT = "--timeout";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(50);

    /// Ends a request with a message for the operator.
    private static final class Refusal extends Exception {
        Refusal(String why) {
            super(why);
        }
    }

    private final Node node;

    StrongAdministration(Node node) {
        this.node = node;
    }

    Answer run(List<String> words) {
        try {
            return new Answer.Told(
                    switch (words.isEmpty() ? "" : words.getFirst().toLowerCase(Locale.ROOT)) {
                        case "add" -> add(words, options(words, DATABASE, TIMEOUT));
                        case "remove" -> remove(rule(words, options(words, DATABASE)));
                        case "list" -> list(hasFlag(words, "--json"));
                        case "restart" -> restart(hasFlag(words, "--force"));
                        default -> throw usage(words);
                    });
        } catch (Refusal refusal) {
            return new Answer.Refused(String.valueOf(refusal.getMessage()));
        }
    }

    /// Adds the rules of `strong.keys` as soon as the cluster accepts them.
    void addConfigured() {
        var logged = new HashSet<String>();
        for (var rule : node.configuration().get(Setting.STRONG_KEYS)) {
            while (!node.loop().ended().isDone() && !node.view().strong().has(rule)) {
                if (ask(id -> new Input.ChangeRule(id, rule, true))
                                instanceof Response.Refused(var why)
                        && logged.add(why)) {
                    LOG.info("strong.keys waits: {}", why);
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private String add(List<String> words, Map<String, String> options) throws Refusal {
        var rule = rule(words, options);
        var timeout = options.containsKey(TIMEOUT) ? duration(options.get(TIMEOUT)) : PATIENCE;
        var deadline = deadline(timeout);
        // A new cluster needs a moment to agree on its format level.
        await(
                deadline,
                status -> status.upgrade().isComplete() || !status.upgrade().earlier().isEmpty());
        change(id -> new Input.ChangeRule(id, rule, true));
        var status =
                await(
                        deadline,
                        it -> find(it, rule).map(StrongStatus.Rule::isInForce).orElse(true));
        var added =
                find(status, rule)
                        .orElseThrow(() -> new Refusal(rule + " has been removed meanwhile"));
        if (!added.isInForce()) {
            throw new Refusal(
                    "%s is added, but not in force yet: it %s; see minidote strong list"
                            .formatted(rule, StrongReport.state(added)));
        }
        return rule + " is strong; " + new StrongReport(status.strong()).group();
    }

    private String remove(StrongRule rule) throws Refusal {
        if (find(status(), rule).isEmpty()) {
            throw new Refusal(rule + " is no pattern of strong keys; see minidote strong list");
        }
        change(id -> new Input.ChangeRule(id, rule, false));
        var isConfigured = node.configuration().get(Setting.STRONG_KEYS).contains(rule);
        return rule
                + " is removed"
                + (isConfigured ? "; strong.keys adds it again at the next start" : "");
    }

    private String list(boolean json) throws Refusal {
        var report = new StrongReport(status().strong());
        return json ? Json.write(report.values()) : report.list();
    }

    private String restart(boolean force) throws Refusal {
        var before = status().strong();
        if (before.rules().isEmpty()) {
            throw new Refusal("no key is strong, so there is no group to restart");
        }
        if (!force) {
            throw new Refusal(
                    new StrongReport(before).group()
                            + ". A restart can lose the newest strong writes. If the majority is lost for good,"
                            + " stop the unreachable voters, and repeat this with --force at one node only");
        }
        change(Input.RestartGroup::new);
        var group = node.view().strong().group();
        var status =
                await(
                        deadline(PATIENCE),
                        it ->
                                it.strong().hasQuorum()
                                        && it.strong()
                                                .group()
                                                .map(GroupStatus::group)
                                                .equals(group));
        return "the group is restarted; " + new StrongReport(status.strong()).group();
    }

    private static Optional<StrongStatus.Rule> find(Status status, StrongRule rule) {
        return status.strong().rules().stream().filter(it -> it.rule().equals(rule)).findFirst();
    }

    /// A database that is no number is a bucket of HTTP or Java.
    private StrongRule rule(List<String> words, Map<String, String> options) throws Refusal {
        var database = options.getOrDefault(DATABASE, "0");
        int databases = node.configuration().get(Setting.DATABASES);
        if (database.matches("-?[0-9]*")
                && !(database.matches("0|[1-9][0-9]{0,8}")
                        && Integer.parseInt(database) < databases)) {
            throw new Refusal(
                    "a database is a number from 0 to %d or the name of a bucket, not '%s'"
                            .formatted(databases - 1, database));
        }
        return new StrongRule(Bytes.of(database), Bytes.of(words.get(1)));
    }

    /// The options behind the verb and the pattern.
    private static Map<String, String> options(List<String> words, String... allowed)
            throws Refusal {
        var options = new HashMap<String, String>();
        for (var i = 2; i + 1 < words.size(); i += 2) {
            options.put(words.get(i), words.get(i + 1));
        }
        if (words.size() != 2 + 2 * options.size()
                || !List.of(allowed).containsAll(options.keySet())) {
            throw usage(words);
        }
        return options;
    }

    private static boolean hasFlag(List<String> words, String flag) throws Refusal {
        if (words.size() > 1 && !words.subList(1, words.size()).equals(List.of(flag))) {
            throw usage(words);
        }
        return words.size() > 1;
    }

    private static Duration duration(String text) throws Refusal {
        try {
            return Durations.parse(text);
        } catch (IllegalArgumentException _) {
            throw new Refusal("--timeout takes a duration, such as 30s, not '%s'".formatted(text));
        }
    }

    private static Refusal usage(List<String> words) {
        return new Refusal("strong takes %s, not '%s'".formatted(USAGE, String.join(" ", words)));
    }

    /// A deadline is an age of the node.
    private Duration deadline(Duration timeout) {
        return node.age().plus(timeout);
    }

    /// The first status that meets the condition, or the one at the deadline.
    private Status await(Duration deadline, Predicate<Status> condition) throws Refusal {
        var status = status();
        while (!condition.test(status) && node.age().compareTo(deadline) < 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
            status = status();
        }
        return status;
    }

    private Status status() throws Refusal {
        return expect(Response.Inspected.class, Input.Inspect::new).status();
    }

    private void change(Function<CallId, Input.Request> request) throws Refusal {
        expect(Response.Updated.class, request);
    }

    private <T> T expect(Class<T> kind, Function<CallId, Input.Request> request) throws Refusal {
        var response = ask(request);
        if (!kind.isInstance(response)) {
            throw new Refusal(Administration.failed("change of strong keys", response).why());
        }
        return kind.cast(response);
    }

    private Response ask(Function<CallId, Input.Request> request) {
        var response = new CompletableFuture<Response>();
        node.ask(response::complete, request);
        return response.join();
    }
}
