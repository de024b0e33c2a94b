package io.minidote.codec;

import io.minidote.broadcast.Chain;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import java.util.NavigableMap;

/// Encodes the hash chains of origins, for messages and saved states.
final class ChainCodec {

    private ChainCodec() {}

    static void write(NavigableMap<ReplicaId, Chain> chains, CausalWriter out) {
        out.writeVarint(chains.size());
        chains.forEach((origin, chain) -> {
            out.writeReplica(origin);
            out.writeVarint(chain.since());
            out.writeVarint(chain.marks().size());
            for (var mark : chain.marks()) {
                out.writeVarint(mark.counter());
                out.writeLong(mark.hash());
            }
        });
    }

    static NavigableMap<ReplicaId, Chain> read(CausalReader in) {
        return in.readMap("origins", CausalReader::readReplica, ChainCodec::readChain);
    }

    private static Chain readChain(CausalReader in) {
        var since = FrameCodec.readEvents(in);
        var start = in.position();
        var marks =
                in.readAscending(
                        "marks",
                        reader -> new Chain.Mark(reader.readCounter(), reader.readLong()),
                        Chain.Mark::counter);
        if (marks.isEmpty() || marks.size() > Long.SIZE) {
            throw in.malformed(start, "from 1 to 64 marks", Integer.toString(marks.size()));
        }
        return new Chain(since, marks);
    }
}
