/// Moves data in and out: backup, restore, import and export.
@org.jspecify.annotations.NullMarked
module io.minidote.migration {
    requires static org.jspecify;
    requires info.picocli;
    requires io.minidote.client;
    requires io.minidote.doors;
    requires io.minidote.node;
    requires io.minidote.search;
    requires tools.jackson.core;

    exports io.minidote.migration.backup;
    exports io.minidote.migration.exporting;
    exports io.minidote.migration.importing;
    exports io.minidote.migration.move;

    opens io.minidote.migration.backup to
            info.picocli;
    opens io.minidote.migration.exporting to
            info.picocli;
    opens io.minidote.migration.importing to
            info.picocli;
}
