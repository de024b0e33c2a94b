package io.minidote.server.peers;

import io.minidote.broadcast.Inflow;

/// No data is on its way.
public enum NoInflow implements Inflow {
    INSTANCE;

    @Override
    public boolean isArriving(String peer) {
        return false;
    }

    @Override
    public boolean isArrivingInPieces(String peer) {
        return false;
    }
}
