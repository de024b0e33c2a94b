package io.minidote.node;

import io.minidote.base.Bytes;
import io.minidote.base.DurationText;
import io.minidote.node.Administration.Answer;
import io.minidote.node.report.ReportJson;
import io.minidote.replica.CallId;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.replica.StrongStatus;
import io.minidote.state.StrongRule;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/// Carries out `strong add`, `remove`, `list` and `restart`. Its methods block.
final class StrongAdministration {
    private static final String USAGE =
            "add PATTERN [--database N] [--literal] [--timeout DURATION],"
                    + " remove PATTERN [--database N] [--force], list [--json] or restart [--force]";
    private static final String LITERAL = "--literal";
    private static final String FORCE = "--force";
    private static final String DATABASE = "--database";
    private static final String TIMEOUT = "--timeout";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Node node;

    StrongAdministration(Node node) {
        this.node = node;
    }

    Answer run(List<String> words) {
        try {
            return new Answer.Told(
                    switch (words.isEmpty() ? "" : words.getFirst().toLowerCase(Locale.ROOT)) {
                        case "add" ->
                                add(pattern(words), options(words, DATABASE, LITERAL, TIMEOUT));
                        case "remove" ->
                                remove(pattern(words), options(words, DATABASE, LITERAL, FORCE));
                        case "list" -> list(hasFlag(words, "--json"));
                        case "restart" -> restart(hasFlag(words, FORCE));
                        default -> throw usage(words);
                    });
        } catch (Refusal refusal) {
            return new Answer.Refused(refusal.why());
        }
    }

