package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.base.DurationText;
import io.minidote.base.SizeText;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.pubsub.KeyEvents;
import io.minidote.doors.redis.statistics.CommandStats;
import io.minidote.doors.redis.statistics.SlowLog;
import io.minidote.eviction.EvictionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A setting that CONFIG SET changes, until the door closes.
///
/// @param wrong why a value makes no sense, if so
public record Tunable(
        String name,
        BiFunction<DoorContext, String, Optional<String>> wrong,
        Function<DoorContext, String> get,
        BiConsumer<DoorContext, String> set) {

    /// Redis takes no smaller limit.
    private static final int LEAST_VALUE = 1 << 20;

    private static final int LONGEST_NAMES = 1 << 16;

    /// CONFIG GET shows it, but CONFIG SET refuses to change it.
    private static final String PASSWORD = "requirepass";

    private static final Pattern NAME = Pattern.compile("[^,\\s]+");

    static final List<Tunable> ALL =
            List.of(
                    new Tunable(
                            "maxmemory-policy",
                            Tunable::wrongPolicy,
                            door -> door.eviction().policy().toString(),
                            (door, text) ->
                                    door.eviction().policy(EvictionPolicy.of(text).orElseThrow())),
                    new Tunable(
                            "maxmemory",
                            Tunable::wrongMemory,
                            door -> Long.toString(door.eviction().limit(door.options().memory())),
                            (door, text) ->
                                    door.eviction().lowerLimit(SizeText.parse(text).orElseThrow())),
                    new Tunable(
                            "timeout",
                            (_, text) -> wrong(text, 0, Integer.MAX_VALUE),
                            door -> Long.toString(door.idleClients().timeout()),
                            (door, text) -> door.idleClients().timeout(Long.parseLong(text))),
                    new Tunable(
                            "tracking-table-max-keys",
                            (_, text) -> wrong(text, 0, Integer.MAX_VALUE),
                            door -> Integer.toString(door.invalidations().mostKeys()),
                            (door, text) -> door.invalidations().mostKeys(Integer.parseInt(text))),
                    number(
                            "slowlog-log-slower-than",
                            -1,
                            Long.MAX_VALUE,
                            commandStats -> commandStats.slow().slowerThan(),
                            (commandStats, micros) -> commandStats.slow().setSlowerThan(micros)),
                    number(
                            "slowlog-max-len",
                            0,
                            SlowLog.LONGEST,
                            commandStats -> commandStats.slow().most(),
                            (commandStats, most) -> commandStats.slow().setMost((int) most)),
                    number(
                            "latency-monitor-threshold",
                            0,
                            Long.MAX_VALUE / 1_000,
                            commandStats -> commandStats.latency().threshold(),
                            (commandStats, millis) -> commandStats.latency().setThreshold(millis)),
                    new Tunable(
                            "proto-max-bulk-len",
                            Tunable::wrongLength,
                            door -> Integer.toString(door.largestValue()),
                            (door, text) ->
                                    door.limitValues((int) SizeText.parse(text).orElseThrow())),
                    new Tunable(
                            "sentinel-masters",
                            (_, text) ->
                                    unless(
                                            text.length() <= LONGEST_NAMES,
                                            "the names have at most " + LONGEST_NAMES + " letters"),
                            door -> String.join(",", door.masterNames()),
                            (door, text) ->
                                    door.masterNames(
                                            NAME.matcher(text)
                                                    .results()
                                                    .map(MatchResult::group)
                                                    .toList())),
                    scriptTimeout("busy-reply-threshold"),
                    scriptTimeout("lua-time-limit"),
                    searchTimeout("search.timeout"),
                    searchTimeout("search-timeout"),
                    new Tunable(
                            PASSWORD,
                            (door, password) ->
                                    unless(
                                            password.isEmpty() && !door.users().hasPassword(),
                                            "it would hold only at this node, until it stops: set"
                                                    + " redis.password-file at all nodes, or change"
                                                    + " that file"),
                            door -> door.users().hasPassword() ? "(not shown)" : "",
                            (_, _) -> {}),
                    new Tunable(
                            KeyEvents.SETTING,
                            (_, letters) ->
                                    unless(
                                            KeyEvents.isValid(letters),
                                            "Invalid event class character. Use 'Ag$lshzxeKEtmdn'."),
                            door -> door.keyEvents().wanted(),
                            (door, letters) -> door.keyEvents().want(letters)));

    private static Optional<String> wrongPolicy(DoorContext door, String text) {
        var policy = EvictionPolicy.of(text);
        return policy.isPresent()
                ? door.eviction().refusal(policy.get())
                : Optional.of(
                        "argument(s) must be one of the following: "
                                + String.join(", ", EvictionPolicy.names()));
    }

    static List<String> names() {
        return ALL.stream()
                .map(Tunable::name)
                .filter(name -> !name.equals(PASSWORD))
                .sorted()
                .toList();
    }

    /// In milliseconds; Redis has two names for it.
    private static Tunable scriptTimeout(String name) {
        return new Tunable(
                name,
                (_, text) -> wrong(text, 0, Integer.MAX_VALUE),
                door -> Long.toString(door.runningScript().timeout().toMillis()),
                (door, text) ->
                        door.runningScript().timeout(Duration.ofMillis(Long.parseLong(text))));
    }

    /// It has the name of the setting, and that of Redis.
    private static Tunable searchTimeout(String name) {
        return new Tunable(
                name,
                (_, text) ->
                        unless(
                                duration(text).isPresent(),
                                "argument must be milliseconds, or a duration such as 2s"),
                door -> Long.toString(door.searchTimeout().toMillis()),
                (door, text) -> door.searchTimeout(duration(text).orElseThrow()));
    }

    private static Optional<Duration> duration(String text) {
        try {
            return Optional.of(
                            DurationText.parse(
                                    Bytes.of(text).integer().isPresent() ? text + " ms" : text))
                    .filter(time -> time.toSeconds() < Long.MAX_VALUE / 1_000);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Tunable number(
            String name,
            long least,
            long most,
            ToLongFunction<CommandStats> get,
            ObjLongConsumer<CommandStats> set) {
        return new Tunable(
                name,
                (_, text) -> wrong(text, least, most),
                door -> Long.toString(get.applyAsLong(door.commandStats())),
                (door, text) -> set.accept(door.commandStats(), Long.parseLong(text)));
    }

    private static Optional<String> unless(boolean isValid, String why) {
        return isValid ? Optional.empty() : Optional.of(why);
    }

    private static Optional<String> wrong(String text, long least, long most) {
        var value = Bytes.of(text).integer();
        if (value.isEmpty()) {
            return Optional.of("argument couldn't be parsed into an integer");
        }
        return unless(
                least <= value.getAsLong() && value.getAsLong() <= most,
                "argument must be between %d and %d inclusive".formatted(least, most));
    }

    /// The memory of the process is divided when the node starts, so the limit can only be lowered.
    private static Optional<String> wrongMemory(DoorContext door, String text) {
        var bytes = SizeText.parse(text);
        var most = door.options().memory();
        if (bytes.isEmpty()) {
            return Optional.of("argument must be a memory value");
        }
        return unless(
                bytes.getAsLong() <= most,
                "a higher limit needs memory.max, set when the node starts; here it is " + most);
    }

    /// The other limits follow from `limit.value` when the node starts, so no value may be larger.
    private static Optional<String> wrongLength(DoorContext door, String text) {
        var bytes = SizeText.parse(text);
        var most = door.options().limits().bulk();
        if (bytes.isEmpty()) {
            return Optional.of("argument must be a memory value");
        }
        return bytes.getAsLong() > most
                ? Optional.of(
                        "larger values need limit.value, set at every node when it starts; here it is %d"
                                .formatted(most))
                : wrong(Long.toString(bytes.getAsLong()), Math.min(LEAST_VALUE, most), most);
    }

    public static Optional<Tunable> named(String name) {
        return ALL.stream().filter(each -> each.name().equals(name)).findFirst();
    }
}
