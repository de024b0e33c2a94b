package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.MINIDOTE;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Syntax;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.ValueLimit;
import io.minidote.replica.Writing;
import io.minidote.state.StrongKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Commands on objects of every data type, by bucket, type and key.
public final class AnyTypeCommands {

    /// A sequence whose value is read as one text.
    private static final String TEXT = "sequence_text";

    public static final List<Command> COMMANDS =
            List.of(
                    MINIDOTE.read(
                            "minidote.read bucket type key [bucket type key …]",
                            Manner.READS,
                            Keys.at(3, -1, 3).behindBucket(2),
                            "Returns the values of objects of any type, all of one moment.",
                            AnyTypeCommands::read),
                    MINIDOTE.write(
                            "minidote.update bucket type key operation [argument …]",
                            Manner.ADDS,
                            Keys.at(3, 3, 1).behindBucket(2).as(KeyAccess.CHANGED),
                            "Runs an operation of any data type.",
                            "as docs/data-types.md says of the type",
                            AnyTypeCommands::update,
                            Trait.NEEDS_NO_ORDER.when((_, request) ->
                                    operation(request).filter(StrongKeys::isLocal).isPresent())));

    private AnyTypeCommands() {}

    static Answer read(ReadContext context, Request request) {
        if ((request.size() - 1) % 3 != 0) {
            return Answer.error(
                    "MINIDOTE.READ takes bucket, type and key for each object; %d words are not"
                                    .formatted(request.size() - 1)
                            + " that");
        }
        var values = new ArrayList<Answer>();
        for (var i = 1; i < request.size(); i += 3) {
            if (request.word(i + 1).text().equals(TEXT)) {
                values.add(text(context, request.word(i), request.word(i + 2)));
                continue;
            }
            var type = DataTypes.named(request.word(i + 1).text());
            if (type.isEmpty()) {
                return unknownType(request.word(i + 1));
            }
            values.add(
                    new Answer.Value(
                            context.read(
                                    new Key<>(request.word(i), request.word(i + 2), type.get()))));
        }
        return new Answer.Many(values);
    }

    private static Answer text(ReadContext context, Bytes bucket, Bytes key) {
        return new Answer.Bulk(context.read(new Key<>(bucket, key, Sequence.TYPE)).text());
    }

    static Answer update(Writing writing, Request request) {
        var type = DataTypes.named(request.word(2).text());
        return type.isEmpty() ? unknownType(request.word(2)) : update(writing, request, type.get());
    }

    private static <S extends Crdt<S, O, E>, O, E> Answer update(
            Writing writing, Request request, DataType<S, O, E> type) {
        var name = request.word(4).text();
        for (var syntax : type.operations()) {
            if (syntax.name().equals(name)) {
                return switch (syntax.parse().apply(request.from(5))) {
                    case Syntax.Parsed.Malformed<O>(var why) -> Answer.error(why);
                    case Syntax.Parsed.Operation<O>(var operation) ->
                            update(
                                    writing,
                                    new Key<>(request.word(1), request.word(3), type),
                                    operation,
                                    new ValueLimit(request.door().largestValue()));
                };
            }
        }
        return Answer.error(
                "unknown operation '%s' of %s: it has %s"
                        .formatted(
                                Errors.shortened(name),
                                type.name(),
                                type.operations().stream()
                                        .map(Syntax::toString)
                                        .collect(Collectors.joining(", "))));
    }

    private static <S extends Crdt<S, O, E>, O, E> Answer update(
            Writing writing, Key<S, O, E> key, O operation, ValueLimit limit) {
        return switch (limit.update(writing, key, operation)) {
            case Prepared.Refused<E>(var why) -> Answer.error(why);
            case Prepared.Effect<E> _, Prepared.Nothing<E> _ -> Answer.OK;
        };
    }

    /// The operation of a MINIDOTE.UPDATE; empty if the request is invalid.
    private static Optional<Object> operation(Request request) {
        var name = request.word(4).text();
        return DataTypes.named(request.word(2).text()).stream()
                .flatMap(type -> type.operations().stream())
                .filter(syntax -> syntax.name().equals(name))
                .findFirst()
                .flatMap(syntax ->
                        syntax.parse().apply(request.from(5))
                                        instanceof Syntax.Parsed.Operation<?>(var operation)
                                ? Optional.of(operation)
                                : Optional.empty());
    }

    private static Answer unknownType(Bytes name) {
        return Answer.error(
                "unknown type '%s': there are %s"
                        .formatted(
                                Errors.shortened(name),
                                DataTypes.ALL.stream()
                                        .map(entry -> entry.type().name())
                                        .collect(Collectors.joining(", "))));
    }

    /// A help text with every data type and its operations.
    public static List<String> help() {
        var lines = new ArrayList<String>();
        for (var entry : DataTypes.ALL) {
            lines.add(entry.type().name() + ": " + entry.type().meaning());
            for (var syntax : entry.type().operations()) {
                lines.add("    " + syntax + ": " + syntax.meaning());
            }
        }
        return lines;
    }
}
