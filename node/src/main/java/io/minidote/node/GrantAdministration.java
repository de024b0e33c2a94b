package io.minidote.node;

import io.minidote.base.Excerpt;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Bans;
import io.minidote.membership.Grants;
import io.minidote.node.Administration.Answer;
import io.minidote.node.report.ReportJson;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import io.minidote.state.ReservedBuckets;
import io.minidote.state.View;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Carries out `grant set`, `remove`, `show` and `list`. Its methods block.
final class GrantAdministration {

    private static final String USAGE =
            "grant takes set NAME with a scope, remove NAME, show NAME or list [--json], not '%s'";

    private final Node node;

    GrantAdministration(Node node) {
        this.node = node;
    }

    Answer run(List<String> words) {
        try {
            if (node.isEdge()) {
                throw new Refusal(ReservedBuckets.ONLY_AT_HUBS);
            }
            if (!node.hasLoaded()) {
                throw new Refusal("no grant now: this node does not serve yet");
            }
            var action = words.isEmpty() ? "" : words.getFirst().toLowerCase(Locale.ROOT);
            var size = words.size();
            return new Answer.Told(
                    switch (action) {
                        case "set" -> set(name(words, size > 1), words.subList(2, size));
                        case "remove" -> remove(name(words, size == 2));
                        case "show" -> show(name(words, size == 2));
                        case "list" -> list(words);
                        default -> throw usage(words);
                    });
        } catch (Refusal refusal) {
            return new Answer.Refused(refusal.why());
        }
    }

    private static Refusal usage(List<String> words) {
        return new Refusal(USAGE.formatted(Excerpt.of(String.join(" ", words))));
    }

    private static String name(List<String> words, boolean isComplete) {
        if (!isComplete) {
            throw usage(words);
        }
        if (!ReplicaId.isName(words.get(1))) {
            throw new Refusal(
                    "'%s' is no name of an edge: it has 1 to %d letters, digits, dots, dashes and underscores"
                            .formatted(Excerpt.of(words.get(1)), ReplicaId.MAX_NAME_LENGTH));
        }
        return words.get(1);
    }

    private String set(String name, List<String> words) {
        var scope = scope(words);
        var view = node.view();
        if (node.shards() != null) {
            throw new Refusal("a database with shards has no edges");
        }
        if (view.membership().hubs().stream().anyMatch(hub -> hub.name().equals(name))) {
            // The hub may become an edge later.
            store(name, scope);
            return "%s may join as an edge with: %s\nwarning: it is a hub now, and has all data"
                    .formatted(name, scope);
        }
        if (node.configuration().bans().refused(view.read(Bans.KEY)).contains(name)) {
            throw new Refusal(name + " is expelled or banned: give the edge another name");
        }
        store(name, scope);
        return line(name, scope, node.view()) + apart(name, scope, view);
    }

    private static EdgeScope scope(List<String> words) {
        if (words.isEmpty()) {
            throw new Refusal(
                    "a grant needs a scope, such as write shop17:* read product:*, or all");
        }
        try {
            return EdgeScope.parse(words);
        } catch (IllegalArgumentException wrong) {
            throw new Refusal(String.valueOf(wrong.getMessage()));
        }
    }

    /// A warning if the edge will no longer exchange updates with others at its site.
    private String apart(String name, EdgeScope scope, View view) {
        var membership = view.membership();
        var site = member(name, view).map(edge -> membership.role(edge).site()).orElse("");
        var others =
                membership.remaining().stream()
                        .filter(edge ->
                                !site.isEmpty() && membership.role(edge).site().equals(site))
                        .map(ReplicaId::name)
                        .filter(other -> !other.equals(name))
                        .filter(other -> !granted(other, view).equals(Optional.of(scope)))
                        .toList();
        return others.isEmpty()
                ? ""
                : "\nwarning: edges exchange updates only if their scopes are equal; at the site %s, grant the same to %s"
                        .formatted(site, String.join(", ", others));
    }

    private String remove(String name) {
        var _ = show(name);
        store(name, EdgeScope.NONE);
        var view = node.view();
        if (granted(name, view).isPresent()) {
            return name + " has no grant of its own, but edge.grants admits every edge";
        }
        return member(name, view).isPresent()
                ? "%s has no grant, and can't join again. It keeps its scope while it is a member: use leave or expel"
                        .formatted(name)
                : name + " has no grant, and can't join";
    }

    private void store(String name, EdgeScope scope) {
        var response = new CompletableFuture<Response>();
        node.ask(response::complete, id -> new Input.Grant(id, name, scope));
        if (!(response.join() instanceof Response.Inspected)) {
            throw new Refusal(Administration.failed("grant", response.join()).why());
        }
    }

    private String show(String name) {
        var view = node.view();
        return granted(name, view)
                .map(scope -> line(name, scope, view))
                .orElseThrow(
                        () -> new Refusal(name + " has no grant; minidote grant list shows all"));
    }

    private String list(List<String> words) {
        var isJson = words.size() == 2 && words.getLast().equals("--json");
        if (words.size() > 1 && !isJson) {
            throw usage(words);
        }
        var view = node.view();
        var grants = view.grants(settings());
        if (isJson) {
            var values = new LinkedHashMap<String, Object>();
            grants.forEach((name, scope) -> values.put(name, scope.words()));
            return ReportJson.write(values);
        }
        return grants.isEmpty()
                ? "no edge has a grant"
                : grants.entrySet().stream()
                        .map(grant -> line(grant.getKey(), grant.getValue(), view))
                        .collect(Collectors.joining("\n"));
    }

    private FirstGrants settings() {
        return node.configuration().get(Setting.EDGE_GRANTS);
    }

    private Optional<EdgeScope> granted(String name, View view) {
        return Grants.of(name, view.read(Grants.key(name)), settings(), view.membership());
    }

    private static Optional<ReplicaId> member(String name, View view) {
        var membership = view.membership();
        return membership.edges().keySet().stream()
                .filter(edge -> edge.name().equals(name) && membership.remains(edge))
                .findFirst();
    }

    private static String line(String name, EdgeScope scope, View view) {
        if (name.equals(FirstGrants.ANY_NAME)) {
            return "every other edge: %s (by edge.grants)".formatted(scope);
        }
        var present = member(name, view).map(view.membership()::scope);
        var isStored = view.read(Grants.key(name)).exists();
        var state =
                present.map(now ->
                                now.equals(scope)
                                        ? "a member"
                                        : (isStored
                                                        ? "it hands in its writes and joins again as soon as it is online; until then it has: "
                                                        : "by edge.grants, from its next join on; it has: ")
                                                + now)
                        .orElse("not a member");
        return "%s: %s (%s)".formatted(name, scope, state);
    }
}