    private String add(String text, Map<String, String> options) {
        var rule = rule(text, options);
        var doubt = PatternText.doubt(rule.pattern().text());
        if (doubt.isPresent() && !options.containsKey(LITERAL) && rule.problem().isEmpty()) {
            throw new Refusal(doubt.get() + ". If the keys have this character, add --literal");
        }
        var ofBucket = ofBucket(text, rule, options);
        if (ofBucket.filter(it -> isInUse(it.bucket())).isPresent()) {
            throw new Refusal(
                    "'%s' may begin with the name of a bucket. Write '%s' --database %s for that bucket, or %s for database 0"
                            .formatted(
                                    text,
                                    ofBucket.get().pattern().text(),
                                    ofBucket.get().bucket().text(),
                                    rule));
        }
        var timeout = options.containsKey(TIMEOUT) ? duration(options.get(TIMEOUT)) : PATIENCE;
        var deadline = node.age().plus(timeout);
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
                    "%s is added, but not in force yet: it %s. Writes of its keys are refused until then; see minidote strong list"
                            .formatted(rule, added.state()));
        }
        return rule
                + " is strong; "
                + group(status)
                + ofBucket.map(it -> "; for a bucket, use --database " + it.bucket().text())
                        .orElse("");
    }

    /// The other reading of a text such as `jobs/lock:*`: `status` prints a bucket's pattern so.
    private static Optional<StrongRule> ofBucket(
            String text, StrongRule rule, Map<String, String> options) {
        return PatternText.qualified(text)
                .filter(it -> !options.containsKey(DATABASE) && !it.equals(rule));
    }

    private boolean isInUse(Bytes bucket) {
        return node.view().objects().size(bucket) > 0 || node.view().strong().coversAny(bucket);
    }

    private String remove(String text, Map<String, String> options) {
        var status = status();
        var rule = listed(text, options, status);
        if (options.containsKey(FORCE)) {
            change(id -> new Input.ChangeRule(id, rule, false));
        } else {
            removeByGroup(rule);
        }
        var isConfigured = node.configuration().get(Setting.STRONG_KEYS).contains(rule);
        return rule
                + " is removed"
                + (isConfigured ? "; strong.keys adds it again at the next start" : "");
    }

    /// The existing rule that a text means. Every form that `list` and `status` print is accepted.
    private StrongRule listed(String text, Map<String, String> options, Status status) {
        var printed =
                options.containsKey(DATABASE)
                        ? Optional.of(
                                new StrongRule(Bytes.of(options.get(DATABASE)), Bytes.of(text)))
                        : PatternText.qualified(text);
        if (printed.flatMap(it -> find(status, it)).isPresent()) {
            return printed.get();
        }
        var rule = rule(text, options);
        if (find(status, rule).isEmpty()) {
            throw new Refusal(rule + " is no pattern of strong keys; see minidote strong list");
        }
        return rule;
    }

    private void removeByGroup(StrongRule rule) {
        switch (node.askAndWait(id -> new Input.RemoveRule(id, rule))) {
            case Response.Updated _ -> {}
            case Response.NoQuorum(var why) ->
                    throw new Refusal(
                            ("%s is not removed: no quorum (%s). Ask a node with a quorum. --force"
                                            + " removes it here, and then both sides of a cut can give out one lock")
                                    .formatted(rule, why));
            case Response.Unknown(var why) -> {
                if (find(status(), rule).isPresent()) {
                    throw new Refusal(
                            "%s is not removed yet, but may be later: no quorum has confirmed it (%s); see minidote strong list"
                                    .formatted(rule, why));
                }
            }
            case Response other ->
                    throw new Refusal(Administration.failed("change of strong keys", other).why());
        }
    }

    private String group(Status status) {
        return Reports.strong(node, status).group();
    }

    private String list(boolean json) {
        var report = Reports.strong(node, status());
        return json ? ReportJson.write(report.values()) : report.list();
    }

    private String restart(boolean force) {
        var before = status();
        if (before.strong().rules().isEmpty()) {
            throw new Refusal("no key is strong, so there is no group to restart");
        }
        if (!force) {
            throw new Refusal(
                    group(before)
                            + ". A restart can lose the newest strong writes. If the majority is lost for good,"
                            + " stop the unreachable voters, and repeat this with --force at one node only");
        }
        change(Input.RestartGroup::new);
        var group = node.view().strong().group();
        var status =
                await(
                        node.age().plus(PATIENCE),
                        it ->
                                it.strong().hasQuorum()
                                        && it.strong()
                                                .group()
                                                .map(GroupStatus::group)
                                                .equals(group));
        return "the group is restarted; " + group(status);
    }

    private static Optional<StrongStatus.Rule> find(Status status, StrongRule rule) {
        return status.strong().rules().stream().filter(it -> it.rule().equals(rule)).findFirst();
    }

    private StrongRule rule(String text, Map<String, String> options) {
        try {
            return PatternText.read(
                    text,
                    Optional.ofNullable(options.get(DATABASE)),
                    options.containsKey(LITERAL),
                    node.configuration().get(Setting.DATABASES));
        } catch (IllegalArgumentException wrong) {
            throw new Refusal(String.valueOf(wrong.getMessage()));
        }
    }

    private static String pattern(List<String> words) {
        if (words.size() < 2) {
            throw usage(words);
        }
        return words.get(1);
    }

    /// The options behind the verb and the pattern. A flag has the empty text as its value.
    private static Map<String, String> options(List<String> words, String... allowed) {
        var options = new HashMap<String, String>();
        var rest = words.listIterator(2);
        while (rest.hasNext()) {
            var name = rest.next();
            var isFlag = name.equals(LITERAL) || name.equals(FORCE);
            if (!List.of(allowed).contains(name)
                    || !isFlag && !rest.hasNext()
                    || options.put(name, isFlag ? "" : rest.next()) != null) {
                throw usage(words);
            }
        }
        return options;
    }

    private static boolean hasFlag(List<String> words, String flag) {
        if (words.size() > 1 && !words.subList(1, words.size()).equals(List.of(flag))) {
            throw usage(words);
        }
        return words.size() > 1;
    }

    private static Duration duration(String text) {
        try {
            return DurationText.parse(text);
        } catch (IllegalArgumentException _) {
            throw new Refusal("--timeout takes a duration, such as 30s, not '%s'".formatted(text));
        }
    }

    private static Refusal usage(List<String> words) {
        return new Refusal("strong takes %s, not '%s'".formatted(USAGE, String.join(" ", words)));
    }

    /// The first status that meets the condition, or the one at the deadline, an age of the node.
    private Status await(Duration deadline, Predicate<Status> condition) {
        var status = status();
        while (!condition.test(status) && node.age().compareTo(deadline) < 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
            status = status();
        }
        return status;
    }

    private Status status() {
        return expect(Response.Inspected.class, Input.Inspect::new).status();
    }

    private void change(Function<CallId, Input.Request> request) {
        expect(Response.Updated.class, request);
    }

    private <T> T expect(Class<T> kind, Function<CallId, Input.Request> request) {
        var response = node.askAndWait(request);
        if (!kind.isInstance(response)) {
            throw new Refusal(Administration.failed("change of strong keys", response).why());
        }
        return kind.cast(response);
    }
}
