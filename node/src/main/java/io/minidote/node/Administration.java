package io.minidote.node;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.link.CuttableLink;
import io.minidote.node.report.ReportJson;
import io.minidote.node.report.ShardReport;
import io.minidote.node.report.StatusReport;
import io.minidote.node.report.StatusText;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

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
            "status [--json], members [--json], lost [--json], digest [stable-clock], save,"
                    + " verify [--json], rebuild [--timeout DURATION],"
                    + " leave [--timeout DURATION], forget NAME|ID [--force] [--disk-destroyed],"
                    + " expel NAME [--force], poison KEY, cut NAME,"
                    + " heal NAME|all [--timeout DURATION], found, strong add|remove|list|restart";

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
        var word = words.isEmpty() ? "" : words.getFirst();
        var more = words.isEmpty() ? words : words.subList(1, words.size());
        switch (word) {
            case "status" ->
                    report(
                            word,
                            more,
                            report -> new StatusText(report).page(),
                            StatusReport::json,
                            answer);
            case "members" ->
                    report(
                            word,
                            more,
                            report -> new StatusText(report).members(),
                            StatusReport::membersJson,
                            answer);
            case "lost" ->
                    report(
                            word,
                            more,
                            report -> report.lost().text(),
                            report -> report.lost().json(),
                            answer);
            case "verify" ->
                    report(
                            word,
                            more,
                            report -> report.comparison().text(),
                            report -> ReportJson.write(report.comparison().values()),
                            answer);
            case "rebuild" -> rebuild(more, answer);
            case "digest" -> digest(more, answer);
            case "save" -> answer.accept(save(more));
            case "leave" -> leave(more, answer);
            case "forget" -> forget(more, answer);
            case "strong" ->
                    Thread.ofVirtual()
                            .name("minidote-strong")
                            .start(() -> answer.accept(new StrongAdministration(node).run(more)));
            case "expel" -> expel(more, answer);
            case "poison" -> answer.accept(poison(more));
            case "cut" -> answer.accept(cut(more));
            case "heal" -> heal(more, answer);
            case "found" -> answer.accept(found(more));
            default ->
                    answer.accept(
                            refused(
                                    "there is no administration word '%s'; there are: %s",
                                    word, WORDS));
        }
    }

    private void report(
            String word,
            List<String> more,
            Function<StatusReport, String> text,
            Function<StatusReport, String> json,
            Consumer<Answer> answer) {
        if (!more.isEmpty() && !more.equals(List.of("--json"))) {
            answer.accept(refused("%s takes nothing or --json, not '%s'", word, said(more)));
            return;
        }
        node.ask(
                response -> {
                    if (response instanceof Response.Inspected(var status)) {
                        var report = Reports.status(node, status);
                        answer.accept(
                                new Answer.Told((more.isEmpty() ? text : json).apply(report)));
                    } else {
                        answer.accept(failed(word, response));
                    }
                },
                word.equals("verify") ? Input.Verify::new : Input.Inspect::new);
    }

    private void digest(List<String> words, Consumer<Answer> answer) {
        if (words.size() > 1) {
            answer.accept(
                    refused("digest takes nothing or one stable clock, not '%s'", said(words)));
            return;
        }
        var view = node.view();
        var stable = view.stable();
        if (!words.isEmpty()) {
            switch (ClockText.parse(words.getFirst())) {
                case Decoded.Value<VectorClock>(var given) ->
                        stable = stable.join(view.membership().completed(given));
                case Decoded.Malformed<VectorClock> nonsense -> {
                    answer.accept(refused("digest: %s", nonsense));
                    return;
                }
            }
        }
        var upTo = stable;
        Thread.ofVirtual()
                .name("minidote-digest")
                .start(() -> answer.accept(new Answer.Told(print(view, upTo))));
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

    private Answer save(List<String> words) {
        if (!words.isEmpty()) {
            return refused("save takes nothing more, not '%s'", said(words));
        }
        node.loop().tell(new Input.Capture());
        return new Answer.Told("a snapshot is being written");
    }

    private void rebuild(List<String> words, Consumer<Answer> answer) {
        var timeout = timeout(words, LEAVING);
        if (timeout.isEmpty()) {
            answer.accept(
                    refused(
                            "rebuild takes nothing or --timeout and a duration, such as 30 s, not '%s'",
                            said(words)));
            return;
        }
        var before = node.storage().replica();
        var deadline = Instant.now().plus(timeout.get());
        node.ask(
                response -> {
                    if (response instanceof Response.Left()) {
                        Thread.ofVirtual()
                                .name("minidote-rebuild")
                                .start(() -> answer.accept(awaitSuccessor(before, deadline)));
                    } else {
                        answer.accept(failed("rebuild", response));
                    }
                },
                id -> new Input.Rebuild(id, node.started().deadline(timeout.get())));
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
        var timeout = timeout(words, LEAVING);
        if (timeout.isEmpty()) {
            answer.accept(
                    refused(
                            "leave takes nothing or --timeout and a duration, such as 30 s, not '%s'",
                            said(words)));
            return;
        }
        node.leave(
                Instant.now().plus(timeout.get()),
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

    private void forget(List<String> words, Consumer<Answer> answer) {
        var members = words.stream().filter(word -> !word.startsWith("--")).toList();
        var how = words.stream().filter(word -> word.startsWith("--")).toList();
        if (members.size() != 1 || !List.of(FORCE, DISK_DESTROYED).containsAll(how)) {
            answer.accept(
                    refused(
                            "forget takes the name or the id of one member, %s and %s, not '%s'",
                            FORCE, DISK_DESTROYED, said(words)));
            return;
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
            answer.accept(
                    refused(
                            "expel takes the name of one member and %s, not '%s'",
                            FORCE, said(words)));
            return;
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

    private Answer poison(List<String> words) {
        if (!node.configuration().get(Setting.TEST_FAULTS)) {
            return refused("poison is for tests: this node runs without test.faults = true");
        }
        if (words.size() != 1) {
            return refused("poison takes one key, not '%s'", said(words));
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
            default -> refused("no %s now: %s", word, response);
        };
    }

    private Answer cut(List<String> words) {
        return onLink(
                "cut",
                words,
                (link, peer) -> {
                    link.cut(peer);
                    return new Answer.Told("cut off " + peer);
                });
    }

    /// Answers when the links work and both sides have caught up, or at the timeout.
    private void heal(List<String> words, Consumer<Answer> answer) {
        var timeout = timeout(words.subList(Math.min(1, words.size()), words.size()), HEALING);
        if (timeout.isEmpty()) {
            answer.accept(
                    refused(
                            "heal takes the name of one peer or all, and --timeout and a duration,"
                                    + " such as 30 s, not '%s'",
                            said(words)));
            return;
        }
        var healed = new TreeSet<String>();
        var done =
                onLink(
                        "heal",
                        words.subList(0, Math.min(1, words.size())),
                        (link, peer) -> {
                            healed.addAll(peer.equals("all") ? link.cuts() : List.of(peer));
                            healed.forEach(link::heal);
                            return new Answer.Told("healed " + peer);
                        });
        if (done instanceof Answer.Told(var text)) {
            var healing = new Healing(node, healed, timeout.get());
            Thread.ofVirtual()
                    .name("minidote-heal")
                    .start(() -> answer.accept(new Answer.Told(text + healing.await())));
        } else {
            answer.accept(done);
        }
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

    private interface OnLink {
        Answer with(CuttableLink link, String peer);
    }

    private Answer onLink(String verb, List<String> words, OnLink act) {
        if (!node.configuration().get(Setting.TEST_FAULTS)) {
            return refused("%s is for tests: this node runs without test.faults = true", verb);
        }
        if (words.size() != 1) {
            return refused("%s takes the name of one peer, not '%s'", verb, said(words));
        }
        if (node.started().cuttable().isEmpty()) {
            return refused("%s %s: this node has no peers", verb, words.getFirst());
        }
        try {
            return act.with(node.started().cuttable().get(), words.getFirst());
        } catch (IllegalArgumentException noPeer) {
            return refused("%s %s", verb, String.valueOf(noPeer.getMessage()));
        }
    }

    private Answer found(List<String> words) {
        if (!words.isEmpty()) {
            return refused("found takes nothing more, not '%s'", said(words));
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

    private static String said(List<String> words) {
        return String.join(" ", words);
    }

    private static Answer.Refused refused(String why, Object... values) {
        return new Answer.Refused(why.formatted(values));
    }
}
