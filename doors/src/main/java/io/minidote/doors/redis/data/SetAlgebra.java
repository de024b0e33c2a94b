package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.doors.heap.FreeHeap;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/// The combinations of several sets: SINTER, SUNION, SDIFF and their variants.
final class SetAlgebra {

    enum Rule {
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

    /// @param sets at least one
    private static SortedSet<Bytes> combined(Rule rule, List<AddWinsSet> sets) {
        var members = new TreeSet<Bytes>();
        switch (rule) {
            case INTER -> {
                var fewest = sets.stream().min(Comparator.comparingInt(AddWinsSet::size));
                fewest.orElseThrow()
                        .members()
                        .forEach((member, _) -> {
                            if (sets.stream().allMatch(set -> set.contains(member))) {
                                add(members, member);
                            }
                        });
            }
            case UNION ->
                    sets.forEach(set -> set.members().forEach((member, _) -> add(members, member)));
            case DIFF ->
                    sets.getFirst()
                            .members()
                            .forEach((member, _) -> {
                                if (sets.stream().skip(1).noneMatch(set -> set.contains(member))) {
                                    add(members, member);
                                }
                            });
        }
        return members;
    }

    private static void add(SortedSet<Bytes> members, Bytes member) {
        if (members.add(member)) {
            FreeHeap.toGrow(members.size());
        }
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
        var members = combined(rule, sets);
        FreeHeap.toWrite(members.size());
        if (KeySpace.clear(writing, request.bucket(), request.word(1))
                instanceof Answer.Failure failure) {
            return failure;
        }
        return RedisType.update(
                writing,
                Sets.KIND.key(request, 1),
                new AddWinsSet.Operation.Add(List.copyOf(members)),
                () -> Answer.number(members.size()));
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
        var size = combined(Rule.INTER, sets).size();
        var most = limit.getAsLong();
        return Answer.number(most == 0 ? size : Math.min(size, most));
    }
}
