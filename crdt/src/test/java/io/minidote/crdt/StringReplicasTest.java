package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.StringValue.Effect;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Replicas of one string that change it concurrently and then receive each other's updates.
class StringReplicasTest {

    private static final ReplicaId SELF = new ReplicaId("a", 1);
    private static final ReplicaId OTHER = new ReplicaId("b", 1);

    /// A replica of one string. All updates have the same time.
    private record Site(ReplicaId id, VectorClock clock, StringValue state) {

        static Site of(ReplicaId id) {
            return new Site(id, VectorClock.EMPTY, StringValue.EMPTY);
        }

        /// Each operation in a transaction of its own.
        Site does(Operation... operations) {
            var after = this;
            for (var operation : operations) {
                after = after.does(operation);
            }
            return after;
        }

        private Site does(Operation operation) {
            var dot = new Dot(id, clock.get(id) + 1);
            var effect = (Prepared.Effect<Effect>) state.prepare(operation, id);
            return new Site(
                    id,
                    clock.with(dot),
                    state.apply(effect.effect(), new Stamp(dot, dot, clock, HybridTime.ZERO)));
        }

        Site hears(Site other) {
            return new Site(
                    id, clock.join(other.clock), state.merge(clock, other.state, other.clock));
        }

        Site stable() {
            return new Site(id, clock, state.stabilize(clock));
        }

        String shows() {
            return state.value().text();
        }
    }

    private static Operation assign(String text) {
        return new Operation.Assign(Bytes.of(text));
    }

    private static Operation append(String text) {
        return new Edit.Append(Bytes.of(text));
    }

    private static Operation increment(long n) {
        return new Operation.Increment(n);
    }

    private static Site at(Operation... operations) {
        return Site.of(SELF).does(operations);
    }

    private static Operation increment(String n) {
        return new Operation.IncrementDecimal(StringValueTest.decimal(n));
    }

    @Test
    void concurrentDecimalsAddUpExactly() {
        var a = at(assign("10"));
        var b = Site.of(OTHER).hears(a);
        a = a.does(increment("1.5"));
        b = b.does(increment("2.5"));
        assertThat(a.hears(b).shows()).isEqualTo("14");
        assertThat(a.hears(b).does(increment(1)).shows()).isEqualTo("15");
        assertThat(b.does(increment("0.1"), increment("0.2")).hears(a).shows()).isEqualTo("14.3");
    }

    /// A single server would have refused the integer there.
    @Test
    void onlyDecimalsApplyToANumberWithAFraction() {
        var a = at(assign("10"));
        var b = Site.of(OTHER).hears(a).does(assign("2.50"));
        assertThat(a.does(increment(1)).hears(b).shows()).isEqualTo("2.50");
        assertThat(a.does(increment(1), increment("1")).hears(b).shows()).isEqualTo("3.5");
        assertThat(b.state.prepare(increment(1), OTHER)).isInstanceOf(Prepared.Refused.class);
        assertThat(at(assign("text")).state.prepare(increment("1"), SELF))
                .isEqualTo(Prepared.refused("value is not a valid float"));
    }

    @Test
    void decimalsHave17DigitsAfterThePoint() {
        assertThat(at(increment("0.123456789012345678")).shows()).isEqualTo("0.12345678901234568");
        assertThat(at(increment("5e3"), increment("-0.5")).shows()).isEqualTo("4999.5");
        assertThat(at(increment("0.5"), increment("-0.5")).shows()).isEqualTo("0");
        assertThat(at(assign("1.50"), increment("0.5"), increment("-0.5")).shows())
                .isEqualTo("1.5");
        assertThat(Decimal.read(Bytes.of("1e9999999"))).isEmpty();
    }

    @Test
    void anEditChangesTheVisibleValue() {
        var operations = new Operation[] {assign("5"), increment(1), append("0"), increment(1)};
        assertThat(at(operations).shows()).isEqualTo("61");
        var draft = StringValueTest.draft();
        for (var i = 0; i < operations.length; i++) {
            draft.update(operations[i], i);
        }
        assertThat(draft.state().value()).isEqualTo(Bytes.of("61"));
    }

