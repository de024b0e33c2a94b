package io.minidote.sim.checker;

import java.util.List;

/// The checkers of every run, in the order of the promises. Bounds on bytes and time are not among
/// them: each belongs to a script.
public final class Checkers {

    private Checkers() {}

    /// New ones: each run has its own.
    public static List<Checker> all() {
        return List.of(
                new P1Causal(),
                new P2Atomic(),
                new P3Session(),
                new P4Converge(),
                new RightValues(),
                new NoFalseDifference(),
                new P5Deliver(),
                new P6Durable(),
                new P7Once(),
                new P8Available(),
                new P9Bootstrap(),
                new P10Identity(),
                new OneMemberStays(),
                new RemovalsEnd(),
                new HubsIgnoreEdges(),
                new P11Bounded(),
                new P12Intact(),
                new P14Linearizable(),
                new EntriesCanBeDelivered(),
                new P15Failover(),
                new P16Copies(),
                new OnlyTheGroupEndsLives(),
                new OnlyTheGroupRemoves(),
                new HoldStopsWrites(),
                new OneDotOnePayload(),
                new ReportsStayTrue(),
                new TrueHistories(),
                new NoFalseAlarm(),
                new FaultIsNoticed(),
                new WatchedKeysStay(),
                new NothingUntold(),
                new CopyEndsEqual(),
                new RightTime(),
                new LaterThanItsPast(),
                new WrongClocksLeaveNoTrace(),
                new CountsMatchKeys(),
                new EachServedInTurn(),
                new NothingUnread(),
                new HeardInOrder(),
                new EarlierViewsStay(),
                new NeverBelowZero(),
                new WithinTheLimit(),
                new EqualShares(),
                new NoItemIsLost(),
                new NoUpdateVanishes(),
                new NodesShowTheirWrites(),
                new WholeOrListed(),
                new EachLossListedOnce());
    }
}
