package io.minidote.doors.users;

import io.minidote.base.Latin1;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Commands that are allowed on some keys and channels. A user has one selector at its root, and
/// may have more in parentheses; a request needs one that allows all of it.
record AclSelector(CommandRules commands, List<KeyPattern> keys, List<RulePattern> channels) {

    private static final KeyPattern ANY_KEY = new KeyPattern(new RulePattern("*"), true, true);
    private static final RulePattern ANY_CHANNEL = new RulePattern("*");

    AclSelector {
        keys = List.copyOf(keys);
        channels = List.copyOf(channels);
    }

    static AclSelector none(KnownCommands known) {
        return new AclSelector(CommandRules.none(known), List.of(), List.of());
    }

    static AclSelector all(KnownCommands known) {
        return new AclSelector(CommandRules.all(known), List.of(ANY_KEY), List.of(ANY_CHANNEL));
    }

    boolean isAll() {
        return commands.isAll() && hasAllKeys() && hasAllChannels();
    }

    boolean hasAllKeys() {
        return !keys.isEmpty() && keys.getFirst().isAny();
    }

    private boolean hasAllChannels() {
        return !channels.isEmpty() && channels.getFirst().isAny();
    }

    // --- what it allows

    Optional<Denied> denies(Access access) {
        if (!commands.allow(access)) {
            return Optional.of(new Denied(Denied.Reason.COMMAND, access.command()));
        }
        if (!hasAllKeys()) {
            for (var use : access.keys()) {
                if (!allows(use)) {
                    return Optional.of(new Denied(Denied.Reason.KEY, use.name()));
                }
            }
        }
        if (!hasAllChannels()) {
            for (var use : access.channels()) {
                if (!allows(use)) {
                    return Optional.of(new Denied(Denied.Reason.CHANNEL, use.name().text()));
                }
            }
        }
        return Optional.empty();
    }

    boolean allows(Access.KeyUse use) {
        for (var pattern : keys) {
            if (use.isPrefix() ? pattern.allowsAllFrom(use) : pattern.allows(use)) {
                return true;
            }
        }
        return false;
    }

    /// A pattern is allowed only as it stands: whether others cover it can't be told.
    private boolean allows(Access.ChannelUse use) {
        var name = Latin1.text(use.name());
        for (var pattern : channels) {
            if (use.isPattern() ? pattern.text().equals(name) : pattern.matches(use.name())) {
                return true;
            }
        }
        return false;
    }

    // --- rules

    /// The same with one more rule of ACL SETUSER.
    AclSelector with(String rule) throws WrongRule {
        return switch (rule.toLowerCase(Locale.ROOT)) {
            case "" -> this;
            case "allkeys" -> withKeys("~*");
            case "resetkeys" -> new AclSelector(commands, List.of(), channels);
            case "allchannels" -> withChannel(ANY_CHANNEL);
            case "resetchannels" -> new AclSelector(commands, keys, List.of());
            case "allcommands" -> with(CommandRules.ALL);
            case "nocommands" -> with(CommandRules.NONE);
            default -> withSigned(rule);
        };
    }

    /// A rule whose first character tells its kind.
    private AclSelector withSigned(String rule) throws WrongRule {
        if (rule.indexOf(' ') >= 0 || rule.indexOf('\0') >= 0) {
            throw new WrongRule(WrongRule.SYNTAX);
        }
        return switch (rule.charAt(0)) {
            case '+', '-' -> new AclSelector(commands.with(rule), keys, channels);
            case '~', '%' -> withKeys(rule);
            case '&' -> withChannel(new RulePattern(rule.substring(1)));
            default -> throw new WrongRule(WrongRule.SYNTAX);
        };
    }

    /// The same with a rule that was stored, maybe by a release with other commands.
    AclSelector withStored(String rule) throws WrongRule {
        return rule.startsWith("+") || rule.startsWith("-")
                ? new AclSelector(commands.withStored(rule), keys, channels)
                : with(rule);
    }

    private AclSelector withKeys(String rule) throws WrongRule {
        var tilde = rule.indexOf('~');
        var letters = rule.substring(0, Math.max(0, tilde)).toUpperCase(Locale.ROOT);
        if (tilde < 0 || !letters.matches("|%R|%W|%RW|%WR")) {
            // Redis looks at the earlier patterns before the syntax.
            throw new WrongRule(
                    hasAllKeys() ? useless("allkeys", "resetkeys", "patterns") : WrongRule.SYNTAX);
        }
        var added =
                new KeyPattern(
                        new RulePattern(rule.substring(tilde + 1)),
                        letters.isEmpty() || letters.contains("R"),
                        letters.isEmpty() || letters.contains("W"));
        if (added.isAny()) {
            return new AclSelector(commands, List.of(added), channels);
        }
        if (hasAllKeys()) {
            throw new WrongRule(useless("allkeys", "resetkeys", "patterns"));
        }
        var more = new ArrayList<KeyPattern>();
        var found = false;
        for (var each : keys) {
            found |= each.isAbout(added);
            more.add(each.isAbout(added) ? each.or(added) : each);
        }
        if (!found) {
            more.add(added);
        }
        return new AclSelector(commands, more, channels);
    }

    private AclSelector withChannel(RulePattern added) throws WrongRule {
        if (added.isAny()) {
            return new AclSelector(commands, keys, List.of(ANY_CHANNEL));
        }
        if (hasAllChannels()) {
            throw new WrongRule(useless("allchannels", "resetchannels", "channels"));
        }
        var more = new ArrayList<>(channels);
        if (!has(channels, added)) {
            more.add(added);
        }
        return new AclSelector(commands, keys, more);
    }

    private static boolean has(List<RulePattern> patterns, RulePattern one) {
        return patterns.stream().anyMatch(each -> each.text().equals(one.text()));
    }

    private static String useless(String all, String reset, String what) {
        return ("Adding a pattern after the * pattern (or the '%s' flag) is not valid and does not"
                        + " have any effect. Try '%s' to start with an empty list of %s")
                .formatted(all, reset, what);
    }

    /// What both allow, as far as patterns can say it: a pattern that only one has is left out.
    AclSelector meet(AclSelector other) {
        return new AclSelector(
                commands.meet(other.commands),
                hasAllKeys() ? other.keys : other.hasAllKeys() ? keys : keysOfBoth(other),
                hasAllChannels()
                        ? other.channels
                        : other.hasAllChannels()
                                ? channels
                                : channels.stream()
                                        .filter(each -> has(other.channels, each))
                                        .toList());
    }

    private List<KeyPattern> keysOfBoth(AclSelector other) {
        return keys.stream()
                .flatMap(key -> other.keys.stream().filter(key::isAbout).map(key::and))
                .filter(key -> key.reads() || key.writes())
                .toList();
    }

    // --- as text

    String keysText() {
        return keys.stream().map(KeyPattern::toString).collect(Collectors.joining(" "));
    }

    String channelsText() {
        return channels.stream().map(each -> "&" + each.text()).collect(Collectors.joining(" "));
    }

    /// As ACL LIST shows it.
    @Override
    public String toString() {
        return Stream.of(
                        keysText(),
                        hasAllChannels() ? "" : "resetchannels",
                        channelsText(),
                        commands.toString())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
