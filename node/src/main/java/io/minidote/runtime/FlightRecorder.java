package io.minidote.runtime;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/// Records the last inputs of the replica, for the analysis of an internal error.
///
/// It keeps names and sizes only. So a recording has no data of clients, and takes little memory.
final class FlightRecorder {

    private static final int KEPT = 1_000;

    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS").withZone(ZoneOffset.UTC);

    /// The summary of an input. It becomes text only when the recording is written.
    private record Entry(List<Object> items) {
        static Entry of(Object... items) {
            return new Entry(List.of(items));
        }

        @Override
        public String toString() {
            var words = new StringBuilder();
            for (var item : items) {
                words.append(words.isEmpty() ? "" : " ").append(item);
            }
            return words.toString();
        }
    }

    /// A list of entries for each step. Updates are frequent, so only their clocks are kept. Each
    /// step has a new list: the garbage collector has more work with references that are put into
    /// an old one.
    private final Deque<List<Object>> steps = new ArrayDeque<>();

    private int kept;

    void record(List<Input> inputs) {
        var step = new ArrayList<Object>(inputs.size());
        for (var input : inputs) {
            step.add(summary(input));
        }
        steps.add(step);
        kept += step.size();
        while (kept - steps.element().size() >= KEPT) {
            kept -= steps.remove().size();
        }
    }

    private static Object summary(Input input) {
        return switch (input) {
            case Input.Tick(_, var clock) -> Entry.of("tick", clock);
            case Input.Update update -> update.atLeast();
            case Input.Updates updates -> updates.atLeast();
            case Input.GiveUp _ -> Entry.of("give up");
            case Input.Await await -> Entry.of("await", await.atLeast());
            case Input.Open open -> Entry.of("open at least", open.atLeast());
            case Input.Commit commit -> Entry.of("commit", commit.transaction());
            case Input.Abort abort -> Entry.of("abort", abort.transaction());
            case Input.Watch(_, var clock, _, var what) ->
                    Entry.of("watch", what.size(), "kinds of objects from", clock);
            case Input.Unwatch(var watch) -> Entry.of("unwatch", watch);
            case Input.Notify(var wanted) -> Entry.of("notify", wanted);
            case Input.Slept(var time) -> Entry.of("slept", time);
            case Input.Pace(var pause, _) -> Entry.of("pace", pause);
            case Input.ShortOfMemory(var isShort) -> Entry.of("short of memory", isShort);
            case Input.Acknowledge asked ->
                    Entry.of("acknowledge", asked.members(), "times", asked.clock());
            case Input.RequireCopies(var rule) -> Entry.of("require", rule);
            case Input.Inspect _ -> Entry.of("inspect");
            case Input.Connected(var peer) -> Entry.of("connected", peer);
            case Input.Disconnected(var peer) -> Entry.of("disconnected", peer);
            case Input.Lost(var peer) -> Entry.of("lost messages for", peer);
            case Input.Interrupted(var peer) -> Entry.of("interrupted backlog for", peer);
            case Input.Arriving(var peer) -> Entry.of("arriving from", peer);
            case Input.Received(var envelope) -> received(envelope);
            case Input.Persisted(var appends) -> Entry.of("persisted", appends);
            case Input.Room(var bytes, var reserve, _) ->
                    Entry.of("room", bytes, "of it for removals", reserve);
            case Input.OfFailover other -> Entry.of("failover", withoutCaller(other));
            case Input.OfReturn other -> Entry.of("return", other);
            case Input.OfFaults other -> Entry.of("faults", withoutCaller(other));
            case Input.CheckIdentity(var atMost) -> Entry.of("check identity", atMost);
            case Input.NameInUse(var isInUse) -> Entry.of("name in use", isInUse);
            case Input.Fetched(var fetch, var frames, var wholeFrom) ->
                    Entry.of(
                            "fetched", frames.size(), "frames for", fetch, "whole from", wholeFrom);
            case Input.OfTransfer other -> Entry.of("transfer", other.getClass().getSimpleName());
            case Input.Strong _ -> Entry.of("strong");
            case Input.OfGroup _ -> Entry.of("group");
            case Input.Drafted _ -> Entry.of("drafted");
            case Input.MergedInPlace _ -> Entry.of("merged in place");
            case Input.NotMerged _ -> Entry.of("not merged");
            case Input.Capture() -> Entry.of("capture");
            case Input.FoundCluster() -> Entry.of("found");
            case Input.Forget forget ->
                    Entry.of(
                            "forget",
                            forget.member(),
                            forget.force() ? "by force" : "",
                            forget.diskDestroyed() ? "its disk is destroyed" : "");
            case Input.Leave _ -> Entry.of("leave");
            case Input.Rebuild _ -> Entry.of("rebuild");
            case Input.TimeFloorFound(var floor) -> Entry.of("time floor found", floor);
            case Input.ReportsFound(var reports) -> Entry.of("reports found", reports.size());
            case Input.WantLevelHold(var holds) -> Entry.of("want level hold", holds);
            case Input.Rejoin _ -> Entry.of("rejoin");
            case Input.Grant(_, var name, _) -> Entry.of("grant", name);
            case Input.ChangeLevelHold(_, var holds) -> Entry.of("level hold", holds);
            case Input.Verify _ -> Entry.of("verify");
            case Input.Compare(var settings) -> Entry.of("compare every", settings.every());
            case Input.Hashed(var result) -> Entry.of("hashed", result.ask());
            case Input.Reissue request ->
                    Entry.of("again", request.updates().getFirst().update().last());
        };
    }

