package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import java.util.List;

/// Hidden inserted elements, as the run that an array would show. As nodes they could take several
/// hundred times the memory.
record HiddenRun(TextRun run, DotSet awaited) implements Siblings {

    static HiddenRun of(TextRun run) {
        return new HiddenRun(run, run.summary().firsts());
    }

    List<JsonNode> nodes() {
        return run.slice().nodes(Content.TOP).stream().map(node -> node.under(null)).toList();
    }

    OrderKey lastKey() {
        return Note.of(run.slice().notes(), count() - 1).key();
    }

    @Override
    public Summary summary() {
        return new Summary(awaited, 0);
    }

    @Override
    public int count() {
        return run.count();
    }

    @Override
    public long length() {
        return run.length();
    }

    @Override
    public long noteBytes() {
        return run.noteBytes();
    }

    @Override
    public boolean isPackable() {
        return false;
    }

    @Override
    public boolean isContested() {
        return true;
    }

    @Override
    public OrderKey firstKey() {
        return run.firstKey();
    }

    @Override
    public Bytes firstName() {
        return run.firstName();
    }

    @Override
    public void writeChildren(ByteWriter out) {
        run.writeChildren(out);
    }

    @Override
    public long weight() {
        return Weighed.object(8) + run.weight() + awaited.weight();
    }
}
