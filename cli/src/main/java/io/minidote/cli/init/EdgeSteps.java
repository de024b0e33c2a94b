package io.minidote.cli.init;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;

/// Prints the new edges of a folder, and the commands that start them.
record EdgeSteps(Path folder, Plan hubs, EdgePlan plan, PrintWriter out) {

    /// @param edges those that have got a certificate in this run
    void print(List<Member> edges) {
        if (edges.isEmpty()) {
            return;
        }
        out.println();
        out.print(new EdgePlan(edges).table("edge"));
        if (hubs.isOnLoopback()) {
            out.printf("%nStart the edges while a hub runs, with minidote on the PATH:%n");
            edges.forEach(edge -> out.printf("  %s start%n", path(edge, Templates.SERVICE)));
        } else {
            out.printf(
                    "%nCopy each folder to its device, which needs minidote on the PATH. Start it while it can reach a hub:%n");
            for (var edge : edges) {
                var device = edge.host().isLoopback() ? "DEVICE" : edge.host().toString();
                out.printf("  scp -rp %s %s%n", path(edge, ""), NextSteps.quoted(device + ":"));
                out.printf(
                        "  ssh %s %s/%s start%n",
                        device.replaceAll("[\\[\\]]", ""), edge.name(), Templates.SERVICE);
            }
            warnOfMissingAddresses(edges);
        }
        out.printf(
                "%nThe clients of an edge use the %s and %s in its folder. No other node has that password.%n",
                Secrets.CA, Secrets.PASSWORD);
        out.printf("If an edge is stolen, run minidote expel NAME at a hub. See docs/edge.md.%n");
    }

    private void warnOfMissingAddresses(List<Member> edges) {
        for (var edge : edges) {
            if (edge.host().isLoopback() && !plan.neighbours(edge).isEmpty()) {
                out.printf(
                        "%s has no address, so the other edges at %s can't call it. They exchange updates only through a hub.%n",
                        edge.name(), edge.site());
            }
        }
    }

    private String path(Member edge, String file) {
        return NextSteps.argument(folder.resolve(edge.name()).resolve(file));
    }
}
