package io.minidote.doors.redis;

import io.minidote.programs.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A server that Minidote is compared with. Minidote has the commands and options of both. Where
/// their errors differ, it has those of Redis.
enum Reference {
    REDIS(
            Program.REDIS_8,
            "DELIFEQ",
            "NOSCORES",
            "BYPOLYGON",
            "HSETEX.* [NX]X",
            "BITCOUNT \\S* \\S*$"),
    VALKEY(
            Program.VALKEY,
            "DELEX|DIGEST|INCREX|IFNE|IFDEQ|IFDNE",
            "BITOP (DIFF1?|ANDOR|ONE)",
            "AGGREGATE COUNT",
            // It checks these arguments at another time than Redis.
            "TYPE none",
            "H(P?TTL|P?EXPIRETIME|PERSIST|GETDEL) \\S* (?!FIELDS ).*",
            "H?[GS]ETEX.* [EP]X(AT)? (?![1-9]\\d{0,12}( |$)).*",
            "XACKDEL|XDELEX|XNACK|XCFGSET|XIDMPRECORD",
            "KEEPREF|DELREF|ACKED|CLAIM|IDMP|IDMPAUTO");

    final Program program;
    private final Pattern lacking;

    /// @param lacking patterns for the words of requests that only the other server takes
    Reference(Program program, String... lacking) {
        this.program = program;
        this.lacking = Pattern.compile("(^| )(" + String.join("|", lacking) + ")( |$)");
    }

    /// The requests that the server takes. Unlike Redis, Valkey aborts a transaction that contains
    /// MULTI or WATCH.
    List<List<String>> comparable(List<List<String>> requests) {
        var taken = new ArrayList<List<String>>();
        var queueing = false;
        for (var request : requests) {
            var isNested = queueing && List.of("MULTI", "WATCH").contains(request.getFirst());
            if (takes(request) && !(isNested && this == VALKEY)) {
                taken.add(request);
            }
            queueing =
                    request.equals(List.of("MULTI"))
                            || queueing
                                    && !request.getFirst().equals("EXEC")
                                    && !request.equals(List.of("DISCARD"));
        }
        return taken;
    }

    private boolean takes(List<String> request) {
        return !lacking.matcher(String.join(" ", request)).find();
    }
}
