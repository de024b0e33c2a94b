package io.minidote.codec;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;

/// Encodes the messages that compare the histories of origins. They belong to format level 8.
final class HistoryCodec {

    /// Precedes the kind of a batch, together with the mark of its run.
    static final int IN_RUN = 130;

    static final int LAST_RUNS = 131;
    static final int DIVERGED = 132;

    private HistoryCodec() {}

    static void writeRun(int run, CausalWriter out) {
        if (run != PeerMessage.NO_RUN) {
            out.writeByte(IN_RUN);
            out.writeVarint(run);
        }
    }

    /// Reads the run before the kind of a message, if there is one.
    static int readRun(CausalReader in) {
        if (!in.skip(IN_RUN)) {
            return PeerMessage.NO_RUN;
        }
        var run = readMark(in);
        in.require(run != PeerMessage.NO_RUN, "the mark of a run");
        return run;
    }

    private static int readMark(CausalReader in) {
        return (int) in.readVarint(Integer.MAX_VALUE, "the mark of a run");
    }

    static void write(PeerMessage.LastRuns runs, CausalWriter out) {
        out.writeByte(LAST_RUNS);
        out.writeBoolean(runs.asks());
        out.writeClock(runs.clock());
        out.writeVarint(runs.marks().size());
        runs.marks()
                .forEach((origin, mark) -> {
                    out.writeReplica(origin);
                    out.writeVarint(mark);
                });
    }

    static PeerMessage.LastRuns readLastRuns(CausalReader in) {
        return new PeerMessage.LastRuns(
                in.readBoolean(),
                in.readClock(),
                in.readMap("origins", CausalReader::readReplica, HistoryCodec::readMark));
    }

    static void write(PeerMessage.Diverged claim, CausalWriter out) {
        out.writeByte(DIVERGED);
        out.writeReplica(claim.at().replica());
        out.writeVarint(claim.at().counter());
        out.writeVarint(claim.count());
        out.writeBytes(claim.runs());
        out.writeBoolean(claim.isFinding());
        out.writeBoolean(claim.isMember());
    }

    static PeerMessage.Diverged readDiverged(CausalReader in) {
        return new PeerMessage.Diverged(
                new Dot(in.readReplica(), in.readCounter()),
                FrameCodec.readEvents(in),
                in.readBytes(),
                in.readBoolean(),
                in.readBoolean());
    }
}
