package io.minidote.cli.init;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;

/// Prints the nodes of a folder, and the commands that start the new ones.
record NextSteps(Path folder, Plan plan, PrintWriter out) {

    /// @param machines a node of each machine that has got a certificate in this run
    /// @param isNew whether this run has created the cluster's folder
    void print(List<Member> machines, boolean isNew) {
        out.println();
        out.print(plan.table("name"));
        if (!machines.isEmpty()) {
            start(machines);
        }
        if (isNew) {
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
                    out.printf("  scp -rp %s %s%n", local(each.name()), quoted(each.host() + ":")));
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
                new Templates(plan).clients().lines().findFirst().orElseThrow(),
                plan.shards() == 0
                        ? " or another line of " + local(Templates.CLIENTS)
                        : " in cluster mode, through a HAProxy with their site's haproxy.cfg",
                local(Secrets.CA),
                local(Secrets.PASSWORD));
        out.printf(
                "The console is at https://%s, for the user default. %s monitors all nodes.%n",
                first.host().at(first.http()), local(Templates.PROMETHEUS));
        out.printf("Keep %s away from the nodes: it admits any node.%n", local(Secrets.CA_KEY));
    }

    private void at(Member machine, String command) {
        out.println(
                machine.host().isLoopback()
                        ? "  " + command
                        : "  ssh " + machine.host().text() + " " + command);
    }

    /// A file of the folder, as a command at the machine names it.
    private String path(Member machine, String file) {
        return machine.host().isLoopback() ? local(file) : file;
    }

    private String local(String file) {
        var path = folder.resolve(file).toString();
        // Programs would take these for an option, or for a path on another machine.
        return quoted(path.matches("(?s)(-|[^/]*:).*") ? "./" + path : path);
    }

    private static String quoted(String word) {
        return word.matches("[A-Za-z0-9._/:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
