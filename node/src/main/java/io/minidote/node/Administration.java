package io.minidote.node;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.DurationText;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.link.CuttableLink;
import io.minidote.node.report.ReportJson;
import io.minidote.node.report.ShardReport;
import io.minidote.node.report.StatusReport;
import io.minidote.node.report.StatusText;
import io.minidote.node.report.UpgradeReport;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.state.Digest;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Carries out the requests of operators, such as `status`, `forget n3` or `digest`, and puts the
/// answers into words.
public final class Administration {

    /// The answer to an operator.
    public sealed interface Answer {

        /// @param text one or more lines, without an end of line behind the last
        record Told(String text) implements Answer {}

        /// @param why names the wrong word and a valid alternative
        record Refused(String why) implements Answer {}
    }

    private static final String WORDS =
            "status [--json], members [--json], lost [--json], digest [stable-clock], save [--wait],"
                    + " verify [--json], rebuild [--timeout DURATION],"
                    + " leave [--timeout DURATION], forget NAME|ID [--force] [--disk-destroyed],"
                    + " expel NAME [--force], poison KEY, cut NAME,"
                    + " heal NAME|all [--timeout DURATION], found, strong add|remove|list|restart,"
                    + " grant set|remove|show|list, rejoin SAVED RESTORED, hold-level, release-level";

    private static final String FORCE = "--force";
    private static final String DISK_DESTROYED = "--disk-destroyed";

    /// Default timeout of `leave` and `rebuild`.
    private static final Duration LEAVING = Duration.ofMinutes(5);

    /// Default timeout of `heal`: less than the time that `minidote admin` waits for an answer.
    private static final Duration HEALING = Duration.ofSeconds(8);

    private final Node node;

    Administration(Node node) {
        this.node = node;
    }

    /// Carries out a request. Does not block: the one answer may come later and on another thread.
    public void run(List<String> words, Consumer<Answer> answer) {
        try {
            run(words.isEmpty() ? "" : words.getFirst(), words.stream().skip(1).toList(), answer);
        } catch (Refusal refusal) {
            answer.accept(new Answer.Refused(refusal.why()));
        }
    }

    private void run(String word, List<String> more, Consumer<Answer> answer) {
        if (List.of("digest", "grant", "rejoin", "strong").contains(word)
                && node.isStarted()
                && node.memoryGuard().isMerging()) {
            throw refusal("no %s now: this node merges or reloads its data", word);
        }
        switch (word) {
            case "status", "members", "lost", "verify" -> report(word, more, answer);
            case "rebuild" -> rebuild(more, answer);
            case "digest" -> digest(more, answer);
            case "save" -> save(more, answer);
            case "leave" -> leave(more, answer);
            case "forget" -> forget(more, answer);
            case "strong" ->
                    later("strong", answer, () -> new StrongAdministration(node).run(more));
            case "grant" -> later("grant", answer, () -> new GrantAdministration(node).run(more));
            case "rejoin" -> later("rejoin", answer, () -> new Rejoining(node).run(more));
            case "expel" -> expel(more, answer);
            case "hold-level", "release-level" -> changeHold(word, more, answer);
            case "poison" -> answer.accept(poison(more));
            case "cut" -> cut(more, answer);
            case "heal" -> heal(more, answer);
            case "found" -> answer.accept(found(more));
            default ->
                    throw refusal(
                            "there is no administration word '%s'; there are: %s", word, WORDS);
        }
    }

    private void report(String word, List<String> more, Consumer<Answer> answer) {
        var hidesKeys = word.equals("status") && more.equals(List.of("--json", "--without-keys"));
        if (!more.isEmpty() && !more.equals(List.of("--json")) && !hidesKeys) {
            throw refusal("%s takes nothing or --json, not '%s'", word, said(more));
        }
        var response = new CompletableFuture<Response>();
        node.ask(
                response::complete, word.equals("verify") ? Input.Verify::new : Input.Inspect::new);
        later(
                word,
                answer,
                () ->
                        switch (awaitStatus(word, response)) {
                            case Response.Inspected(var status) when hidesKeys ->
                                    new Answer.Told(Reports.status(node, status).jsonWithoutKeys());
                            case Response.Inspected(var status) ->
                                    new Answer.Told(
                                            text(
                                                    word,
                                                    !more.isEmpty(),
                                                    Reports.status(node, status)));
                            case Response failure -> failed(word, failure);
                        });
    }

