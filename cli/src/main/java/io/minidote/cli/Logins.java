package io.minidote.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Removes the passwords of addresses from messages, which may quote any argument.
record Logins(List<String> secrets) {

    /// The part before the host, with or without a scheme, and a password among the parameters.
    private static final List<Pattern> PLACES =
            List.of(
                    Pattern.compile("(?s):/+(.+@)"),
                    Pattern.compile("(?s)^(?:--[\\w-]+=)?([^/:]*:(?!/).*@)"),
                    Pattern.compile("(?is)[?&,;]((?:password|pass|pwd|auth)=.+)"));

    static Logins in(String... arguments) {
        var secrets = new ArrayList<String>();
        for (var argument : arguments) {
            for (var place : PLACES) {
                var found = place.matcher(argument);
                if (found.find()) {
                    secrets.add(found.group(1));
                    secrets.add(found.group(1).replaceAll("/+", "/")); // as in the name of a file
                }
            }
        }
        return new Logins(secrets);
    }

    String removeFrom(String message) {
        var rest = message;
        for (var secret : secrets) {
            rest = rest.replace(secret, "");
        }
        return rest;
    }
}
