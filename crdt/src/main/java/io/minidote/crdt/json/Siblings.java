package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import org.jspecify.annotations.Nullable;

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

    Summary summary();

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
        return new Branch(this, right);
    }

    final class Branch implements Siblings {

        private static final long WEIGHT = Weighed.object(55);

        private final Siblings left;
        private final Siblings right;
        private final Siblings firstLeaf;
        private final byte height;
        private final int leaves;
        private final int count;
        private final long length;
        private final long noteBytes;
        private final long weight;
        private final DotSet awaited;
        private final boolean isPackable;
        private final boolean isContested;

        /// Threads that race find the same.
        private @Nullable Summary summary;

        private Branch(Siblings left, Siblings right) {
            this.left = left;
            this.right = right;
            firstLeaf = left.firstLeaf();
            height = (byte) (1 + Math.max(left.height(), right.height()));
            leaves = left.leaves() + right.leaves();
            count = left.count() + right.count();
            length = left.length() + right.length();
            noteBytes = left.noteBytes() + right.noteBytes();
            weight = WEIGHT + left.weight() + right.weight();
            awaited = Seen.firsts(left.awaited(), right.awaited());
            isPackable = left.isPackable() && right.isPackable();
            isContested = left.isContested() || right.isContested();
        }

        @Override
        public Siblings left() {
            return left;
        }

        @Override
        public Siblings right() {
            return right;
        }

        @Override
        public Siblings firstLeaf() {
            return firstLeaf;
        }

        @Override
        public int height() {
            return height;
        }

        @Override
        public int leaves() {
            return leaves;
        }

        @Override
        public int count() {
            return count;
        }

        @Override
        public long length() {
            return length;
        }

        @Override
        public long noteBytes() {
            return noteBytes;
        }

        @Override
        public long weight() {
            return weight;
        }

        @Override
        public DotSet awaited() {
            return awaited;
        }

        @Override
        public boolean isPackable() {
            return isPackable;
        }

        @Override
        public boolean isContested() {
            return isContested;
        }

        @Override
        public Summary summary() {
            var known = summary;
            if (known == null) {
                known = left.summary().plus(right.summary());
                summary = known;
            }
            return known;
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
