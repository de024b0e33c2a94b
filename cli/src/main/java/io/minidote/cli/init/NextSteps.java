package io.minidote.cli.init;

import io.minidote.scope.FirstGrants;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints the nodes of a folder, and the commands that start the new ones.
///
/// @param old the folder of `--from`
record NextSteps(Path folder, Plan plan, @Nullable OldFolder old, PrintWriter out) {

    /// @param machines a node of each machine that has got a certificate in this run
    /// @param isNew whether this run has created the cluster's folder
    void print(List<Member> machines, boolean isNew) throws IOException {
        out.println();
        out.print(plan.table("name"));
        if (!machines.isEmpty()) {
            start(machines);
        }
        if (isNew && old != null) {
            move(old, machines.getFirst());
        } else if (isNew) {
            use(machines.getFirst());
        }
        out.flush();
    }

    private void start(List<Member> machines) {
        var needs = plan.shards() == 0 ? "minidote" : "minidote and haproxy";
        if (machines.getFirst().host().isLoopback()) {
            out.printf("%nStart the nodes, with %s on the PATH:%n", needs);
        } else {
            out.printf(
                    "%nCopy each folder to its machine, which needs %s on the PATH, and start it:%n",
                    needs);
            machines.forEach(each ->
                    out.printf(
                            "  scp -rp %s %s%n",
                            local(each.name()),
                            quoted(each.host() + ":" + (old == null ? "" : remote(each.name())))));
        }
        machines.forEach(
                each -> at(each, path(each, each.name() + "/" + Templates.SERVICE) + " start"));
    }

    private void use(Member first) {
        var config = "--config " + path(first, first.settings());
        out.printf("%nCheck the cluster, and copy the data of a Redis or Valkey:%n");
        at(first, "minidote status " + config);
        at(first, "minidote import " + config + " redis://HOST:6379");
        out.printf(
                "%nClients connect to %s%s, with %s and %s.%n",
                new Templates(plan, FirstGrants.NONE).clients().lines().findFirst().orElseThrow(),
                plan.shards() == 0
                        ? " or another line of " + local(Templates.CLIENTS)
                        : " in cluster mode, through a HAProxy with their site's haproxy.cfg",
                local(Secrets.CA),
                local(Secrets.PASSWORD));
        out.printf(
                "The console is at https://%s, for the user default. %s monitors all nodes.%n",
                first.host().at(first.http()), local(Templates.PROMETHEUS));
        out.printf("Keep %s away from the nodes: it admits any node.%n", local(Secrets.CA_KEY));
        out.printf("You need it in two years, for minidote-certificates --renew.%n");
    }

    private void move(OldFolder from, Member first) throws IOException {
        var shared =
                from.plan().members().stream()
                        .filter(each -> each.host().equals(first.host()))
                        .findFirst();
        var source = shared.orElse(from.plan().members().getFirst());
        for (var file : from.editedSettings()) {
            out.printf("Before the start, repeat the edits of %s.%n", argument(file));
        }
        out.printf(
                "%nClients keep their authority and password. See docs/scaling.md for the whole move.%n");
        if (plan.shards() > 0) {
            out.printf(
                    "Run the new haproxy.cfg on each machine with clients. They need their cluster mode%s.%n",
                    source.shard() == 0 ? ", and the old nodes cluster-enabled = true" : "");
        }
        if (source.shard() > 0 && shared.isEmpty()) {
            out.printf(
                    "Run an old haproxy.cfg at %s, so that the import reaches the old shards.%n",
                    first.host());
        }
        out.printf("Copy the data, and switch from a second terminal when the lag is small:%n");
        var arguments =
                " %s --source-tls-ca %s --source-password-file %s --config %s%s"
                        .formatted(
                                quoted("rediss://" + source.host().at(source.redis())),
                                path(first, first.name() + "/" + Secrets.CA),
                                path(first, first.name() + "/" + Secrets.PASSWORD),
                                path(first, first.settings()),
                                // Without a map, the old nodes send their clients to the address of
                                // --at.
                                plan.shards() == 0
                                        ? " --at " + quoted(first.host().at(first.redis()))
                                        : "");
        at(first, "minidote import --follow" + arguments);
        at(first, "minidote import --switch" + arguments);
    }

    private void at(Member machine, String command) {
        out.println(
                machine.host().isLoopback()
                        ? "  " + command
                        : "  ssh " + machine.host().text() + " " + command);
    }

    /// A file of the folder, as a command at the machine names it.
    private String path(Member machine, String file) {
        return machine.host().isLoopback() ? local(file) : remote(file);
    }

    /// A machine's new folder must not overwrite its old one, which has the same name.
    private String remote(String file) {
        var name = String.valueOf(folder.toAbsolutePath().normalize().getFileName());
        return old == null ? file : name.replaceAll("\\W", "_") + "-" + file;
    }

    private String local(String file) {
        return argument(folder.resolve(file));
    }

    /// A path as a word of a shell command.
    static String argument(Path file) {
        var path = file.toString();
        // Programs would take these for an option, or for a path on another machine.
        return quoted(path.matches("(?s)(-|[^/]*:).*") ? "./" + path : path);
    }

    static String quoted(String word) {
        return word.matches("[A-Za-z0-9._/:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
