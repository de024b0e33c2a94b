package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The settings of a client from CLIENT TRACKING and CLIENT CACHING. They are a value, so that a
/// transaction can calculate the later ones before it runs.
///
/// @param mode empty without tracking
/// @param caching whether CLIENT CACHING applies to the next command
record TrackingChoice(Optional<Mode> mode, boolean caching) {

    static final TrackingChoice OFF = new TrackingChoice(Optional.empty(), false);

    /// @param broadcasts whether the client receives the changes of all keys with certain prefixes;
    ///   otherwise of the keys that it has read
    /// @param ignoresOwn whether it receives no changes of its own
    /// @param target the connection that receives the invalidations in its place
    record Mode(
            boolean broadcasts,
            boolean optIn,
            boolean optOut,
            boolean ignoresOwn,
            Optional<Connected> target,
            List<Bytes> prefixes) {

        List<Bytes> request() {
            var words = new ArrayList<>(List.of("CLIENT", "TRACKING", "ON"));
            add(words, broadcasts, "BCAST");
            add(words, optIn, "OPTIN");
            add(words, optOut, "OPTOUT");
            add(words, ignoresOwn, "NOLOOP");
            target.ifPresent(
                    to -> words.addAll(List.of("REDIRECT", Long.toString(to.clientInfo().id))));
            return Stream.concat(
                            words.stream().map(Bytes::of),
                            prefixes.stream()
                                    .flatMap(prefix -> Stream.of(Bytes.of("PREFIX"), prefix)))
                    .toList();
        }

        boolean hearsOf(Bytes key) {
            for (var i = 0; broadcasts && i < prefixes.size(); i++) {
                if (key.startsWith(prefixes.get(i))) {
                    return true;
                }
            }
            return false;
        }
    }

    /// The settings after a request, and its reply.
    record Result(TrackingChoice choice, Answer answer) {}

    boolean isOn() {
        return mode.isPresent();
    }

    /// Whether the keys that the next command reads are remembered.
    boolean remembersReads() {
        return mode.isPresent()
                && !mode.get().broadcasts()
                && (mode.get().optIn() ? caching : !(mode.get().optOut() && caching));
    }

    TrackingChoice withCaching(boolean chosen) {
        return chosen == caching ? this : new TrackingChoice(mode, chosen);
    }

    private Result refuse(Answer error) {
        return new Result(this, error);
    }

    // --- CLIENT TRACKING

    private static final class Options {
        private boolean broadcasts;
        private boolean optIn;
        private boolean optOut;
        private boolean ignoresOwn;
        private Optional<Connected> target = Optional.empty();
        private final List<Bytes> prefixes = new ArrayList<>();
    }

    /// The settings after CLIENT TRACKING.
    Result track(Client client, Request request) {
        var options = new Options();
        for (var i = 3; i < request.size(); i++) {
            var more = i + 1 < request.size();
            switch (request.keyword(i)) {
                case "REDIRECT" -> {
                    if (!more) {
                        return refuse(Errors.SYNTAX);
                    }
                    if (options.target.isPresent()) {
                        return refuse(
                                Answer.error(
                                        "A client can only redirect to a single other client"));
                    }
                    var other = request.word(++i).integer();
                    if (other.isEmpty()) {
                        return refuse(Errors.NOT_AN_INTEGER);
                    }
                    options.target = client.door().connection(other.getAsLong());
                    if (options.target.isEmpty()) {
                        return refuse(
                                Answer.error("The client ID you want redirect to does not exist"));
                    }
                }
                case "PREFIX" -> {
                    if (!more) {
                        return refuse(Errors.SYNTAX);
                    }
                    options.prefixes.add(request.word(++i));
                }
                case "BCAST" -> options.broadcasts = true;
                case "OPTIN" -> options.optIn = true;
                case "OPTOUT" -> options.optOut = true;
                case "NOLOOP" -> options.ignoresOwn = true;
                default -> {
                    return refuse(Errors.SYNTAX);
                }
            }
        }
        return switch (request.keyword(2)) {
            case "ON" -> turnOn(client, options);
            case "OFF" -> new Result(OFF, Answer.OK);
            default -> refuse(Errors.SYNTAX);
        };
    }

