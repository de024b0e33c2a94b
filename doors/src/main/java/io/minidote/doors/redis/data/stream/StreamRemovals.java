package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/// XDELEX and XACKDEL: remove entries with regard to the groups.
public final class StreamRemovals {

    public static final List<Command> COMMANDS =
            List.of(
                    STREAM.write(
                            "xdelex key " + StreamReferences.USAGE + " IDS numids id …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes entries; with DELREF also from all groups, with ACKED only if all "
                                    + "groups have acknowledged them.",
                            "a concurrent delivery stays pending, without its entry; ACKED looks at"
                                    + " this replica",
                            removing(false)),
                    STREAM.write(
                            "xackdel key group " + StreamReferences.USAGE + " IDS numids id …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED_AND_SHORTENED),
                            "Acknowledges entries, and removes them as XDELEX does.",
                            "as XACK and XDELEX. With ACKED, an entry stays if its last two groups"
                                    + " acknowledge it concurrently; XTRIM with ACKED removes it",
                            removing(true)));

    private static final Answer ABSENT = Answer.number(-1);
    private static final Answer NEEDED = Answer.number(2);

    private StreamRemovals() {}

    private static Command.Changing removing(boolean acknowledges) {
        return Streams.KIND.changing(
                (writing, request, stream) -> remove(writing, request, stream, acknowledges));
    }

    private static Answer remove(
            Writing writing, Request request, EntryStream stream, boolean acknowledges) {
        var options = new OptionReader(request, acknowledges ? 3 : 2);
        StreamReferences references = null;
        var words = List.<Bytes>of();
        while (options.hasNext()) {
            if (options.skips("IDS", 1)) {
                words =
                        options.nextCounted(
                                "Number of IDs must be a positive integer",
                                "The `numids` parameter must match the number of arguments");
            } else if (references == null
                    && StreamReferences.read(options) instanceof StreamReferences read) {
                references = read;
            } else {
                options.fail(Errors.SYNTAX);
            }
        }
        if (words.isEmpty()) {
            options.fail("IDS option is required");
        }
        if (acknowledges ? !stream.hasGroup(request.word(2)) : !stream.exists()) {
            return options.failure()
                    .orElse(new Answer.Many(Collections.nCopies(words.size(), ABSENT)));
        }
        var ids = options.ids(words);
        var chosen = references == null ? StreamReferences.KEEPREF : references;
        return options.unlessFailed(() ->
                acknowledges
                        ? acknowledge(writing, request, stream, chosen, ids)
                        : delete(writing, request, stream, chosen, ids));
    }

    private static Answer delete(
            Writing writing,
            Request request,
            EntryStream stream,
            StreamReferences references,
            List<StreamId> ids) {
        var needed = references.needed(stream);
        var gone = new TreeSet<StreamId>();
        var answers = new ArrayList<Answer>();
        for (var id : ids) {
            answers.add(
                    needed.contains(id)
                            ? NEEDED
                            : gone.add(id) && stream.contains(id) ? Answer.ONE : ABSENT);
        }
        return Streams.update(
                writing,
                request,
                references.remove(stream, List.copyOf(gone)),
                new Answer.Many(answers));
    }

    private static Answer acknowledge(
            Writing writing,
            Request request,
            EntryStream before,
            StreamReferences references,
            List<StreamId> ids) {
        var group = before.group(request.word(2)).orElseThrow();
        var pending = new TreeSet<>(ids);
        pending.removeIf(id -> group.find(id).isEmpty());
        var all =
                new EqualIds(before, group, writing.level())
                        .acknowledge(writing, request.word(2), pending);
        if (!pending.isEmpty()
                && Streams.update(writing, request, all.operations(), Answer.OK)
                        instanceof Answer.Failure failure) {
            return failure;
        }
        var stream = writing.read(Streams.KIND.key(request, 1));
        var needed = references.needed(stream);
        var after = stream.group(request.word(2)).orElseThrow();
        Predicate<StreamId> stays = id -> needed.contains(id) || after.find(id).isPresent();
        var gone = pending.stream().filter(stays.negate()).toList();
        var answers = new ArrayList<Answer>();
        for (var id : ids) {
            answers.add(!pending.remove(id) ? ABSENT : stays.test(id) ? NEEDED : Answer.ONE);
        }
        return Streams.update(
                writing, request, references.remove(stream, gone), new Answer.Many(answers));
    }
}
