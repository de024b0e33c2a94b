package io.minidote.doors.redis.client;

import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.statistics.ClientInfo;

/// The protocol version of one client's replies, which HELLO sets, and whether CLIENT REPLY has
/// switched them off.
public final class ReplyMode {

    private final ClientInfo clientInfo;

    /// CLIENT REPLY OFF: no request gets a reply.
    private boolean mute;

    /// CLIENT REPLY SKIP: the next request gets no reply.
    private boolean muteNext;

    /// Whether the current request gets no reply.
    private boolean silent;

    ReplyMode(ClientInfo clientInfo) {
        this.clientInfo = clientInfo;
    }

    /// Begins a request.
    public void next() {
        silent = mute || muteNext;
        muteNext = false;
    }

    /// Undoes [#next], because the current request will begin again.
    public void again() {
        muteNext = silent && !mute;
    }

    public boolean isMute() {
        return mute;
    }

    public boolean skipsNext() {
        return muteNext;
    }

    public void set(boolean isMute, boolean skipsNext) {
        mute = isMute;
        muteNext = skipsNext;
    }

    /// The protocol version of the reply to the current request.
    public int protocol() {
        return silent ? RespWriter.SILENCE : clientInfo.protocol;
    }

    /// CLIENT REPLY.
    public Answer choose(Request request) {
        switch (request.keyword(2)) {
            case "ON" -> {
                mute = false;
                silent = false;
            }
            case "OFF" -> {
                mute = true;
                silent = true;
            }
            case "SKIP" -> {
                muteNext = true;
                silent = true;
            }
            default -> {
                return Errors.SYNTAX;
            }
        }
        return Answer.OK;
    }

    public void reset() {
        mute = false;
        muteNext = false;
        silent = false;
    }
}