    /// While the disk hangs, the loop may not answer. The latest known status takes its place.
    private Response awaitStatus(String word, CompletableFuture<Response> response) {
        while (!(node.isStarted() && node.readiness().diskHangs())) {
            var answered =
                    response.thenApply(Optional::of)
                            .completeOnTimeout(Optional.empty(), 200, TimeUnit.MILLISECONDS)
                            .join();
            if (answered.isPresent()) {
                return answered.get();
            }
        }
        return node.status()
                .filter(_ -> !word.equals("verify"))
                .<Response>map(Response.Inspected::new)
                .orElse(new Response.Refused("no %s now: the disk hangs".formatted(word)));
    }

    private static String text(String word, boolean isJson, StatusReport report) {
        return switch (word) {
            case "status" -> isJson ? report.json() : new StatusText(report).page();
            case "members" -> isJson ? report.membersJson() : new StatusText(report).members();
            case "lost" -> isJson ? report.lost().json() : report.lost().text();
            default ->
                    isJson
                            ? ReportJson.write(report.comparison().values())
                            : report.comparison().text();
        };
    }

    private void digest(List<String> words, Consumer<Answer> answer) {
        if (words.size() > 1) {
            throw refusal("digest takes nothing or one stable clock, not '%s'", said(words));
        }
        var view = node.view();
        var stable = view.stable();
        if (!words.isEmpty()) {
            switch (ClockText.parse(words.getFirst())) {
                case Decoded.Value<VectorClock>(var given) ->
                        stable = stable.join(view.membership().completed(given));
                case Decoded.Malformed<VectorClock> nonsense ->
                        throw refusal("digest: %s", nonsense);
            }
        }
        var upTo = stable;
        later("digest", answer, () -> new Answer.Told(print(view, upTo)));
    }

    /// The clock, the stable clock, and of each bucket its name and digest. Replicas that print the
    /// same two clocks print the same digests.
    private static String print(View view, VectorClock stable) {
        var lines = new StringBuilder();
        lines.append("clock ").append(ClockText.print(view.membership().abridged(view.clock())));
        lines.append("\nstable ").append(ClockText.print(view.membership().abridged(stable)));
        Digest.of(view, stable)
                .forEach((bucket, digest) ->
                        lines.append("\nbucket ").append(bucket).append(' ').append(digest));
        return lines.toString();
    }

    private void save(List<String> words, Consumer<Answer> answer) {
        if (words.isEmpty()) {
            var _ = node.loop().save();
            answer.accept(new Answer.Told("a snapshot is being written"));
        } else if (words.equals(List.of("--wait"))) {
            var _ =
                    node.loop()
                            .save()
                            .whenComplete((_, failure) ->
                                    answer.accept(
                                            failure == null
                                                    ? new Answer.Told("the snapshot is on disk")
                                                    : refused(
                                                            "no snapshot was written: %s",
                                                            String.valueOf(failure.getMessage()))));
        } else {
            throw refusal("save takes only --wait, not '%s'", said(words));
        }
    }

    private void rebuild(List<String> words, Consumer<Answer> answer) {
        var timeout = leavingTimeout("rebuild", words);
        var before = node.storage().replica();
        var deadline = Instant.now().plus(timeout);
        node.rebuild(
                deadline,
                response -> {
                    if (response instanceof Response.Left()) {
                        later("rebuild", answer, () -> awaitSuccessor(before, deadline));
                    } else {
                        answer.accept(failed("rebuild", response));
                    }
                });
    }

