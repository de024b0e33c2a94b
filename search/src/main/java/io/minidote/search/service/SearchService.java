package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.budget.Account;
import io.minidote.budget.Claim;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SessionToken;
import io.minidote.memory.ProcessMemory;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.replica.ReplicaAccess;
import io.minidote.search.index.GraphMemory;
import io.minidote.search.index.IndexStatus;
import io.minidote.search.index.IndexView;
import io.minidote.search.index.Indexer;
import io.minidote.search.index.Indexes;
import io.minidote.search.index.Searcher;
import io.minidote.search.query.Page;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.SearchException;
import io.minidote.state.Bucket;
import io.minidote.state.StoredIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The search of one node, which all its APIs share. Methods block unless they say otherwise.
public final class SearchService implements AutoCloseable {

    private static final Map<Node, SearchService> OF_NODES = new ConcurrentHashMap<>();

    /// The folder of the index files in a data directory.
    public static final String FOLDER = "search";

    /// A search waits this long for its index.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /// A search may keep the thread of its connection for this long.
    private static final Duration BRIEF = Duration.ofMillis(2);

    private static final int FEW_RESULTS = 200;
    private static final int SHORT_QUERY = 2_048;
    private static final int FEW_LEVELS = 128;

    /// Lucene's recursion in the deepest query exceeds the default stack.
    private static final long WORKER_STACK = 8 << 20;

    /// FT.INFO waits for an index on this number of keys, and reports the progress of a larger one.
    private static final int FEW_KEYS = 2_000;

    /// @param cursor has further rows; 0 for none
    public record Result(Plan plan, Page page, long cursor) {}

    private final Node node;
    private final Indexes indexes;
    private final Indexer indexer;
    private final Calls calls;
    private final Account results;
    private final Cursors cursors;
    private volatile Supplier<Duration> timeout;
    private final ThreadPoolExecutor workers;

