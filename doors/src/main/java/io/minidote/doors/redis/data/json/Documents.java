package io.minidote.doors.redis.data.json;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import java.util.List;
import java.util.stream.Stream;

/// The rows of the commands on documents, and of the searches that their clients may try.
public final class Documents {

    public static final List<Command> COMMANDS =
            Stream.of(
                            DocumentUpdates.COMMANDS,
                            DocumentTexts.COMMANDS,
                            DocumentQueries.COMMANDS,
                            new CommandGroup("search")
                                    .refuse(
                                            "there is no search; read documents by their keys",
                                            ("ft._list ft.aggregate ft.aliasadd ft.aliasdel"
                                                            + " ft.aliasupdate ft.alter ft.config ft.create"
                                                            + " ft.cursor ft.dictadd ft.dictdel ft.dictdump"
                                                            + " ft.drop ft.dropindex ft.explain ft.explaincli"
                                                            + " ft.hybrid ft.info ft.profile ft.search"
                                                            + " ft.spellcheck ft.sugadd ft.sugdel ft.sugget"
                                                            + " ft.suglen ft.syndump ft.synupdate ft.tagvals")
                                                    .split(" ")))
                    .flatMap(List::stream)
                    .toList();

    private Documents() {}
}
