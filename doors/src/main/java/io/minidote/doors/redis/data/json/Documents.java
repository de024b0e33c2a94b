package io.minidote.doors.redis.data.json;

import io.minidote.doors.redis.command.Command;
import java.util.List;
import java.util.stream.Stream;

/// The rows of the commands on documents.
public final class Documents {

    public static final List<Command> COMMANDS =
            Stream.of(DocumentUpdates.COMMANDS, DocumentTexts.COMMANDS, DocumentQueries.COMMANDS)
                    .flatMap(List::stream)
                    .toList();

    private Documents() {}
}
