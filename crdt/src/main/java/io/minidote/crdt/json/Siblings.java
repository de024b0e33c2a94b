package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;

/// Children of one container that follow each other: one [JsonNode], a [TextRun], a [HiddenRun], or
/// a branch of these.
sealed interface Siblings extends LeafTree<Siblings>, Weighed
        permits JsonNode, TextRun, HiddenRun, Siblings.Branch {

    /// The greatest [#cost] of a run, and of a document that is kept as one text.
    int SMALL = 4_096;

    /// A byte of notes takes about as long to decode and encode as this many bytes of text to scan.
    int NOTE_COST = 8;

    /// The bytes of a note that is not encoded yet, as an estimate.
    int NOTE_BYTES = 3;

    int count();

    /// Of the children's text, with one separator for each.
    long length();

    /// The bytes of the notes, partly estimated.
    long noteBytes();

    /// The first dot of each replica whose stability changes something here.
    DotSet awaited();

    /// Whether text and notes can say everything: each path has one value, which is shown and has
    /// neither edits nor a time.
    boolean isPackable();

    /// Whether something here is hidden, or has edits, which may not fit their value.
    boolean isContested();

    /// The key of the first child, which must be shown.
    OrderKey firstKey();

    /// The name of the first child, with its escapes; empty for an element.
    Bytes firstName();

    /// Writes the children with their names, and with commas between them.
    void writeChildren(ByteWriter out);

    /// The work for one change of these children as a single run.
    default long cost() {
        return length() + NOTE_COST * noteBytes();
    }

    /// An estimate of the heap for a changed copy of a leaf. A long text is shared.
    default long copyBytes() {
        return Math.min(cost(), SMALL);
    }

    @Override
    default Siblings firstLeaf() {
        return this;
    }

    @Override
    default Siblings before(Siblings right) {
        return new Branch(
                this,
                right,
                firstLeaf(),
                (byte) (1 + Math.max(height(), right.height())),
                leaves() + right.leaves(),
                count() + right.count(),
                length() + right.length(),
                noteBytes() + right.noteBytes(),
                Branch.WEIGHT + weight() + right.weight(),
                Seen.firsts(awaited(), right.awaited()),
                isPackable() && right.isPackable(),
                isContested() || right.isContested());
    }

    record Branch(
            Siblings left,
            Siblings right,
            Siblings firstLeaf,
            byte levels,
            int leaves,
            int count,
            long length,
            long noteBytes,
            long weight,
            DotSet awaited,
            boolean isPackable,
            boolean isContested)
            implements Siblings {

        private static final long WEIGHT = Weighed.object(51);

        @Override
        public int height() {
            return levels;
        }

        @Override
        public OrderKey firstKey() {
            return firstLeaf.firstKey();
        }

        @Override
        public Bytes firstName() {
            return firstLeaf.firstName();
        }

        @Override
        public void writeChildren(ByteWriter out) {
            left.writeChildren(out);
            out.writeByte(',');
            right.writeChildren(out);
        }
    }
}
