package io.minidote.cli.demo;

import io.minidote.client.InfoFields;
import java.io.IOException;
import java.util.HashSet;

/// Clients of near nodes compete for the same locks, which are ordinary keys.
record NearNodesActAsOne() implements Finding {

    @Override
    public String claim() {
        return "near nodes grant a lock once, without strong keys or any setting";
    }

    @Override
    public String show(Stage stage) throws Exception {
        Stage.await("the nodes have one primary", () -> haveOnePrimary(stage));
        return LocksHaveOneHolder.compete(stage);
    }

    private static boolean haveOnePrimary(Stage stage) throws IOException {
        var primaries = new HashSet<String>();
        for (var i = 0; i < stage.size(); i++) {
            try (var connection = stage.connect(i)) {
                primaries.add(
                        InfoFields.ask(connection, "minidote").find("near_primary").orElse(""));
            }
        }
        return primaries.size() == 1 && !primaries.contains("");
    }
}