    @Test
    void appendedDigitsCanBeIncremented() {
        assertThat(at(append("1"), append("0"), increment(1)).shows()).isEqualTo("11");
        assertThat(at(increment(1), increment(-1), append("7")).shows()).isEqualTo("07");
    }

    @Test
    void zeroBytesFillTheGapBeforeAnEdit() {
        assertThat(at(assign("ab"), new Edit.SetRange(3, Bytes.of("d"))).shows())
                .isEqualTo("ab\0d");
        assertThat(at(assign("abc"), new Edit.SetRange(1, Bytes.of("X"))).shows()).isEqualTo("aXc");
        assertThat(at(new Edit.SetBit(10, true)).state.value().toArray()).containsExactly(0, 0x20);
        assertThat(at(assign("a"), new Edit.SetBit(6, true), new Edit.SetBit(7, false)).shows())
                .isEqualTo("b");
    }

    @Test
    void concurrentEditsAreAllKept() {
        var a = at(assign("-"));
        var b = Site.of(OTHER).hears(a);
        a = a.does(append("x"), append("x"));
        b = b.does(append("y"), new Edit.SetRange(0, Bytes.of("+")));
        assertThat(a.hears(b).shows()).isEqualTo("+xyx");
        assertThat(b.hears(a).shows()).isEqualTo("+xyx");
    }

    private static Operation more(long n, BitField.Overflow overflow) {
        return new Edit.IncrementField(new BitField(false, 8, 0), n, overflow);
    }

    /// An increment that fits at one replica may not fit when others have added, too.
    @Test
    void concurrentIncrementsOfAFieldAllCount() {
        var a = at(more(200, BitField.Overflow.WRAP));
        var b = Site.of(OTHER).hears(a);
        a = a.does(more(20, BitField.Overflow.WRAP));
        assertThat(a.hears(b.does(more(10, BitField.Overflow.FAIL))).state.value().at(0))
                .isEqualTo((byte) 230);
        assertThat(a.hears(b.does(more(50, BitField.Overflow.FAIL))).state.value().at(0))
                .isEqualTo((byte) 220);
        assertThat(a.hears(b.does(more(50, BitField.Overflow.SATURATE))).state.value().at(0))
                .isEqualTo((byte) 255);
        assertThat(a.hears(b.does(more(50, BitField.Overflow.WRAP))).state.value().at(0))
                .isEqualTo((byte) 14);
    }

    @Test
    void anEditChangesAConcurrentAssignment() {
        var a = at(assign("old"));
        var b = Site.of(OTHER).hears(a).does(append("!"));
        assertThat(a.does(assign("new")).hears(b).shows()).isEqualTo("new!");
    }

    /// b replaced its own append, and loses against c, which knew of neither. c's value with the
    /// append would be a text that no client wrote.
    @Test
    void aReplacedEditDoesNotReturnWhenAnotherAssignmentWins() {
        var b = Site.of(OTHER).does(append("x"), assign("b"));
        var c = Site.of(new ReplicaId("c", 1)).does(assign("c"));
        assertThat(c.hears(b).shows()).isEqualTo("c");
    }

    @Test
    void aResetKeepsConcurrentEdits() {
        var a = at(assign("old"));
        var b = Site.of(OTHER).hears(a).does(append("!"));
        var reset = a.does(new Operation.Reset());
        assertThat(reset.hears(b).shows()).isEqualTo("!");
        assertThat(reset.hears(b).does(new Operation.Reset()).state.exists()).isFalse();
    }

    @Test
    void anEditWithoutBytesHasNoEffect() {
        var empty = new Edit.Append(Bytes.EMPTY);
        assertThat(StringValue.EMPTY.prepare(empty, SELF)).isEqualTo(Prepared.nothing());
        var range = new Edit.SetRange(7, Bytes.EMPTY);
        assertThat(StringValue.EMPTY.prepare(range, SELF)).isEqualTo(Prepared.nothing());
    }