    private Answer awaitSuccessor(ReplicaId before, Instant deadline) {
        while (Instant.now().isBefore(deadline) && !node.loop().ended().isDone()) {
            var replica = node.storage().replica();
            if (!replica.equals(before) && node.serving() instanceof Serving.Yes) {
                return new Answer.Told(
                        "%s is rebuilt, and serves as %s; its earlier data is in aside/"
                                .formatted(before, replica));
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        return refused(
                "%s has started over, but does not serve yet; status shows its progress", before);
    }

    private void leave(List<String> words, Consumer<Answer> answer) {
        var timeout = leavingTimeout("leave", words);
        node.leave(
                Instant.now().plus(timeout),
                response -> {
                    if (response instanceof Response.Left()) {
                        answer.accept(
                                new Answer.Told(
                                        node.storage().replica()
                                                + " has left: the others have all it had; it stops"));
                        Thread.ofVirtual().name("minidote-leave").start(node::close);
                    } else {
                        answer.accept(failed("leave", response));
                    }
                });
    }

    private static Duration leavingTimeout(String verb, List<String> words) {
        var why = "%s takes nothing or --timeout and a duration, such as 30 s, not '%s'";
        return timeout(words, LEAVING).orElseThrow(() -> refusal(why, verb, said(words)));
    }

    private void forget(List<String> words, Consumer<Answer> answer) {
        var members = words.stream().filter(word -> !word.startsWith("--")).toList();
        var how = words.stream().filter(word -> word.startsWith("--")).toList();
        if (members.size() != 1 || !List.of(FORCE, DISK_DESTROYED).containsAll(how)) {
            throw refusal(
                    "forget takes the name or the id of one member, %s and %s, not '%s'",
                    FORCE, DISK_DESTROYED, said(words));
        }
        node.forget(
                members.getFirst(),
                how.contains(FORCE),
                how.contains(DISK_DESTROYED),
                response ->
                        answer.accept(
                                response instanceof Response.Forgotten(var replica)
                                        ? new Answer.Told("the cluster goes on without " + replica)
                                        : failed("forget", response)));
    }

    private void expel(List<String> words, Consumer<Answer> answer) {
        var names = words.stream().filter(word -> !word.equals(FORCE)).toList();
        if (names.size() != 1) {
            throw refusal(
                    "expel takes the name of one member and %s, not '%s'", FORCE, said(words));
        }
        var caveat = Reports.caveat(node).map(text -> "\nwarning: " + text).orElse("");
        node.ask(
                response ->
                        answer.accept(
                                response instanceof Response.Forgotten(var replica)
                                        ? new Answer.Told(
                                                "%s is expelled. It keeps its copy of the data, so change the passwords%s"
                                                        .formatted(replica.name(), caveat))
                                        : failed("expel", response)),
                id -> new Input.Expel(id, names.getFirst(), words.contains(FORCE)));
    }

    private void changeHold(String word, List<String> more, Consumer<Answer> answer) {
        if (!more.isEmpty()) {
            throw refusal("%s takes nothing, not '%s'", word, said(more));
        }
        var holds = word.equals("hold-level");
        node.ask(
                response ->
                        answer.accept(
                                response instanceof Response.Inspected(var status)
                                        ? new Answer.Told(
                                                holds
                                                        ? new UpgradeReport(status).text()
                                                        : "the format level is not held: it rises once all members run this release")
                                        : failed(word, response)),
                id -> new Input.ChangeLevelHold(id, holds));
    }

    private Answer poison(List<String> words) {
        if (!node.configuration().get(Setting.TEST_FAULTS)) {
            throw refusal("poison is for tests: this node runs without test.faults = true");
        }
        if (words.size() != 1) {
            throw refusal("poison takes one key, not '%s'", said(words));
        }
        node.loop().tell(new Input.Poison(Bytes.of(words.getFirst())));
        return new Answer.Told(
                "the next update of %s from a peer fails here".formatted(words.getFirst()));
    }

    /// The answer to a request that was not carried out.
    static Answer.Refused failed(String word, Response response) {
        return switch (response) {
            case Response.Refused(var why) -> refused("%s", why);
            case Response.Stopped(var why) -> refused("%s", why);
            case Response.NoReplicas(var why) -> refused("no %s now: %s", word, why);
            default -> refused("no %s now: %s", word, response);
        };
    }

    /// Near hubs first take their clients off the link.
    private void cut(List<String> words, Consumer<Answer> answer) {
        onLink(
                "cut",
                words,
                (link, peer) -> {
                    link.requirePeer(peer);
                    var _ =
                            node.started()
                                    .failover
                                    .near
                                    .part(peer)
                                    .thenRun(() -> link.cut(peer))
                                    .whenComplete((_, failed) ->
                                            answer.accept(
                                                    failed == null
                                                            ? new Answer.Told("cut off " + peer)
                                                            : new Answer.Refused(
                                                                    "cut " + failed.getMessage())));
                });
    }

    /// Answers when the links work and both sides have caught up, or at the timeout.
    private void heal(List<String> words, Consumer<Answer> answer) {
        var timeout = timeout(words.subList(Math.min(1, words.size()), words.size()), HEALING);
        if (timeout.isEmpty()) {
            throw refusal(
                    "heal takes the name of one peer or all, and --timeout and a duration,"
                            + " such as 30 s, not '%s'",
                    said(words));
        }
        var healed = new TreeSet<String>();
        onLink(
                "heal",
                words.stream().limit(1).toList(),
                (link, peer) -> {
                    healed.addAll(peer.equals("all") ? link.cuts() : List.of(peer));
                    healed.forEach(link::heal);
                });
        var healing = new Healing(node, healed, timeout.get());
        later(
                "heal",
                answer,
                () -> new Answer.Told("healed " + words.getFirst() + healing.await()));
    }

    /// The duration after `--timeout`; `usual` if there are no words, and empty if they are wrong.
    private static Optional<Duration> timeout(List<String> words, Duration usual) {
        if (words.isEmpty()) {
            return Optional.of(usual);
        }
        try {
            return words.getFirst().equals("--timeout")
                    ? Optional.of(DurationText.parse(said(words.subList(1, words.size()))))
                    : Optional.empty();
        } catch (IllegalArgumentException nonsense) {
            return Optional.empty();
        }
    }

    private void onLink(String verb, List<String> words, BiConsumer<CuttableLink, String> act) {
        if (!node.configuration().get(Setting.TEST_FAULTS)) {
            throw refusal("%s is for tests: this node runs without test.faults = true", verb);
        }
        if (words.size() != 1) {
            throw refusal("%s takes the name of one peer, not '%s'", verb, said(words));
        }
        if (node.started().cuttable.isEmpty()) {
            throw refusal("%s %s: this node has no peers", verb, words.getFirst());
        }
        try {
            act.accept(node.started().cuttable.get(), words.getFirst());
        } catch (IllegalArgumentException noPeer) {
            throw refusal("%s %s", verb, String.valueOf(noPeer.getMessage()));
        }
    }

    private Answer found(List<String> words) {
        if (!words.isEmpty() && !words.equals(List.of(FORCE))) {
            throw refusal("found takes nothing or %s, not '%s'", FORCE, said(words));
        }
        var objection = node.storage().objectionToFounding(node.loop().log());
        if (words.isEmpty() && objection.isPresent()) {
            throw refusal("%s", objection.get());
        }
        node.found();
        return new Answer.Told("told to go on with what is here");
    }

    /// A section of INFO, from the latest status.
    public SequencedMap<String, String> section(String name) {
        var lines = new LinkedHashMap<String, String>();
        if (name.equals("cluster")) {
            return node.shard()
                    .flatMap(_ -> node.status())
                    .map(status -> ShardReport.state(node.view(), node.serving(), status))
                    .orElse(lines);
        }
        if (name.equals("minidote")) {
            lines.put(
                    "data_dir",
                    node.storage().folder().map(each -> each.toString()).orElse("in memory"));
        }
        node.status().ifPresent(status -> lines.putAll(Reports.status(node, status).section(name)));
        return lines;
    }

    /// All settings in force, by key.
    public SortedMap<String, String> settings() {
        var settings = new TreeMap<String, String>();
        for (var setting : Setting.ALL) {
            settings.put(setting.key(), node.configuration().text(setting));
        }
        settings.put("maxmemory", Long.toString(node.configuration().memory().max()));
        return settings;
    }

    /// Answers from a thread of its own, which may block.
    private static void later(String verb, Consumer<Answer> answer, Supplier<Answer> work) {
        var failed = refused("%s has failed: see the log; it may have had an effect", verb);
        Thread.ofVirtual()
                .name("minidote-" + verb)
                .start(() -> {
                    Answer result = failed;
                    try {
                        result = work.get();
                    } finally {
                        answer.accept(result);
                    }
                });
    }

    private static Refusal refusal(String why, Object... values) {
        return new Refusal(why.formatted(values));
    }

    private static String said(List<String> words) {
        return String.join(" ", words);
    }

    private static Answer.Refused refused(String why, Object... values) {
        return new Answer.Refused(why.formatted(values));
    }
}
