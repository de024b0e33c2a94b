/// The commands of the test tools, which plug into `minidote`.
@org.jspecify.annotations.NullMarked
module io.minidote.commands {
    requires static org.jspecify;
    requires info.picocli;
    requires io.minidote.benchmark;
    requires io.minidote.client;
    requires io.minidote.history;
    requires io.minidote.local;
    requires io.minidote.sim;
    requires io.minidote.torture;

    provides io.minidote.client.PluginCommand with
            io.minidote.commands.SimulateCommand,
            io.minidote.commands.CheckCommand,
            io.minidote.commands.TortureCommand,
            io.minidote.commands.BenchCommand;

    opens io.minidote.commands to
            info.picocli;
}
