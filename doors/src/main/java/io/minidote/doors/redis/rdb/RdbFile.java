package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Reads an RDB file: a snapshot of all databases and functions.
public final class RdbFile {

    /// The versions of the format in Redis 8.8 and Valkey 9.1.
    private static final int REDIS = 14;

    private static final int VALKEY = 80;

    private static final String HEADER = "REDIS0000";

    private static final int FIRST_WITH_CHECKSUM = 5;

    /// Redis and Valkey give different meanings to the types from this number on.
    private static final int VALKEY_HASH = 22;

    // The codes that stand in place of a type.
    private static final int KEY_METADATA = 243;
    private static final int SLOT_SIZES = 244;
    static final int LIBRARY = 245;
    private static final int MODULE_DATA = 247;
    private static final int IDLE_TIME = 248;
    private static final int FREQUENCY = 249;
    private static final int NOTE = 250;
    private static final int DATABASE_SIZES = 251;
    private static final int EXPIRY_MILLIS = 252;
    private static final int EXPIRY_SECONDS = 253;
    private static final int DATABASE = 254;
    private static final int END = 255;

    private final RdbInput in;
    private final RdbValue.Sizes sizes;
    private final int version;
    private long database;
    private long expires = Item.NEVER;
    private long streamDatabase;
    private boolean isOfValkey;

    /// Reads the header.
    public RdbFile(RdbInput in, RdbValue.Sizes sizes) throws IOException {
        this.in = in;
        this.sizes = sizes;
        in.beginChecksum();
        var header = "";
        while (header.length() < HEADER.length()) {
            header += (char) in.octet();
            // The unread rest counts as valid, so a short foreign file is not taken for a cut one.
            var rest = (header.startsWith("V") ? "VALKEY000" : HEADER).substring(header.length());
            in.require(
                    (header + rest).matches("(REDIS\\d|VALKEY)\\d{3}"),
                    "this is no RDB file, which begins with REDIS or VALKEY");
        }
        version = Integer.parseInt(header.replaceFirst("\\D+", ""));
        if (!isKnown(version)) {
            throw in.bad(newer(version));
        }
    }

    static boolean isKnown(int version) {
        return version <= REDIS || version == VALKEY;
    }

    static String newer(int version) {
        return "RDB version %d is newer than those of Redis 8.8 (%d) and Valkey 9.1 (%d)"
                .formatted(version, REDIS, VALKEY);
    }

    /// Whether a type has the meaning in this version that [RdbValue] gives it.
    static boolean hasType(int version, int type) {
        return type < VALKEY_HASH || (type == VALKEY_HASH) == (version == VALKEY);
    }

    /// Reads the rest. The checksum is checked after the last item.
    public void read(Consumer<Item> items) throws IOException {
        for (var code = in.octet(); code != END; code = in.octet()) {
            switch (code) {
                case KEY_METADATA -> skipMetadata();
                case SLOT_SIZES -> in.skipNumbers(3);
                case LIBRARY -> items.accept(Item.library(in.string(sizes.structure())));
                case MODULE_DATA -> readModuleData(items);
                case IDLE_TIME -> {
                    in.number();
                    in.omit("the idle times of keys, which guide eviction");
                }
                case FREQUENCY -> {
                    in.octet();
                    in.omit("the access frequencies of keys, which guide eviction");
                }
                case NOTE -> readNote(items);
                case DATABASE_SIZES -> in.skipNumbers(2);
                case EXPIRY_MILLIS -> expires = Math.max(0, in.fixed(8));
                case EXPIRY_SECONDS -> expires = 1_000 * in.fixed(4);
                case DATABASE -> database = in.number();
                default -> readKey(code, items);
            }
        }
        if (version >= FIRST_WITH_CHECKSUM) {
            var computed = in.checksum();
            var stated = in.fixed(8); // 0 with `rdbchecksum no`
            in.require(
                    stated == 0 || stated == computed,
                    "the checksum is wrong: the data is damaged");
        }
    }

    /// The database of the commands that follow the snapshot of a replica.
    public long streamDatabase() {
        return streamDatabase;
    }

    /// Whether Valkey has written it. Known after [#read].
    public boolean isOfValkey() {
        return isOfValkey;
    }

    private void readNote(Consumer<Item> items) throws IOException {
        var name = in.string(sizes.structure()).text();
        var value = in.string(sizes.structure());
        if (name.equals("repl-stream-db")) {
            streamDatabase = value.integer().orElse(0);
        } else if (name.equals("valkey-ver")) {
            isOfValkey = true;
        } else if (name.equals("lua")) {
            items.accept(new Item.Call(0, List.of(Bytes.of("SCRIPT"), Bytes.of("LOAD"), value)));
        }
    }

    private void readModuleData(Consumer<Item> items) throws IOException {
        var id = in.number();
        var module = RdbValue.moduleName(id);
        var encoding = (int) id & 0x3ff;
        if (module.equals(RdbIndexes.MODULE) && RdbIndexes.knows(encoding)) {
            new RdbIndexes(in, encoding).read(items);
        } else if (!module.equals(RdbIndexes.MODULE) && !module.equals(RdbIndexes.OF_VALKEY)) {
            RdbValue.skipModuleData(in);
            in.omit("data that the module %s keeps beside the values".formatted(module));
        } else if (RdbValue.skipModuleData(in) > RdbIndexes.VALUES_WITHOUT_INDEXES) {
            var why = "%s has stored them in its format %d; repeat their FT.CREATE";
            items.accept(
                    Item.skipped(0, Bytes.of("search indexes"), why.formatted(module, encoding)));
        }
    }

    private void skipMetadata() throws IOException {
        in.require(
                version != VALKEY,
                "the snapshot was taken during a migration of slots; take another one");
        for (var left = in.count(); left > 0; left--) {
            in.skip(4);
            RdbValue.skipModuleData(in);
        }
        in.omit("metadata that modules attach to keys");
    }

    private void readKey(int type, Consumer<Item> items) throws IOException {
        var key = in.string(sizes.structure());
        try {
            if (!hasType(version, type)
                    || !RdbValue.read(in, type, sizes, Item.ofKey(database, key, expires, items))) {
                throw in.bad("the type %d is unknown".formatted(type));
            }
        } catch (BadInput bad) {
            var name = key.slice(0, Math.min(key.length(), 60));
            throw new BadInput(
                    "%s (key '%s' of database %d)".formatted(bad.getMessage(), name, database));
        }
        expires = Item.NEVER;
    }
}