    @Test
    void noEditMakesAStringTooLong() {
        var longest = at(new Edit.SetRange(Edit.LONGEST - 1, Bytes.of("z")));
        assertThat(longest.state.length()).isEqualTo(536_870_912);
        assertThat(longest.state.prepare(append("."), SELF))
                .isEqualTo(
                        Prepared.refused(
                                "an edit reaches at most 536870912 bytes far into a string, not"
                                        + " 536870913"));
        assertThat(longest.state.prepare(new Edit.SetBit(Long.MAX_VALUE, true), SELF))
                .isInstanceOf(Prepared.Refused.class);
        assertThat(longest.does(new Edit.SetRange(0, Bytes.of("a"))).state.length())
                .isEqualTo(Edit.LONGEST);
    }

    @Test
    void theLengthIsKnownWithoutTheBytes() {
        var edits = at(append("ab"), new Edit.SetRange(5, Bytes.of("z")), append("cd"));
        assertThat(edits.state.length()).isEqualTo(8).isEqualTo(edits.state.value().length());
    }

    /// Such an edit could not be decoded.
    @Test
    void theEndOfATooLongStringIsNotEdited() {
        var one = at(new Edit.SetRange(Edit.LONGEST - 2, Bytes.of("x")));
        var other = Site.of(OTHER).does(append("four"));
        var together = one.hears(other);
        assertThat(together.state.length()).isEqualTo(Edit.LONGEST + 3);
        assertThat(together.state.prepare(append("."), SELF)).isInstanceOf(Prepared.Refused.class);
        assertThat(together.state.prepare(new Edit.SetRange(Edit.LONGEST, Bytes.of("x")), SELF))
                .isInstanceOf(Prepared.Refused.class);
        assertThat(together.does(new Edit.SetBit(7, true)).state.length())
                .isEqualTo(Edit.LONGEST + 3);
    }

    /// The sum of the edits exceeds the limit, but the string does not.
    @Test
    void theLengthLimitAllowsOverlappingEdits() {
        var half = new Edit.SetRange(Edit.LONGEST / 2, Bytes.of("z"));
        var third = new Edit.SetRange(Edit.LONGEST / 3, Bytes.of("z"));
        assertThat(at(third, half, third).does(append("x")).state.length())
                .isLessThan(Edit.LONGEST);
    }

    @Test
    void stableEditsTakeNoMetadata() {
        var a = at(assign("")).stable();
        for (var i = 0; i < 20_000; i++) {
            a = a.does(append("0123456789")).stable();
        }
        assertThat(a.state.value().length()).isEqualTo(200_000);
        assertThat(a.state.weight()).isLessThan(200_000 * 5 / 4);
    }

    @Test
    void editsOfALongStringAreFoldedTogether() {
        var a = at(new Operation.Assign(StringValueTest.LONG)).stable().does(append("!")).stable();
        assertThat(a.state.edits().settled().size()).isOne();
        assertThat(a.state.awaitsStability().isEmpty()).isTrue();
        assertThat(a.shows()).endsWith("long !");
        var later = a.does(append("?"), append("?"), append("?"), append("?"), append("?"));
        assertThat(later.stable().state.edits().settled().size()).isLessThan(6);
        assertThat(later.stable().shows()).endsWith("long !?????");
        assertThat(a.hears(later.stable()).state).isEqualTo(later.stable().state);
    }

    /// One side has folded two edits. The other has folded none, and has a further edit.
    @Test
    void foldedAndUnfoldedStringsMerge() {
        var b = Site.of(OTHER).does(append("x"), append("y"));
        var a = Site.of(SELF).hears(b);
        var folded = a.stable();
        assertThat(folded.state.edits().isEmpty()).isTrue();
        var more = b.does(append("z"));
        assertThat(folded.hears(more).shows()).isEqualTo("xyz");
        assertThat(more.hears(folded).shows()).isEqualTo("xyz");
        assertThat(more.hears(folded).state).isEqualTo(folded.hears(more).state);
        var gone = b.does(new Operation.Reset());
        assertThat(folded.hears(gone).state.exists()).isFalse();
        assertThat(gone.hears(folded).state.exists()).isFalse();
    }

