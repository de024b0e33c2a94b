package io.minidote.doors.redis.control;

import io.minidote.doors.redis.protocol.Answer;
import io.minidote.shard.Shard;
import io.minidote.shard.Slots;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// The shards as cluster clients see them: each is one master without replicas.
///
/// @param own not among `all` after a move
/// @param id forty hexadecimal digits, the same at every node
record Masters(List<Shard> all, Shard own, Function<Shard, String> id, Predicate<Shard> isDown) {

    Answer ownId() {
        return Answer.bulk(id.apply(own));
    }

    Answer slots() {
        return Answer.list(all, this::range);
    }

    private Answer range(Shard shard) {
        var node =
                Answer.many(
                        Answer.bulk(shard.host()),
                        Answer.number(shard.port()),
                        Answer.bulk(id.apply(shard)),
                        new Answer.Pairs(List.of()));
        return Answer.many(Answer.number(shard.first()), Answer.number(shard.last()), node);
    }

    Answer shards() {
        return Answer.list(all, this::shard);
    }

    private Answer shard(Shard shard) {
        var node = new LinkedHashMap<String, Answer>();
        node.put("id", Answer.bulk(id.apply(shard)));
        node.put("port", Answer.number(shard.port()));
        node.put("ip", Answer.bulk(shard.host()));
        node.put("endpoint", Answer.bulk(shard.host()));
        node.put("role", Answer.bulk("master"));
        node.put("replication-offset", Answer.ZERO);
        node.put("health", Answer.bulk(isDown.test(shard) ? "fail" : "online"));
        var both = new LinkedHashMap<String, Answer>();
        both.put("slots", Answer.many(Answer.number(shard.first()), Answer.number(shard.last())));
        both.put("nodes", Answer.many(Answer.pairs(node)));
        return Answer.pairs(both);
    }

    /// A shard that is down gets no flag `fail`, because clients would drop it from their maps.
    Answer nodes() {
        var lines = new StringBuilder();
        for (var shard : all) {
            lines.append(
                            "%s %s@0 %s - 0 0 %d %s %s"
                                    .formatted(
                                            id.apply(shard),
                                            shard.address(),
                                            shard.equals(own) ? "myself,master" : "master",
                                            epoch(shard),
                                            isDown.test(shard) ? "disconnected" : "connected",
                                            shard.slots()))
                    .append('\n');
        }
        if (!all.contains(own)) {
            // Lettuce needs this line. A master would get its share of KEYS and SCAN.
            lines.append(
                            "%s %s@0 myself,slave %s 0 0 0 connected"
                                    .formatted(
                                            id.apply(own), own.address(), id.apply(all.getFirst())))
                    .append('\n');
        }
        return new Answer.Text(lines.toString());
    }

    /// The state stays `ok` while a shard is down, because clients would stop using the others.
    Answer info() {
        var failed =
                all.stream()
                        .filter(isDown)
                        .mapToInt(shard -> shard.last() - shard.first() + 1)
                        .sum();
        var size = all.size();
        return new Answer.Text(
                """
                cluster_state:ok
                cluster_slots_assigned:16384
                cluster_slots_ok:%d
                cluster_slots_pfail:0
                cluster_slots_fail:%d
                cluster_known_nodes:%d
                cluster_size:%d
                cluster_current_epoch:%d
                cluster_my_epoch:%d
                """
                        .formatted(Slots.COUNT - failed, failed, size, size, size, epoch(own))
                        .replace("\n", "\r\n"));
    }

    private int epoch(Shard shard) {
        return all.indexOf(shard) + 1;
    }
}
