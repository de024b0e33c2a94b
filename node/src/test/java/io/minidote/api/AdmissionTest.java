package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.replica.Change;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.RequestId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class AdmissionTest {

    private static final int LIMIT = 2048;
    private static final Bytes LONGEST = Bytes.owning(new byte[LIMIT]);
    private static final Bytes TOO_LONG = Bytes.owning(new byte[LIMIT + 1]);
    private static final Bytes B = Bytes.of("b");

    private static Minidote db;

    @BeforeAll
    static void open() throws IOException {
        db =
                Minidote.over(
                        Node.inMemory(
                                Configuration.defaults().with(Setting.LIMIT_VALUE, (long) LIMIT),
                                new MemoryNetwork()));
        db.awaitServing(Duration.ofSeconds(30));
    }

    @AfterAll
    static void close() {
        db.close();
    }

    private static Change<?, ?, ?> string(String key, StringValue.Operation operation) {
        return new Change<>(new Key<>(B, Bytes.of(key), StringValue.TYPE), operation);
    }

    private static Change<?, ?, ?> field(StringValue.Operation operation) {
        return new Change<>(
                new Key<>(B, B, RecursiveResetMap.TYPE),
                new RecursiveResetMap.Operation.Update(
                        new Field<>(B, StringValue.TYPE).change(operation)));
    }

    private static Change<?, ?, ?> add(List<Bytes> elements) {
        return new Change<>(
                new Key<>(B, B, AddWinsSet.TYPE), new AddWinsSet.Operation.Add(elements));
    }

    private static void assertRefused(Change<?, ?, ?> change, String why) {
        try (var transaction = db.transaction()) {
            for (var database : List.of(db, transaction)) {
                assertThatThrownBy(() -> database.update(List.of(change)))
                        .isInstanceOf(NotDone.Refused.class)
                        .hasMessageContaining(why);
            }
        }
    }

    @Test
    void noValueExceedsTheLimit() {
        var assign = new StringValue.Operation.Assign(LONGEST);
        db.update(List.of(string("s", assign), field(assign), add(List.of(LONGEST))));
        for (var operation :
                List.of(
                        new StringValue.Operation.Assign(TOO_LONG),
                        new Edit.Append(B),
                        new Edit.SetRange(LIMIT, B),
                        new Edit.SetBit(8L * LIMIT, true))) {
            assertRefused(string("s", operation), "limit.value");
            assertRefused(field(operation), "limit.value");
        }
        assertRefused(add(List.of(B, TOO_LONG)), "limit.value");
        assertRefused(string(TOO_LONG.text(), assign), "limit.value");
        assertRefused(
                new Change<>(
                        new Key<>(B, B, Sequence.TYPE),
                        Sequence.Operation.Insert.elements(0, List.of(B, TOO_LONG))),
                "limit.value");
    }

    @Test
    void changesThatWouldFillTheHeapAreRefused() {
        var some = add(Collections.nCopies(1024, LONGEST));
        var all =
                Collections.<Change<?, ?, ?>>nCopies(
                        (int) (Runtime.getRuntime().maxMemory() / 1024 / LIMIT / 2), some);
        assertThatThrownBy(() -> db.update(all))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining("heap");
    }

    @Test
    void onlyARefusalForMemoryPreventsTheCommit() {
        var huge =
                add(
                        Collections.nCopies(
                                (int) (Runtime.getRuntime().maxMemory() / LIMIT / 2), LONGEST));
        try (var transaction = db.transaction()) {
            assertThatThrownBy(() -> transaction.update(List.of(huge)))
                    .hasMessageContaining("heap");
            transaction.counter("b", "version").increment(10);
            assertThatThrownBy(transaction::commit)
                    .isInstanceOf(NotDone.Refused.class)
                    .hasMessageContaining("heap");
        }
        try (var transaction = db.transaction()) {
            assertThatThrownBy(() -> transaction.update(List.of(add(List.of(TOO_LONG)))))
                    .hasMessageContaining("limit.value");
            transaction.counter("b", "version").increment(1);
            transaction.commit();
        }
        assertThat(db.counter("b", "version").value()).isEqualTo(1);
    }

    @Test
    void otherChangesUnderAUsedIdAreRefused() {
        var id = RequestId.of("changes");
        db.session().update(List.of(string("once", new Edit.Append(Bytes.of("x")))), id);
        db.session().update(List.of(string("once", new Edit.Append(Bytes.of("x")))), id);
        assertThatThrownBy(
                        () -> db.session().update(List.of(string("once", new Edit.Append(B))), id))
                .hasMessage(NamedRequest.USED.why());
        assertThat(db.read(new Key<>(B, Bytes.of("once"), StringValue.TYPE)).value().text())
                .isEqualTo("x");
    }

    /// An add of enough members to be made in bulk.
    private static Change<?, ?, ?> addMany(Bytes last) {
        var members = new ArrayList<ScoredSet.Scored>();
        for (var i = 0; i < 100; i++) {
            members.add(new ScoredSet.Scored(i, Bytes.of(i)));
        }
        members.add(new ScoredSet.Scored(0, last));
        return new Change<>(
                new Key<>(B, Bytes.of("many"), ScoredSet.TYPE),
                ScoredSet.Operation.Add.of(members));
    }

    @Test
    void noMemberOfABulkAddExceedsTheLimit() {
        db.update(List.of(addMany(LONGEST)));
        assertRefused(addMany(TOO_LONG), "limit.value");
    }

    @Test
    void otherBulkAddUnderAUsedIdIsRefused() {
        var id = RequestId.of("bulk");
        db.session().update(List.of(addMany(Bytes.of("x"))), id);
        db.session().update(List.of(addMany(Bytes.of("x"))), id);
        assertThatThrownBy(() -> db.session().update(List.of(addMany(Bytes.of("y"))), id))
                .hasMessage(NamedRequest.USED.why());
    }

    private static void raise(String key) {
        var transaction = db.transaction();
        var counter = transaction.counter("b", key);
        counter.increment(counter.value() + 1);
        transaction.commit(RequestId.of("transaction"));
    }

    @Test
    void repeatedTransactionMayComputeOtherChanges() {
        raise("n");
        raise("n");
        assertThat(db.counter("b", "n").value()).isEqualTo(1);
        assertThatThrownBy(() -> raise("m")).hasMessage(NamedRequest.USED.why());
    }
}
