package io.minidote.doors.users;

import io.minidote.base.Latin1;
import java.util.ArrayList;
import java.util.List;

/// One rule of ACL SETUSER, such as `on`, `+get`, `~app:*` or `(+set ~b)`.
///
/// @param text as it was given
/// @param hashes the passwords that it adds, or those that it may mean to remove
record Rule(String text, List<PasswordHash> hashes) {

    Rule {
        hashes = List.copyOf(hashes);
    }

    /// A rule that has no password, or a stored one.
    static Rule of(String text) {
        return new Rule(
                text,
                text.startsWith("#") || text.startsWith("!")
                        ? PasswordHash.parse(text.substring(1)).stream().toList()
                        : List.of());
    }

    void demandHash() throws WrongRule {
        if (hashes.isEmpty()) {
            throw new WrongRule(
                    "The password hash must be exactly 64 characters and contain only lowercase"
                            + " hexadecimal characters");
        }
    }

    /// Several words between parentheses are one rule.
    static List<String> merge(List<String> words) throws WrongRule {
        var rules = new ArrayList<String>();
        for (var i = 0; i < words.size(); i++) {
            var rule = new StringBuilder(words.get(i));
            if (words.get(i).startsWith("(")) {
                var start = words.get(i);
                while (rule.charAt(rule.length() - 1) != ')') {
                    if (++i == words.size()) {
                        throw new WrongRule(
                                "Unmatched parenthesis in acl selector starting at '%s'."
                                        .formatted(Latin1.bytes(start).text()));
                    }
                    rule.append(' ').append(words.get(i));
                }
            }
            rules.add(rule.toString());
        }
        return rules;
    }

    /// The rules in a stored text: between parentheses there are blanks, too. All selectors stand
    /// at the end, so one ends where the next begins: a pattern in it may end with a parenthesis,
    /// but no rule in it begins with one.
    static List<Rule> split(String text) {
        var rules = new ArrayList<Rule>();
        for (var from = 0; from < text.length(); ) {
            var end = text.indexOf(text.charAt(from) == '(' ? ") (" : " ", from);
            var to = end < 0 ? text.length() : text.charAt(from) == '(' ? end + 1 : end;
            if (to > from) {
                rules.add(of(text.substring(from, to)));
            }
            from = to + 1;
        }
        return rules;
    }
}