    private Result turnOn(Client client, Options options) {
        if (!options.broadcasts && !options.prefixes.isEmpty()) {
            return refuse(Answer.error("PREFIX option requires BCAST mode to be enabled"));
        }
        if (mode.isPresent() && mode.get().broadcasts() != options.broadcasts) {
            return refuse(cannotSwitch("BCAST mode on/off"));
        }
        if (options.broadcasts && (options.optIn || options.optOut)) {
            return refuse(Answer.error("OPTIN and OPTOUT are not compatible with BCAST"));
        }
        if (options.optIn && options.optOut) {
            return refuse(Answer.error("You can't specify both OPTIN mode and OPTOUT mode"));
        }
        if (mode.isPresent()
                && (options.optIn && mode.get().optOut() || options.optOut && mode.get().optIn())) {
            return refuse(cannotSwitch("OPTIN/OPTOUT mode"));
        }
        var before = mode.map(Mode::prefixes).orElse(List.of());
        var prefixes = new ArrayList<>(before);
        for (var i = 0; i < options.prefixes.size(); i++) {
            var prefix = options.prefixes.get(i);
            for (var other : before) {
                if (overlap(prefix, other)) {
                    return refuse(overlaps(prefix, "an existing", other));
                }
            }
            for (var other : options.prefixes.subList(i + 1, options.prefixes.size())) {
                if (overlap(prefix, other)) {
                    return refuse(overlaps(prefix, "another provided", other));
                }
            }
            prefixes.add(prefix);
        }
        if (options.broadcasts && prefixes.isEmpty()) {
            prefixes.add(Bytes.EMPTY);
        }
        prefixes.sort(null);
        var chosen =
                new Mode(
                        options.broadcasts,
                        options.optIn,
                        options.optOut,
                        options.ignoresOwn,
                        options.target.filter(target -> target != client.connected()),
                        List.copyOf(prefixes));
        return new Result(new TrackingChoice(Optional.of(chosen), caching), Answer.OK);
    }

    private static Answer cannotSwitch(String what) {
        return Answer.error(
                "You can't switch %s before disabling tracking for this client, and then re-enabling it with a different mode."
                        .formatted(what));
    }

    private static boolean overlap(Bytes one, Bytes other) {
        return one.startsWith(other) || other.startsWith(one);
    }

    private static Answer overlaps(Bytes prefix, String which, Bytes other) {
        return Answer.error(
                "Prefix '%s' overlaps with %s prefix '%s'. Prefixes for a single client must not overlap."
                        .formatted(Errors.shortened(prefix), which, Errors.shortened(other)));
    }

    // --- CLIENT CACHING

    /// The settings after CLIENT CACHING.
    Result cache(Request request) {
        if (mode.isEmpty()) {
            return refuse(
                    Answer.error(
                            "CLIENT CACHING can be called only when the client is in tracking mode"
                                    + " with OPTIN or OPTOUT mode enabled"));
        }
        var word = request.keyword(2);
        if (!word.equals("YES") && !word.equals("NO")) {
            return refuse(Errors.SYNTAX);
        }
        var fits = word.equals("YES") ? mode.get().optIn() : mode.get().optOut();
        if (!fits) {
            return refuse(
                    Answer.error(
                            "CLIENT CACHING %s is only valid when tracking is enabled in %s mode."
                                    .formatted(word, word.equals("YES") ? "OPTIN" : "OPTOUT")));
        }
        return new Result(withCaching(true), Answer.OK);
    }

    // --- CLIENT TRACKINGINFO

    /// @param target the connection that receives the invalidations, as CLIENT GETREDIR returns it
    /// @param isBroken whether that connection has been closed
    Answer describe(long target, boolean isBroken) {
        var flags = new ArrayList<String>();
        flags.add(isOn() ? "on" : "off");
        mode.ifPresent(chosen -> {
            add(flags, chosen.broadcasts(), "bcast");
            add(flags, chosen.optIn(), "optin");
            add(flags, chosen.optIn() && caching, "caching-yes");
            add(flags, chosen.optOut(), "optout");
            add(flags, chosen.optOut() && caching, "caching-no");
            add(flags, chosen.ignoresOwn(), "noloop");
            add(flags, isBroken, "broken_redirect");
        });
        var told = new LinkedHashMap<String, Answer>();
        told.put("flags", new Answer.Distinct(flags.stream().map(Answer::bulk).toList()));
        told.put("redirect", Answer.number(target));
        told.put(
                "prefixes",
                new Answer.Many(Answer.bytes(mode.map(Mode::prefixes).orElse(List.of()))));
        return Answer.pairs(told);
    }

    private static void add(List<String> flags, boolean is, String flag) {
        if (is) {
            flags.add(flag);
        }
    }
}
