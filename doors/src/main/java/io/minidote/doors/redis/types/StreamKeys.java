package io.minidote.doors.redis.types;

import io.minidote.clock.Dot;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.doors.redis.command.KeyEvent;

/// Streams, with their groups.
public final class StreamKeys extends RedisType<EntryStream, StreamOperation, StreamEffect> {

    public static final StreamKeys KIND = new StreamKeys();

    private static final int WITHOUT_COUNTERS = 15;
    private static final int WITH_COUNTERS = 19;

    private StreamKeys() {
        super(EntryStream.TYPE, "stream", "stream", 't');
    }

    @Override
    public String event(StreamEffect effect) {
        return switch (effect) {
            case StreamEffect.Add _ -> "xadd";
            case StreamEffect.Delete _ -> "xdel";
            case StreamEffect.Trim _ -> "xtrim";
            case StreamEffect.SetLast _ -> "xsetid";
            case StreamEffect.Reset _ -> unnamed(type(), effect);
            case StreamEffect.OfGroup change when StreamProducers.GROUPS.contains(change.group()) ->
                    KeyEvent.NONE;
            case StreamEffect.CreateGroup _ -> "xgroup-create";
            case StreamEffect.MoveGroup _ -> "xgroup-setid";
            case StreamEffect.DestroyGroup _ -> "xgroup-destroy";
            case StreamEffect.CreateConsumer _ -> "xgroup-createconsumer";
            case StreamEffect.DeleteConsumer _ -> "xgroup-delconsumer";
            case StreamEffect.RestoreConsumer _,
                    StreamEffect.Deliver _,
                    StreamEffect.AddPending _,
                    StreamEffect.Acknowledge _,
                    StreamEffect.Claim _ ->
                    KeyEvent.NONE;
        };
    }

    @Override
    public void writeRdb(EntryStream stream, RdbOutput out) {
        if (!RdbStreamWriter.isPortable(stream)) {
            if (out.dialect.isForFollower()) {
                out.leaveRest();
                return;
            }
            out.omit("support for older servers such as Redis 7.0, which misread one value");
        }
        out.begin(out.hasCounters() ? WITH_COUNTERS : WITHOUT_COUNTERS);
        if (!out.hasCounters()) {
            out.leaveRest();
        }
        if (RdbStreamWriter.write(stream, out) < stream.size()) {
            out.omit(RdbStreamWriter.REPEATED_IDS);
        }
    }

    @Override
    public void complete(EntryStream stream, RdbOutput.Dialect file, KeyCommands out) {
        if (!RdbStreamWriter.isPortable(stream)) {
            create(stream, out);
            out.writeExpiry(false);
        } else if (file == RdbOutput.Dialect.OLDEST && !out.isOld) {
            new StreamDifference(out, stream, stream).writeCounters();
        }
    }

    @Override
    public void create(EntryStream stream, KeyCommands out) {
        out.command("UNLINK");
        writeDifference(EntryStream.EMPTY, stream, new Changes(), out);
    }

    @Override
    void note(StreamEffect effect, Dot dot, Changes changes) {
        switch (effect) {
            case StreamEffect.SetLast _, StreamEffect.MoveGroup _ -> {} // these are always compared
            case StreamEffect.OfGroup change
                    when StreamProducers.GROUPS.contains(change.group()) -> {}
            case StreamEffect.Add add -> changes.add(new Changes.Entry(add.id()), 0);
            case StreamEffect.Delete(var ids) ->
                    ids.forEach(id -> changes.add(new Changes.Entry(id), 0));
            case StreamEffect.Trim(var upTo) -> changes.trim(upTo);
            case StreamEffect.Deliver(var group, var consumer, _, _, var ids) -> {
                changes.consumer(group, consumer);
                ids.forEach(id -> changes.pending(group, id));
            }
            case StreamEffect.Claim(var group, var consumer, _, var entries) -> {
                changes.consumer(group, consumer);
                entries.forEach(each -> changes.pending(group, each.id()));
            }
            case StreamEffect.AddPending(var group, var consumer, _, var entry) -> {
                changes.consumer(group, consumer);
                changes.pending(group, entry.id());
            }
            case StreamEffect.Acknowledge(var group, var ids) ->
                    ids.forEach(id -> changes.pending(group, id));
            case StreamEffect.CreateConsumer(var group, var consumer) ->
                    changes.consumer(group, consumer);
            case StreamEffect.RestoreConsumer(var group, var consumer, _, _) ->
                    changes.consumer(group, consumer);
            case StreamEffect.OfGroup other ->
                    changes.add(new Changes.Group(other.group()), other.group().weight());
            case StreamEffect.Reset _ -> changes.addWhole();
        }
    }

    @Override
    public boolean writeDifference(
            EntryStream old, EntryStream stream, Changes changes, KeyCommands out) {
        return new StreamDifference(out, old, stream).write(changes);
    }
}
