package io.minidote.doors.redis;

import io.minidote.doors.redis.backup.RestoreCommands;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.connection.WriteSwitch;
import io.minidote.doors.redis.control.AclCommands;
import io.minidote.doors.redis.control.ClientCommands;
import io.minidote.doors.redis.control.CommandInfo;
import io.minidote.doors.redis.control.ConnectionCommands;
import io.minidote.doors.redis.control.ControlCommands;
import io.minidote.doors.redis.control.DiagnosticCommands;
import io.minidote.doors.redis.control.FlushCommands;
import io.minidote.doors.redis.control.PubSubCommands;
import io.minidote.doors.redis.control.Relay;
import io.minidote.doors.redis.control.ServerCommands;
import io.minidote.doors.redis.control.Topology;
import io.minidote.doors.redis.control.UnsupportedCommands;
import io.minidote.doors.redis.data.AnyTypeCommands;
import io.minidote.doors.redis.data.BitFields;
import io.minidote.doors.redis.data.Bits;
import io.minidote.doors.redis.data.BlockingPops;
import io.minidote.doors.redis.data.BoundedIncrement;
import io.minidote.doors.redis.data.ConditionalStrings;
import io.minidote.doors.redis.data.Copies;
import io.minidote.doors.redis.data.Deleting;
import io.minidote.doors.redis.data.Dumps;
import io.minidote.doors.redis.data.FieldLifetimes;
import io.minidote.doors.redis.data.Hashes;
import io.minidote.doors.redis.data.HyperLogLogs;
import io.minidote.doors.redis.data.KeySpace;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.data.Lists;
import io.minidote.doors.redis.data.Moves;
import io.minidote.doors.redis.data.ObjectCommands;
import io.minidote.doors.redis.data.RateLimits;
import io.minidote.doors.redis.data.Scans;
import io.minidote.doors.redis.data.Sets;
import io.minidote.doors.redis.data.Sorting;
import io.minidote.doors.redis.data.Strings;
import io.minidote.doors.redis.data.Substrings;
import io.minidote.doors.redis.data.json.Documents;
import io.minidote.doors.redis.data.stream.StreamClaims;
import io.minidote.doors.redis.data.stream.StreamGroups;
import io.minidote.doors.redis.data.stream.StreamInfos;
import io.minidote.doors.redis.data.stream.StreamReads;
import io.minidote.doors.redis.data.stream.StreamReleases;
import io.minidote.doors.redis.data.stream.StreamRemovals;
import io.minidote.doors.redis.data.stream.StreamToken;
import io.minidote.doors.redis.data.stream.Streams;
import io.minidote.doors.redis.data.zset.BlockingSortedSetPops;
import io.minidote.doors.redis.data.zset.Geo;
import io.minidote.doors.redis.data.zset.SortedSets;
import io.minidote.doors.redis.export.FollowerCommands;
import io.minidote.doors.redis.ingest.Ingest;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.ingest.ItemSlots;
import io.minidote.doors.redis.move.MoveCommands;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.script.Functions;
import io.minidote.doors.redis.script.Scripts;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The list of all commands: each group has its rows where its commands are.
public final class Commands {

    public static final List<Command> ALL =
            Stream.of(
                            Strings.COMMANDS,
                            ConditionalStrings.COMMANDS,
                            List.of(BoundedIncrement.COMMAND),
                            Substrings.COMMANDS,
                            Bits.COMMANDS,
                            BitFields.COMMANDS,
                            Hashes.COMMANDS,
                            FieldLifetimes.COMMANDS,
                            Sets.COMMANDS,
                            SortedSets.COMMANDS,
                            BlockingSortedSetPops.COMMANDS,
                            Lists.COMMANDS,
                            HyperLogLogs.COMMANDS,
                            Streams.COMMANDS,
                            StreamReads.COMMANDS,
                            StreamGroups.COMMANDS,
                            StreamClaims.COMMANDS,
                            List.of(StreamReleases.COMMAND),
                            StreamRemovals.COMMANDS,
                            StreamToken.COMMANDS,
                            StreamInfos.COMMANDS,
                            Documents.COMMANDS,
                            BlockingPops.COMMANDS,
                            KeySpace.COMMANDS,
                            Deleting.COMMANDS,
                            Lifetimes.COMMANDS,
                            Copies.COMMANDS,
                            Dumps.COMMANDS,
                            ObjectCommands.COMMANDS,
                            Databases.COMMANDS,
                            FlushCommands.COMMANDS,
                            Scans.COMMANDS,
                            Sorting.COMMANDS,
                            Moves.COMMANDS,
                            Geo.COMMANDS,
                            ControlCommands.COMMANDS,
                            ConnectionCommands.COMMANDS,
                            AclCommands.COMMANDS,
                            ClientCommands.COMMANDS,
                            CommandInfo.COMMANDS,
                            ServerCommands.COMMANDS,
                            DiagnosticCommands.COMMANDS,
                            PubSubCommands.COMMANDS,
                            Scripts.COMMANDS,
                            Functions.COMMANDS,
                            Topology.COMMANDS,
                            Topology.REFUSALS,
                            UnsupportedCommands.COMMANDS,
                            AnyTypeCommands.COMMANDS,
                            RateLimits.COMMANDS,
                            List.of(
                                    ControlCommands.EXPORT,
                                    WriteSwitch.COMMAND,
                                    MoveCommands.COMMAND),
                            List.of(Relay.COMMAND),
                            FollowerCommands.COMMANDS,
                            Ingest.COMMANDS,
                            RestoreCommands.COMMANDS)
                    .flatMap(Collection::stream)
                    .toList();

    static final CommandTable TABLE = new CommandTable(ALL);

    private Commands() {}

    public static ItemSlots itemSlots() {
        return new ItemSlots(TABLE);
    }

    /// The reason why a node with this number of databases would skip an item of an import.
    public static Optional<String> obstacle(Item item, int databases) {
        return ItemCodec.obstacle(item, TABLE, databases);
    }
}
