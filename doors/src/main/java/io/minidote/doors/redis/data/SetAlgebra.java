package io.minidote.doors.redis.data;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.entries.BulkList;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// The combinations of several sets: SINTER, SUNION, SDIFF and their variants.
public final class SetAlgebra {

    public enum Rule {
        INTER,
        UNION,
        DIFF
    }

    private SetAlgebra() {}

    /// The sets at these keys; an empty list if one of the keys has another type.
    private static List<AddWinsSet> sets(ReadContext context, Bytes bucket, List<Bytes> keys) {
        var sets = new ArrayList<AddWinsSet>(keys.size());
        for (var key : keys) {
            var set = Sets.KIND.find(context, bucket, key);
            if (set.isEmpty()) {
                return List.of();
            }
            sets.add(set.get());
        }
        return sets;
    }

    /// The members in ascending order.
    ///
    /// @param sets at least one
    private static List<Bytes> combined(Rule rule, List<AddWinsSet> sets) {
        var found = ByteTree.NARROW.edit();
        Consumer<Bytes> add =
                member -> {
                    Charges.element();
                    found.put(0, member, Bytes.EMPTY);
                };
        if (rule == Rule.UNION) {
            sets.forEach(set -> select(rule, List.of(set), Long.MAX_VALUE, add));
        } else {
            select(rule, sets, Long.MAX_VALUE, add);
        }
        var sorted = found.build();
        Charges.report(Price.LIST, sorted.size(), sorted.bytes());
        var members = new ArrayList<Bytes>(sorted.size());
        for (var at = sorted.at(0); at.hasEntry(); at.next()) {
            members.add(at.name());
        }
        return members;
    }

    /// Passes up to `most` members to `action`: for an intersection those that all sets have,
    /// otherwise those that only the first one has.
    ///
    /// @return their number
    private static long select(
            Rule rule, List<AddWinsSet> sets, long most, Consumer<Bytes> action) {
        var trees = new ArrayList<ByteTree>(sets.size());
        sets.forEach(set -> trees.add(set.members().names()));
        if (rule == Rule.INTER) {
            trees.sort(Comparator.comparingInt(ByteTree::size));
        }
        var count = 0L;
        for (var at = trees.getFirst().at(0); at.hasEntry() && count < most; at.next()) {
            var member = at.name();
            var passes = true;
            for (var i = 1; passes && i < trees.size(); i++) {
                passes = trees.get(i).seek(at.order(), member).isFound() == (rule == Rule.INTER);
            }
            if (passes) {
                action.accept(member);
                count++;
            }
        }
        return count;
    }

    static Answer answer(Rule rule, ReadContext context, Request request) {
        var sets = sets(context, request.bucket(), request.from(1));
        return sets.isEmpty()
                ? Errors.WRONG_TYPE
                : new Answer.Distinct(Answer.bytes(combined(rule, sets)));
    }

    static Answer store(Rule rule, Writing writing, Request request) {
        var sets = sets(ReadContext.of(writing), request.bucket(), request.from(2));
        if (sets.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        return CopyLimit.copy(
                writing,
                CopyLimit.weight(writing, request.bucket(), request.from(2), rule),
                () -> replace(writing, request, combined(rule, sets)));
    }

    private static Answer replace(Writing writing, Request request, List<Bytes> members) {
        return KeySpace.replace(
                writing, request.bucket(), request.word(1), () -> add(writing, request, members));
    }

    private static Answer add(Writing writing, Request request, List<Bytes> members) {
        return RedisType.update(
                writing,
                Sets.KIND.key(request, 1),
                new AddWinsSet.Operation.Add(BulkList.ofMembers(members)),
                Answer.number(members.size()));
    }

    /// SINTERCARD.
    static Answer count(ReadContext context, Request request) {
        var keys = request.word(1).integer();
        if (keys.isEmpty() || keys.getAsLong() <= 0) {
            return Answer.error("numkeys should be greater than 0");
        }
        if (keys.getAsLong() > request.size() - 2) {
            return Answer.error("Number of keys can't be greater than number of args");
        }
        var options = (int) keys.getAsLong() + 2;
        var limit = OptionalLong.of(0);
        for (var i = options; i < request.size(); i += 2) {
            if (!request.keyword(i).equals("LIMIT") || i + 1 == request.size()) {
                return Errors.SYNTAX;
            }
            limit = request.word(i + 1).integer();
            if (limit.isEmpty() || limit.getAsLong() < 0) {
                return Answer.error("LIMIT can't be negative");
            }
        }
        var sets = sets(context, request.bucket(), request.from(2).subList(0, options - 2));
        if (sets.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        var most = limit.getAsLong();
        return Answer.number(select(Rule.INTER, sets, most == 0 ? Long.MAX_VALUE : most, _ -> {}));
    }
}
