package io.minidote.doors.redis.control;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.connection.ConnectionGroup;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The commands of Redis that Minidote does not have, and the reasons, which are the answers to
/// them.
public final class UnsupportedCommands {

    public static final List<Command> COMMANDS =
            Stream.of(
                            new ConnectionGroup("scripting")
                                    .refuse("scripts are not run step by step", "script|debug"),
                            new ConnectionGroup("generic")
                                    .refuse(
                                            "a replica opens no connections for its clients; DUMP and"
                                                    + " RESTORE take keys elsewhere",
                                            "migrate",
                                            "restore-asking"),
                            new ConnectionGroup("server")
                                    .refuse(
                                            "replicas are equals; minidote serve --join makes"
                                                    + " another one",
                                            "failover"),
                            new ConnectionGroup("server")
                                    .refuse(
                                            "modules can't be loaded",
                                            "module|load",
                                            "module|loadex",
                                            "module|unload"),
                            new ConnectionGroup("array")
                                    .refuse(
                                            "there are no arrays; lists and hashes come closest",
                                            ("arcount ardel ardelrange arget argetrange argrep"
                                                            + " arinfo arinsert arlastitems arlen armget"
                                                            + " armset arnext arop arring arscan arseek arset")
                                                    .split(" ")),
                            new ConnectionGroup("vector-set")
                                    .refuse(
                                            "there are no vector sets",
                                            ("vadd vcard vdim vemb vgetattr vinfo vismember vlinks"
                                                            + " vrandmember vrange vrem vsetattr vsim")
                                                    .split(" ")),
                            new ConnectionGroup("server")
                                    .refuse(
                                            "it concerns the internals of Redis",
                                            "hotkeys",
                                            "trimslots"),
                            new ConnectionGroup("hyperloglog")
                                    .refuse(
                                            "it concerns the internals of Redis",
                                            "pfdebug",
                                            "pfselftest"))
                    .flatMap(Collection::stream)
                    .toList();

    private UnsupportedCommands() {}
}
