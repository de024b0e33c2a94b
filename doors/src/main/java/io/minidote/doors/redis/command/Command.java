package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One row of the command table: all facts of a command, and its action.
///
/// @param name in small letters; a subcommand has its container's before it: `client|list`
/// @param usage its arguments, as a help text shows them
/// @param arity the number of words with the name; a negative number is the minimum
/// @param keys the positions of the keys
/// @param summary one sentence
/// @param concurrent the result if other replicas write at the same time; empty for reads
/// @param facts those of its group and its row, without the traits
public record Command(
        String group,
        String name,
        String usage,
        int arity,
        Manner manner,
        Keys keys,
        String summary,
        String concurrent,
        Action action,
        List<Fact> facts,
        Set<Trait> traits) {

    private static final String BLOCKING = "blocking";
    private static final Bytes NO_KEYS = Bytes.of(0);

    /// The flags of a command, as Redis's COMMAND INFO shows them. Redis's clients and access lists
    /// use them, and so does the door.
    ///
    /// A command that `ADDS` may need more memory, so it is refused when memory is full; one that
    /// `TAKES` is not. `AT_ONCE` stands for the flag `fast`: the command takes microseconds. One
    /// that `WAITS` may block its client until an element arrives.
    public enum Manner {
        READS_AT_ONCE("readonly", "fast"),
        READS("readonly"),
        ADDS_AT_ONCE("write", "denyoom", "fast"),
        ADDS("write", "denyoom"),
        TAKES_AT_ONCE("write", "fast"),
        TAKES("write"),
        WAITS("write", BLOCKING),
        WAITS_AT_ONCE("write", BLOCKING, "fast"),

        WAITS_AND_ADDS("write", "denyoom", BLOCKING),
        READS_OR_WAITS("readonly", BLOCKING),
        TALKS("loading", "stale", "fast"),
        HELPS("loading", "stale"),

        /// For load balancers: refused until clients are served.
        ANSWERS("fast"),
        LOOKS_INSIDE(),
        SAVES("admin", "noscript", "no_async_loading"),
        ORDERS("noscript", "loading", "stale", "fast", "allow_busy"),
        GREETS("noscript", "loading", "stale", "fast", "no_auth", "allow_busy"),
        EXECUTES("noscript", "loading", "stale", "skip_slowlog"),
        AWAITS("noscript"),
        RUNS_SCRIPTS("noscript", "stale", "skip_monitor", "no_mandatory_keys"),
        RUNS_READING_SCRIPTS("readonly", "noscript", "stale", "skip_monitor", "no_mandatory_keys"),
        LOADS_SCRIPTS("noscript"),
        STOPS_SCRIPTS("noscript", "allow_busy"),
        ADMINISTERS("admin", "loading", "stale"),
        MANAGES_USERS("admin", "noscript", "loading", "stale"),
        TELLS("noscript", "loading", "stale"),
        PUBLISHES("pubsub", "loading", "stale", "fast"),
        SUBSCRIBES("pubsub", "noscript", "loading", "stale"),
        LOOKS_AT_SUBSCRIPTIONS("pubsub", "loading", "stale"),

        /// Behaves as its subcommands do.
        CONTAINS();

        private final List<String> flags;

        // Every request asks for this, and a search of the flags takes as long as decoding a word.
        private final boolean blocks;

        Manner(String... flags) {
            this.flags = List.of(flags);
            blocks = this.flags.contains(BLOCKING);
        }

        public List<String> flags() {
            return flags;
        }
    }

    /// The action of a command. The cases differ in what the action may use.
    public sealed interface Action {

        /// Uses only the connection. Runs at once, before earlier requests are answered.
        record Talk(Talking talking) implements Action {}

        /// Reads one view: the published one, or that of the writer behind unanswered updates of
        /// the same client.
        record Read(Reading reading) implements Action {}

        /// Reads all keys, which would keep the writer busy for too long. So it always reads the
        /// published view, when all earlier requests are answered and before later ones begin. Only
        /// inside a transaction the writer runs it.
        record ReadAll(Reading reading) implements Action {}

        /// Changes data. The writer runs it.
        record Write(Changing changing) implements Action {}

        /// Changes the order of requests, such as MULTI and WAIT. The connection runs it.
        record Flow(Step step) implements Action {}

        /// Has subcommands, each with a row of its own.
        ///
        /// @param alone the reply without a subcommand
        record Contain(Talking alone) implements Action {}

        /// Refuses a command of Redis that Minidote does not have.
        record Refuse(Answer why) implements Action {}
    }

    /// The action of [Action.Flow].
    public interface Step {

        /// Whether a replica that is still loading refuses it.
        boolean needsData();

        /// Its change to data inside a transaction, if it has one.
        Optional<Changing> changing();

        /// Its reply inside a transaction, if it can be queued.
        Optional<Talking> talking();

        /// Whether it also runs between MULTI and EXEC, where other steps are refused.
        boolean isAnywhere();

        /// Whether CLIENT PAUSE WRITE and a busy script hold it back.
        boolean writes(Caller caller);

        /// Runs it, and replies at once or later.
        void run(Caller caller, Request request);

        boolean takesRequestId();

        /// Runs it under a request id.
        void runOnce(Caller caller, Request request, StoredReply reply);
    }

    /// The connection that a request came in by.
    public interface Caller {}

    @FunctionalInterface
    public interface Talking {
        Answer answer(Caller caller, Request request);
    }

    @FunctionalInterface
    public interface Reading {
        Answer answer(ReadContext context, Request request);
    }

    /// The change by a command. If the answer is a failure, nothing may have changed: see
    /// [Attempt].
    @FunctionalInterface
    public interface Changing {
        Answer answer(Writing writing, Request request);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /// Whether a request has a trait, which may be [conditional][Trait#when].
    public boolean has(Trait trait, ReadContext context, Request request) {
        var some = fact(Fact.Conditional.class);
        return has(trait)
                || some != null && some.trait() == trait && some.holds().test(context, request);
    }

    /// Whether a request leaves the data as it is, although the writer runs it.
    public boolean keepsData(ReadContext context, Request request) {
        return has(Trait.STORES_SCRIPTS) || has(Trait.ONLY_READS, context, request);
    }

    /// Whether it changes nothing beyond its connection. False if that depends on the request.
    public boolean isHarmless() {
        return switch (manner) {
            case TALKS, HELPS, ANSWERS, ORDERS, LOOKS_INSIDE, LOOKS_AT_SUBSCRIPTIONS -> true;
            default ->
                    manner.flags().contains("readonly")
                            || action instanceof Action.Read
                            || action instanceof Action.ReadAll
                            || !isThere();
        };
    }

    /// Its fact of a kind; null if it has none.
    public <F extends Fact> @Nullable F fact(Class<F> kind) {
        for (var i = 0; i < facts.size(); i++) {
            if (kind.isInstance(facts.get(i))) {
                return kind.cast(facts.get(i));
            }
        }
        return null;
    }

    public KeyEvent event() {
        return Objects.requireNonNullElse(fact(KeyEvent.class), KeyEvent.OF_EFFECTS);
    }

    /// The slot of a request that has a valid number of words.
    public int slot(List<Bytes> words) {
        var own = fact(Fact.Slot.class);
        return own == null ? keys.slot(words) : own.ofWords().applyAsInt(words);
    }

    /// The categories by which users are given the right to it.
    public SortedSet<String> categories() {
        var all = new TreeSet<String>();
        for (var fact : facts) {
            if (fact instanceof Fact.Categories(var names)) {
                all.addAll(names);
            }
        }
        var flags = manner.flags();
        Stream.of("write", "admin", "pubsub", BLOCKING).filter(flags::contains).forEach(all::add);
        if (flags.contains("readonly") && !has(Trait.DECLARES_KEYS)) {
            all.add("read");
        }
        if (all.contains("admin")) {
            all.add("dangerous");
        }
        all.add(flags.contains("fast") && !all.contains("slow") ? "fast" : "slow");
        return all;
    }

    /// The name in the usual form: `CLIENT LIST`.
    public String spoken() {
        return name.replace('|', ' ').toUpperCase(Locale.ROOT);
    }

    /// Name and arguments in one line.
    public String line() {
        return (spoken() + " " + usage).strip();
    }

    public boolean isSubcommand() {
        return name.indexOf('|') >= 0;
    }

    /// Whether Minidote has the command. The table also lists others, with the reason.
    public boolean isThere() {
        return !(action instanceof Action.Refuse);
    }

    /// The position of the first key in a request, or 0. Of the commands with a number of keys,
    /// only those that run scripts are examined.
    public int firstKeyAt(Request request) {
        var counted = runsScripts() && request.size() > 3 && !request.word(2).equals(NO_KEYS);
        var at = counted ? 3 : keys.first();
        return at < request.size() ? at : 0;
    }

    /// Whether any of its words are keys.
    public boolean hasKeys() {
        return keys.exist();
    }

    /// Its action inside a transaction, if that only reads.
    public Optional<Reading> reading() {
        return switch (action) {
            case Action.Read(var reading) -> Optional.of(reading);
            case Action.ReadAll(var looking) -> Optional.of(looking);
            case Action.Talk _, Action.Contain _, Action.Write _, Action.Flow _, Action.Refuse _ ->
                    Optional.empty();
        };
    }

    /// Its action inside a transaction, if that changes data.
    public Optional<Changing> changing() {
        return switch (action) {
            case Action.Write(var changing) -> Optional.of(changing);
            case Action.Flow(var step) -> step.changing();
            case Action.Talk _,
                    Action.Contain _,
                    Action.Read _,
                    Action.ReadAll _,
                    Action.Refuse _ ->
                    Optional.empty();
        };
    }

    /// Its action inside a transaction, if that uses only its connection.
    public Optional<Talking> talking() {
        return switch (action) {
            case Action.Talk(var talking) -> Optional.of(talking);
            case Action.Contain(var alone) -> Optional.of(alone);
            case Action.Flow(var step) -> step.talking();
            case Action.Read _, Action.ReadAll _, Action.Write _, Action.Refuse _ ->
                    Optional.empty();
        };
    }

    /// All flags that COMMAND INFO shows.
    public List<String> flags() {
        if (keys.movable() == null) {
            return manner.flags();
        }
        var flags = new ArrayList<>(manner.flags());
        flags.add("movablekeys");
        return flags;
    }

    /// Whether a request with so many words can be this command.
    public boolean takes(int words) {
        return arity >= 0 ? words == arity : words >= -arity;
    }

    /// Whether it runs a script that may change data.
    public boolean runsScripts() {
        return manner == Manner.RUNS_SCRIPTS;
    }

    /// A request needs copies even if it has changed nothing, unless its row says that it reads or
    /// publishes.
    public CopyNeed copyNeed(Request request, Writing writing) {
        if (has(Trait.ONLY_READS, ReadContext.of(writing), request)) {
            return CopyNeed.NEVER;
        }
        var someReads = fact(Fact.Reads.class);
        return changing().isEmpty()
                        || manner == Manner.PUBLISHES
                        || (someReads != null && someReads.applies().test(request))
                ? CopyNeed.IF_CHANGED
                : CopyNeed.ALWAYS;
    }

    /// Whether it may block its client until an element arrives.
    public boolean waits() {
        return manner.blocks;
    }

    /// Whether it needs little time and memory, whatever the data.
    public boolean isSmall() {
        return manner.flags().contains("fast") && (manner == Manner.PUBLISHES || keys.isOne())
                || has(Trait.SMALL);
    }

    /// Whether the writer usually runs it in microseconds: it runs no script, and neither copies
    /// nor combines whole objects. A thread that has read such requests may run them itself.
    public boolean isBrief() {
        return isSmall()
                || has(Trait.BRIEF)
                || has(Trait.OF_TYPE)
                        && (keys.isOne()
                                || waits()
                                || hasKeys() && manner.flags().contains("fast"));
    }

    public boolean usesData() {
        return waitsForData() && !(action instanceof Action.Talk);
    }

    /// Whether a replica that is still loading refuses it, because it needs the data or because
    /// Redis does so.
    public boolean waitsForData() {
        return switch (action) {
            case Action.Contain _, Action.Refuse _ -> false;
            case Action.Talk _ -> !manner.flags().contains("loading");
            case Action.Read _, Action.ReadAll _, Action.Write _ -> true;
            case Action.Flow(var step) -> step.needsData();
        };
    }

    /// The reply of COMMAND INFO.
    public Answer info(List<Command> subcommands) {
        return Answer.many(
                Answer.bulk(name),
                Answer.number(arity()),
                Answer.statuses(flags()),
                Answer.number(keys.first()),
                Answer.number(keys.last()),
                Answer.number(keys.step()),
                Answer.statuses(categories().stream().map(category -> "@" + category).toList()),
                Answer.NOTHING,
                Answer.NOTHING,
                Answer.list(subcommands, each -> each.info(List.of())));
    }

    /// The reply of COMMAND DOCS.
    public Answer docs(List<Command> subcommands) {
        SequencedMap<String, Answer> docs = new LinkedHashMap<>();
        docs.put("summary", Answer.bulk(summary));
        docs.put("since", Answer.bulk("0.1.0"));
        docs.put("group", Answer.bulk(group));
        if (!subcommands.isEmpty()) {
            SequencedMap<String, Answer> inside = new LinkedHashMap<>();
            subcommands.forEach(each -> inside.put(each.name(), each.docs(List.of())));
            docs.put("subcommands", Answer.pairs(inside));
        }
        return Answer.pairs(docs);
    }
}