    /// b wins against a until c's reset arrives, which has not seen a. Then edits are folded into
    /// a's assignment, which other replicas still treat as the losing one.
    @Test
    void editsAreFoldedIntoAnAssignmentThatIsVisibleAgain() {
        var a = at(assign("a"), append("x"));
        var b = Site.of(OTHER).does(increment(1), assign("b"));
        var c = Site.of(new ReplicaId("c", 1)).hears(b).does(new Operation.Reset());
        var before = a.hears(b);
        assertThat(before.shows()).isEqualTo("bx");
        var after = before.hears(c).stable();
        assertThat(after.state.edits().isEmpty()).isTrue();
        for (var merged : List.of(before.hears(after), after.hears(before))) {
            assertThat(merged.shows()).isEqualTo("ax");
            assertThat(merged.state).isEqualTo(after.state);
        }
    }

    /// The same if nothing was assigned before b.
    @Test
    void editsAreFoldedWithoutAnAssignment() {
        var a = at(append("x"));
        var b = Site.of(OTHER).does(assign("b"));
        var c = Site.of(new ReplicaId("c", 1)).hears(b).does(new Operation.Reset());
        var before = a.hears(b);
        assertThat(before.shows()).isEqualTo("bx");
        var after = before.hears(c).stable();
        for (var merged : List.of(before.hears(after), after.hears(before))) {
            assertThat(merged.shows()).isEqualTo("x");
            assertThat(merged.state).isEqualTo(after.state);
        }
    }

    /// The view shows 1. Before the transaction commits, its own replica makes that 3. The edit has
    /// seen this increment, too, because the increments seen of each replica are a prefix.
    @Test
    void anInteractiveEditFollowsTheIncrementsOfItsOwnReplica() {
        var view = at(increment(1));
        var newest = view.does(increment(2));
        var draft =
                new Draft<>(
                        view.state,
                        newest.state,
                        SELF,
                        offset ->
                                new Stamp(
                                        new Dot(SELF, offset + 3),
                                        new Dot(SELF, 3),
                                        view.clock,
                                        HybridTime.ZERO));
        draft.update(append("0"), 0);
        assertThat(draft.view().value()).isEqualTo(Bytes.of("10"));
        assertThat(draft.state().value()).isEqualTo(Bytes.of("30"));
    }

    /// Left out, it would let the increment return that it has replaced.
    @Test
    void aReissuedAssignmentThatLosesIsRefusedIfItHasUndoneIncrements() {
        var a = at(increment(5));
        var both = a.hears(Site.of(OTHER).does(assign("0"))).state;
        var original = Originals.of(a.clock::contains, HybridTime.ZERO);
        var seen = both.adjusted().totals().seen();
        assertThat(both.again(new Effect.Assign(Bytes.of("1"), seen, true), original))
                .isInstanceOf(Prepared.Refused.class);
        assertThat(both.again(new Effect.Assign(Bytes.of("1"), seen), original))
                .isEqualTo(Prepared.nothing());
    }

    @Test
    void aReissuedAssignmentMustHaveSeenAllEdits() {
        var a = at(assign("abc"), append("d")).stable();
        var assign = new Effect.Assign(Bytes.of("y"), List.of());
        var before = VectorClock.EMPTY.with(SELF, 1);
        assertThat(a.state.again(assign, Originals.of(a.clock::contains, new HybridTime(1))))
                .isEqualTo(Prepared.as(assign));
        assertThat(a.state.again(assign, Originals.of(before::contains, new HybridTime(1))))
                .isInstanceOf(Prepared.Refused.class);
    }
}