    private SearchService(Node node) {
        this.node = node;
        var configuration = node.configuration();
        var memory =
                configuration.get(Setting.SEARCH_MEMORY).bytes(configuration.memoryPlan().base());
        var configured = configuration.get(Setting.SEARCH_TIMEOUT);
        timeout = () -> configured;
        indexes =
                new Indexes(
                        node.journal()::take,
                        node::now,
                        memory / 2,
                        new GraphMemory(memory, () -> ProcessMemory.BUDGET.free(Claim.BACKGROUND)));
        indexer = new Indexer(indexes, node.folder().map(folder -> folder.resolve(FOLDER)));
        calls = new Calls(node);
        results = SearchBudget.account(memory / 2);

        var threads = Math.max(2, Runtime.getRuntime().availableProcessors());
        workers =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform()
                                .daemon()
                                .stackSize(WORKER_STACK)
                                .name("minidote-search-", 0)
                                .factory());
        workers.allowCoreThreadTimeOut(true);
        // A quarter of the memory for results stays free for searches.
        cursors =
                new Cursors(
                        memory / 8 * 3,
                        workers,
                        () ->
                                node.memoryGuard().isPaused()
                                        || node.serving() instanceof ReplicaAccess.Serving.NotYet);
    }

    /// The service of a started node. It ends with the node, and has no thread without an index.
    public static SearchService of(Node node) {
        var known = OF_NODES.get(node);
        if (known != null) {
            return known;
        }
        var service =
                OF_NODES.computeIfAbsent(
                        node,
                        _ -> {
                            var made = new SearchService(node);
                            if (!node.ended().isDone()) {
                                node.journal().readBy(made.indexer::start);
                                node.indexRebuilds().measureBy(made::built);
                            }
                            return made;
                        });
        var _ =
                node.ended()
                        .whenComplete((_, _) -> {
                            OF_NODES.remove(node);
                            service.close();
                        });
        return service;
    }

    /// The built part of an index; empty unless its build advances.
    private OptionalDouble built(StoredIndex name) {
        return indexes.status(name).stream()
                .filter(index -> !index.isReady() && index.trouble().isEmpty())
                .mapToDouble(IndexStatus::progress)
                .findAny();
    }

    /// Empty if no API has asked for it.
    public static Optional<SearchService> running(Node node) {
        return Optional.ofNullable(OF_NODES.get(node));
    }

    public void reachShardsBy(ShardTransport transport) {
        calls.transport = transport;
    }

    public Indexes indexes() {
        return indexes;
    }

    /// Counts results against `search.memory` until it is closed.
    public SearchBudget budget() {
        return new SearchBudget(results);
    }

    public Cursors cursors() {
        return cursors;
    }

    public Duration timeout() {
        return timeout.get();
    }

    /// Replaces the setting `search.timeout` by a value that may change; zero for no limit.
    public void takeTimeoutFrom(Supplier<Duration> current) {
        timeout = current;
    }

    /// Runs blocking methods for a caller that must not block.
    public static <T> CompletableFuture<T> inBackground(Supplier<T> request) {
        return CompletableFuture.supplyAsync(request, Calls.WAITING);
    }

    /// The indexes of a bucket, in the order of their names.
    public static List<Bytes> names(Bucket stored, Bytes bucket) {
        return StoredIndex.all(stored).stream()
                .filter(each -> !each.isAlias() && each.bucket().equals(bucket))
                .map(StoredIndex::name)
                .toList();
    }

    /// @return a clock that covers the edit at this shard
    public VectorClock edit(IndexEdit edit, SearchCaller caller, IndexEdit.Author author) {
        try (var budget = budget()) {
            return new IndexEdits(node, calls).everywhere(edit, caller, author, budget);
        }
    }

    /// One view for some lookups. It covers the view that is published now.
    public IndexView open(List<Lookup> lookups) {
        var names =
                lookups.stream()
                        .filter(this::needsFiles)
                        .map(Lookup::index)
                        .collect(Collectors.toSet());
        var opened = indexes.open(names);
        if (opened != null) {
            return opened;
        }
        try {
            var later = indexes.openLater(names);
            indexer.start();
            return later.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException _) {
            throw new SearchException(
                    SearchException.Reason.NOT_READY,
                    names.stream()
                            .flatMap(name -> indexes.status(name).stream())
                            .map(SearchService::delay)
                            .collect(Collectors.joining("; ")));
        }
    }

    private static String delay(IndexStatus index) {
        var reason =
                !index.trouble().isEmpty()
                        ? "is not updated: " + index.trouble()
                        : index.isReady()
                                ? "is " + index.backlog() + " keys behind"
                                : "is being built: " + (int) (100 * index.progress()) + " %";
        return "the index " + SearchException.shortened(index.name()) + " " + reason;
    }

    private boolean needsFiles(Lookup lookup) {
        return lookup.kind() != Lookup.Kind.INFO
                || indexes.status(lookup.index())
                        .filter(index ->
                                index.trouble().isEmpty()
                                        && (index.isReady()
                                                || node.view().objects().size(index.bucket())
                                                        <= FEW_KEYS))
                        .isPresent();
    }

    private boolean mayBeBrief(Lookup lookup) {
        return lookup.kind() == Lookup.Kind.SEARCH
                && node.shards() == null
                && lookup.words().size() <= FEW_RESULTS
                && lookup.words().getFirst().length() <= SHORT_QUERY
                && isShallow(lookup.words().getFirst());
    }

    /// Whether a query surely fits into the stack of a connection's thread.
    private static boolean isShallow(Bytes query) {
        var levels = 0;
        for (var i = 0; i < query.length(); i++) {
            levels += "(-~".indexOf(query.at(i)) < 0 ? 0 : 1;
        }
        return levels <= FEW_LEVELS;
    }

    /// Runs a search on the caller's thread without blocking; null if it takes too long for that.
    public @Nullable Result runBriefly(IndexView view, Lookup lookup) {
        if (!mayBeBrief(lookup)) {
            return null;
        }
        try (var budget = budget()) {
            var plan = lookup.plan(view.definition(lookup.index()), budget);
            if (!(plan instanceof Plan.Find(var request))
                    || request.selection().nearest() != null
                    || request.offset() + request.count() > FEW_RESULTS) {
                return null;
            }
            budget.allow(BRIEF);
            return new Result(
                    plan,
                    view.search(
                            lookup.index(),
                            lookup.user(),
                            budget,
                            searcher -> plan.whole(searcher, budget)),
                    0);
        } catch (SearchException failed) {
            if (failed.reason() == SearchException.Reason.LIMIT) {
                return null;
            }
            throw failed;
        }
    }

    /// Runs a lookup on this view, and on one view of each other shard.
    public Result run(IndexView view, Lookup lookup) {
        return run(view, lookup, null);
    }

    /// @param owner of the cursor, if the lookup asks for one; null to get all rows
    public Result run(IndexView view, Lookup lookup, @Nullable Object owner) {
        try (var budget = budget()) {
            var plan = lookup.plan(view.definition(lookup.index()), budget);
            if (owner == null
                    || !(plan instanceof Plan.Aggregate(var request))
                    || request.cursorCount() == 0) {
                return new Result(plan, everywhere(view, lookup, plan, budget), 0);
            }
            Cursors.Rows rows;
            if (request.canStream()) {
                var streamed =
                        new StreamedRows(
                                view, lookup, request, true, () -> timeOf(plan), budget.transfer());
                var read = read(view, lookup, ShardMessage.Form.CURSOR);
                calls.otherShards()
                        .forEach(shard -> streamed.include(new ShardCursor(calls, shard, read)));
                rows = streamed;
            } else {
                rows =
                        new Cursors.StoredRows(
                                everywhere(view, lookup, plan, budget), budget.transfer());
            }
            var first = cursors.open(owner, rows, request.cursorCount(), request.cursorIdle());
            return new Result(plan, first.page(), first.cursor());
        }
    }

    private static ShardMessage.Read read(IndexView view, Lookup lookup, ShardMessage.Form form) {
        var definition = view.definition(lookup.index());
        return new ShardMessage.Read(
                lookup,
                definition.hash(),
                new ShardMessage.Sender(lookup.caller(), definition.words()),
                form);
    }

    private Page everywhere(IndexView view, Lookup lookup, Plan plan, SearchBudget budget) {
        if (calls.otherShards().isEmpty()) {
            return here(view, lookup, plan, budget, searcher -> plan.whole(searcher, budget));
        }
        var replies = calls.askOthers(read(view, lookup, ShardMessage.Form.PARTIAL_GROUPS));
        var own = here(view, lookup, plan, budget, searcher -> plan.reducedPart(searcher, budget));
        var total = own.total();
        var rows = new ArrayList<>(own.rows());
        for (var reply : replies) {
            var part = ShardMessage.page(Calls.join(reply), budget);
            total += part.total();
            rows.addAll(part.rows());
        }
        var parts = new Page(total, rows);
        return work(plan, budget, () -> plan.merge(parts, budget));
    }

    private Duration timeOf(Plan plan) {
        return plan.timeout().orElseGet(timeout);
    }

    private Page here(
            IndexView view,
            Lookup lookup,
            Plan plan,
            SearchBudget budget,
            IndexView.Reading<Page> reading) {
        var name = lookup.index();
        if (!view.has(name)) {
            var progress = indexes.status(name).map(IndexStatus::progress).orElse(0.0);
            return work(
                    plan,
                    budget,
                    () ->
                            IndexCounts.byScan(
                                            view.view(),
                                            name.bucket(),
                                            view.definition(name),
                                            Math.min(0.99, progress))
                                    .page());
        }
        return work(plan, budget, () -> view.search(name, lookup.user(), budget, reading));
    }

    private Page work(Plan plan, SearchBudget budget, Supplier<Page> task) {
        return Calls.join(
                CompletableFuture.supplyAsync(
                        () -> {
                            budget.allow(timeOf(plan));
                            return task.get();
                        },
                        workers));
    }

    /// Answers the node of another shard.
    public Bytes answer(Bytes message, SearchCaller.Rights rights) {
        return ShardMessage.reply(() ->
                switch (ShardMessage.decode(message)) {
                    case ShardMessage.Read read -> part(read, rights);
                    case ShardMessage.Next next -> cursors.answer(ownerOfPart(next, rights), next);
                    case ShardMessage.Change change -> {
                        new IndexEdits(node, calls)
                                .answer(
                                        change,
                                        rights.author(change.sender().caller(), node.view()));
                        yield new Cursors.Portion(new Page(0, List.of()), 0);
                    }
                });
    }

    /// A cursor ends for its user when the user's patterns at this shard change.
    private Object ownerOfPart(ShardMessage message, SearchCaller.Rights rights) {
        var caller = message.sender().caller();
        return List.of(caller, rights.visibility(caller, List.of(), node.view()).patterns());
    }

    private Cursors.Portion part(ShardMessage.Read read, SearchCaller.Rights rights) {
        var lookup = read.lookup();
        if (!lookup.token().isEmpty()) {
            if (!(SessionToken.parse(node.shards(), node.view().move(), lookup.token())
                    instanceof Decoded.Value<VectorClock>(var clock))) {
                throw SearchException.invalid("This is no session token: %s", lookup.token());
            }
            calls.await(clock);
        }
        try (var view = open(List.of(lookup));
                var budget = budget()) {
            var keys = rights.visibility(lookup.caller(), lookup.user().patterns(), view.view());
            var own = view.knows(lookup.index()) ? view.definition(lookup.index()) : null;
            if (own == null || own.hash() != read.definition()) {
                throw new SearchException(
                        SearchException.Reason.NOT_READY,
                        calls.difference(
                                        lookup.index().name(),
                                        own == null ? List.of() : own.words(),
                                        read.sender().definition())
                                + "; if that lasts, repeat its failed FT.CREATE or FT.ALTER, or "
                                + IndexEdits.REPAIR);
            }
            var plan = lookup.plan(own, budget);
            var limited = lookup.limitedTo(keys);
            if (read.form() == ShardMessage.Form.CURSOR
                    && plan instanceof Plan.Aggregate(var request)
                    && request.canStream()) {
                return cursors.open(
                        ownerOfPart(read, rights),
                        new StreamedRows(
                                view,
                                limited,
                                request,
                                false,
                                () -> timeOf(plan),
                                budget.transfer()),
                        Searcher.Matches.FEW,
                        ShardCursor.IDLE);
            }
            return new Cursors.Portion(
                    here(
                            view,
                            limited,
                            plan,
                            budget,
                            searcher ->
                                    read.form() == ShardMessage.Form.PARTIAL_GROUPS
                                            ? plan.reducedPart(searcher, budget)
                                            : plan.part(searcher, budget)),
                    0);
        }
    }

    /// Writes the index files.
    @Override
    public void close() {
        cursors.close();
        indexer.close();
    }
}