    /// The caller of a request holds its response, and so perhaps a view with all its data.
    private static Object withoutCaller(Input input) {
        return input instanceof Input.Request ? input.getClass().getSimpleName() : input;
    }

    private static Entry received(Envelope envelope) {
        return switch (envelope.message()) {
            case PeerMessage.Updates(var origin, var frames, var end, _, _) ->
                    Entry.of(
                            "received from",
                            envelope.from(),
                            frames.size(),
                            "updates of",
                            origin,
                            "from",
                            frames.isEmpty() ? "-" : frames.getFirst().first(),
                            "to",
                            frames.isEmpty() ? "-" : frames.getLast().last(),
                            end ? "the end" : "");
            case PeerMessage.Brief(var origin, var frames, _) ->
                    Entry.of(
                            "received from",
                            origin,
                            frames.size(),
                            "updates in brief from",
                            frames.isEmpty() ? "-" : frames.getFirst().first(),
                            "to",
                            frames.isEmpty() ? "-" : frames.getLast().last());
            case PeerMessage.State(var transfer, var index, var chunk) ->
                    Entry.of(
                            "received from",
                            envelope.from(),
                            "chunk",
                            index,
                            "of transfer",
                            transfer,
                            chunk.end(),
                            chunk.percent());
            case PeerMessage.Compare(var step) -> // without the names of keys
                    Entry.of("received from", envelope.from(), step.getClass().getSimpleName());
            case PeerMessage.Slice(var number, _, _, var content) ->
                    Entry.of(
                            "received from",
                            envelope.from(),
                            content.length(),
                            "bytes of slice",
                            number);
            case PeerMessage.Strong(var group, var bytes) ->
                    Entry.of("received from", envelope.from(), bytes.length(), "bytes for", group);
            case PeerMessage.Consensus _, PeerMessage.AskForRights _, PeerMessage.Subscribers _ ->
                    Entry.of(
                            "received from",
                            envelope.from(),
                            envelope.message().getClass().getSimpleName());
            case PeerMessage other -> Entry.of("received from", envelope.from(), other);
        };
    }

    /// Writes the recording and the error to a file.
    ///
    /// @return the file
    Path write(Path folder, Throwable why) throws IOException {
        var text = new StringWriter();
        try (var out = new PrintWriter(text)) {
            out.println("Minidote stopped because something happened that cannot be.");
            why.printStackTrace(out);
            out.println();
            out.println("The last inputs of the replica, the newest at the end:");
            for (var step : steps) {
                for (var entry : step) {
                    out.println(entry instanceof VectorClock ? "update at least " + entry : entry);
                }
            }
        }
        var path = folder.resolve("flight-" + FILE_TIME.format(Instant.now()) + ".txt");
        var ownerOnly =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try (var channel =
                Files.newByteChannel(
                        path,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        ownerOnly)) {
            var bytes = ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        }
        return path;
    }
}
