package io.minidote.doors.redis.relay;

import io.minidote.base.Bytes;
import io.minidote.near.Tunnel;
import java.util.List;

/// The kinds of pieces in the tunnel of a relayed client. Its _home_ has the socket, and its _host_
/// has the session.
///
/// A value of any length travels as [#PART]s, and the signal behind them says what it is.
enum RelaySignal {
    /// Bytes of the client, or for it.
    DATA,

    PART,

    /// From the home: the parts are the session.
    ENTER,

    /// From the host: the session has its subscriptions again.
    ARRIVED,

    /// From the home: the client has ended its input.
    END_OF_INPUT,

    /// From the host: the session wants to go home.
    RECALL,

    /// From the home: no more data follows, and the session has to return.
    RELEASE,

    /// From the host: the parts are the session, and the requests that have not begun.
    RETURN,

    /// The parts are values of CONFIG SET. The tunnels of [GroupNotices] have no client.
    SETTINGS,

    /// The same for the texts of scripts.
    SCRIPTS,

    /// The same for the filters of CLIENT KILL.
    KILL,

    /// Asks a primary for its clock. In the answer, the parts are that clock.
    CLOCK,

    /// For a primary: the parts are the user and the client of a failed login at a follower.
    FAILED_LOGIN;

    /// By the kinds of their pieces, from 1.
    private static final List<RelaySignal> ALL =
            List.of(
                    DATA,
                    PART,
                    ENTER,
                    ARRIVED,
                    END_OF_INPUT,
                    RECALL,
                    RELEASE,
                    RETURN,
                    SETTINGS,
                    SCRIPTS,
                    KILL,
                    CLOCK,
                    FAILED_LOGIN);

    /// @throws IndexOutOfBoundsException for an unknown kind
    static RelaySignal of(int kind) {
        return ALL.get(kind - 1);
    }

    void send(Tunnel tunnel) {
        tunnel.send(ALL.indexOf(this) + 1, Bytes.EMPTY);
    }

    void sendWith(Tunnel tunnel, Bytes value) {
        if (this == DATA || this == PART) {
            tunnel.send(ALL.indexOf(this) + 1, value);
        } else {
            PART.sendWith(tunnel, value);
            send(tunnel);
        }
    }
}
