package io.minidote.doors.users;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The commands that a selector allows: rules such as `+@read` and `-get`, in which the last that
/// names a command decides.
final class CommandRules {

    static final String ALL = "+@all";
    static final String NONE = "-@all";

    private static final String UNKNOWN = "Unknown command or category name in ACL";

    private final KnownCommands known;

    /// The first is [#ALL] or [#NONE].
    private final List<String> rules;

    /// What the rules come to. Only looked up.
    private final Set<String> allowed;

    /// Whether a rule such as `+select|0` allows a command with one first argument only.
    private final boolean hasArguments;

    private CommandRules(KnownCommands known, List<String> rules) {
        this.known = known;
        this.rules = List.copyOf(rules);
        allowed = new HashSet<>();
        var arguments = false;
        for (var rule : rules) {
            var word = rule.substring(1);
            var named = word.startsWith("@") ? category(word.substring(1)) : known.with(word);
            if (rule.charAt(0) == '-') {
                allowed.removeAll(named);
                if (!word.startsWith("@")) {
                    allowed.removeIf(name -> name.startsWith(word + "|"));
                }
            } else if (named.isEmpty() && word.contains("|")) {
                arguments = true;
                allowed.add(word);
            } else {
                allowed.addAll(named);
            }
        }
        hasArguments = arguments;
    }

    private Set<String> category(String name) {
        return name.equals("all") ? known.names() : known.in(name);
    }

    static CommandRules none(KnownCommands known) {
        return new CommandRules(known, List.of(NONE));
    }

    static CommandRules all(KnownCommands known) {
        return new CommandRules(known, List.of(ALL));
    }

    CommandRules none() {
        return none(known);
    }

    /// The same with one rule more.
    CommandRules with(String rule) throws WrongRule {
        var lower = rule.toLowerCase(Locale.ROOT);
        if (lower.equals(ALL) || lower.equals(NONE)) {
            return new CommandRules(known, List.of(lower));
        }
        check(lower);
        var word = lower.substring(1);
        var more = new ArrayList<String>();
        for (var earlier : rules) {
            var other = earlier.substring(1);
            if (!other.equals(word) && !other.startsWith(word + "|")) {
                more.add(earlier);
            }
        }
        more.add(lower);
        return new CommandRules(known, more);
    }

    private void check(String rule) throws WrongRule {
        var word = rule.substring(1);
        if (word.startsWith("@")) {
            if (!known.categories().contains(word.substring(1))) {
                throw new WrongRule(UNKNOWN);
            }
        } else if (known.with(word).isEmpty()) {
            var bar = word.indexOf('|');
            var command = bar < 0 ? "" : word.substring(0, bar);
            if (rule.charAt(0) == '+'
                    && bar >= 0
                    && known.names().contains(word.substring(0, word.lastIndexOf('|')))) {
                if (command.length() < word.lastIndexOf('|')) {
                    throw new WrongRule("Allowing first-arg of a subcommand is not supported");
                }
                if (known.with(command).size() == 1) {
                    return;
                }
            }
            throw new WrongRule(UNKNOWN);
        }
    }

    /// The same with a rule that was stored, maybe by a release with other commands. A category
    /// that is not known here may have been taken away from the user, so nothing of what was
    /// allowed before it is.
    CommandRules withStored(String rule) {
        try {
            return with(rule);
        } catch (WrongRule unknown) {
            return rule.startsWith("-@") ? none(known) : this;
        }
    }

    boolean isAll() {
        return rules.size() == 1 && rules.getFirst().equals(ALL);
    }

    boolean allow(Access access) {
        return allowed.contains(access.command())
                || hasArguments
                        && allowed.contains(
                                access.command()
                                        + "|"
                                        + access.firstArgument().toLowerCase(Locale.ROOT));
    }

    /// What both allow.
    CommandRules meet(CommandRules other) {
        if (other.allowed.containsAll(allowed)) {
            return this;
        }
        if (allowed.containsAll(other.allowed)) {
            return other;
        }
        var both = new ArrayList<String>();
        both.add(NONE);
        for (var name : allowed.stream().sorted().toList()) {
            // A container stands for all that is in it, and is nothing by itself.
            if (other.allowed.contains(name) && known.with(name).size() <= 1) {
                both.add("+" + name);
            }
        }
        return new CommandRules(known, both);
    }

    @Override
    public String toString() {
        return String.join(" ", rules);
    }
}
