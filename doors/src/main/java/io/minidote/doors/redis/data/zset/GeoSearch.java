package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.zset.Geo.Located;
import io.minidote.doors.redis.data.zset.GeoScores.Place;
import io.minidote.doors.redis.data.zset.GeoScores.Unit;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The arguments of GEOSEARCH and of its predecessors.
///
/// @param area empty if the set is empty
/// @param count the maximum number of members
/// @param any whether any members will do; otherwise the nearest ones are returned
/// @param target the key for the result; empty if the members are returned
record GeoSearch(
        Optional<Area> area,
        Unit unit,
        Order order,
        long count,
        boolean any,
        boolean withPlace,
        boolean withDistance,
        boolean withHash,
        Optional<Bytes> target,
        boolean storesDistance) {

    enum Order {
        ANY,
        ASCENDING,
        DESCENDING
    }

    /// The commands, each with the index of its first option.
    enum Form {
        SEARCH(2),
        STORE(3),
        RADIUS(6),
        RADIUS_BY_MEMBER(5),
        RADIUS_RO(6),
        RADIUS_BY_MEMBER_RO(5);

        private final int options;

        Form(int options) {
            this.options = options;
        }

        private boolean isSearch() {
            return this == SEARCH || this == STORE;
        }

        private boolean mayStore() {
            return this == RADIUS || this == RADIUS_BY_MEMBER;
        }
    }

    sealed interface Asked {
        record Right(GeoSearch search) implements Asked {}

        record Wrong(Answer why) implements Asked {}
    }

    boolean withAnything() {
        return withPlace || withDistance || withHash;
    }

    static Asked read(Request request, Form form, ScoredSet set) {
        return new Reader(request, form, set).read();
    }

    /// Parses one request; `why` is the first error.
    private static final class Reader {

        private final Request request;
        private final Form form;
        private final ScoredSet set;

        private Optional<Answer> why = Optional.empty();
        private Optional<Place> center = Optional.empty();
        private boolean fromMember;
        private boolean fromPlace;
        private boolean byRadius;
        private boolean byBox;
        private double width;
        private double height;
        private boolean isCircle;
        private final List<Place> corners = new ArrayList<>();
        private Unit unit = Unit.M;
        private Order order = Order.ANY;
        private long count;
        private boolean any;
        private boolean withPlace;
        private boolean withDistance;
        private boolean withHash;
        private Optional<Bytes> target = Optional.empty();
        private boolean storesDistance;

        Reader(Request request, Form form, ScoredSet set) {
            this.request = request;
            this.form = form;
            this.set = set;
        }

        Asked read() {
            switch (form) {
                case SEARCH, STORE -> {}
                case RADIUS, RADIUS_RO -> {
                    from(2);
                    circle(4);
                }
                case RADIUS_BY_MEMBER, RADIUS_BY_MEMBER_RO -> {
                    member(2);
                    if (set.size() > 0) {
                        circle(3);
                    } else {
                        byRadius = true; // as in Redis, which checks no further if the set is empty
                    }
                }
            }
            if (form == Form.STORE) {
                target = Optional.of(request.word(1));
            }
            for (var at = form.options; at < request.size() && why.isEmpty(); at++) {
                at = option(at);
            }
            check();
            if (why.isPresent()) {
                return new Asked.Wrong(why.get());
            }
            return new Asked.Right(
                    new GeoSearch(
                            center.map(place -> new Area(place, width, height, isCircle, corners)),
                            unit,
                            order == Order.ANY && count > 0 && !any ? Order.ASCENDING : order,
                            count == 0 ? Long.MAX_VALUE : count,
                            any,
                            withPlace,
                            withDistance,
                            withHash,
                            target,
                            storesDistance));
        }

        /// @return the index of the option's last word
        private int option(int at) {
            var left = request.size() - at - 1;
            switch (request.keyword(at)) {
                case "WITHDIST" -> withDistance = true;
                case "WITHHASH" -> withHash = true;
                case "WITHCOORD" -> withPlace = true;
                case "ANY" -> any = true;
                case "ASC" -> order = Order.ASCENDING;
                case "DESC" -> order = Order.DESCENDING;
                case "COUNT" -> {
                    if (left < 1) {
                        return wrong(at, Errors.SYNTAX);
                    }
                    var number = request.word(at + 1).integer();
                    if (number.isEmpty()) {
                        return wrong(at, Errors.NOT_AN_INTEGER);
                    }
                    count = number.getAsLong();
                    return count > 0 ? at + 1 : wrong(at, Answer.error("COUNT must be > 0"));
                }
                case "STORE", "STOREDIST" -> {
                    if (form == Form.STORE && request.keyword(at).equals("STOREDIST")) {
                        storesDistance = true;
                        return at;
                    }
                    if (!form.mayStore() || left < 1) {
                        return wrong(at, Errors.SYNTAX);
                    }
                    target = Optional.of(request.word(at + 1));
                    storesDistance = request.keyword(at).equals("STOREDIST");
                    return at + 1;
                }
                case "FROMMEMBER" -> {
                    if (!form.isSearch() || left < 1 || fromPlace) {
                        return wrong(at, Errors.SYNTAX);
                    }
                    member(at + 1);
                    return at + 1;
                }
                case "FROMLONLAT" -> {
                    if (!form.isSearch() || left < 2 || fromMember) {
                        return wrong(at, Errors.SYNTAX);
                    }
                    from(at + 1);
                    return at + 2;
                }
                case "BYRADIUS" -> {
                    if (!form.isSearch() || left < 2 || byBox) {
                        return wrong(at, Errors.SYNTAX);
                    }
                    circle(at + 1);
                    return at + 2;
                }
                case "BYBOX" -> {
                    if (!form.isSearch() || left < 3 || byRadius) {
                        return wrong(at, Errors.SYNTAX);
                    }
                    rectangle(at + 1);
                    return at + 3;
                }
                case "BYPOLYGON" -> {
                    return !form.isSearch() || left < 1
                            ? wrong(at, Errors.SYNTAX)
                            : polygon(at + 1);
                }
                default -> wrong(at, Errors.SYNTAX);
            }
            return at;
        }

        private int wrong(int at, Answer answer) {
            if (why.isEmpty()) {
                why = Optional.of(answer);
            }
            return at;
        }

        private void member(int at) {
            fromMember = true;
            if (set.size() > 0) {
                var score = set.score(request.word(at));
                if (score.isEmpty()) {
                    wrong(at, Answer.error("could not decode requested zset member"));
                } else {
                    center = Optional.of(GeoScores.of(score.getAsDouble()));
                }
            }
        }

        private void from(int at) {
            fromPlace = true;
            switch (Geo.place(request, at)) {
                case Located.At(var place) -> center = Optional.of(place);
                case Located.Nowhere(var answer) -> wrong(at, answer);
            }
        }

        private void circle(int at) {
            byRadius = true;
            isCircle = true;
            var radius = length(at, "need numeric radius");
            if (radius < 0) {
                wrong(at, Answer.error("radius cannot be negative"));
            }
            unit(at + 1);
            width = 2 * radius * unit.metres;
            height = width;
        }

        private void rectangle(int at) {
            byBox = true;
            width = length(at, "need numeric width");
            height = length(at + 1, "need numeric height");
            if (width < 0 || height < 0) {
                wrong(at, Answer.error("height or width cannot be negative"));
            }
            unit(at + 2);
            width *= unit.metres;
            height *= unit.metres;
        }

        /// @return the index of its last word
        private int polygon(int at) {
            var number = request.word(at).integer();
            if (number.isEmpty()) {
                return wrong(at, Answer.error("invalid number of vertices"));
            }
            if (number.getAsLong() < 3 || number.getAsLong() > (request.size() - at - 1) / 2) {
                return wrong(at, Answer.error("GEOSEARCH BYPOLYGON must have at least 3 vertices"));
            }
            var last = at + 2 * (int) number.getAsLong();
            corners.clear();
            for (var i = at + 1; i < last; i += 2) {
                switch (Geo.place(request, i)) {
                    case Located.At(var place) -> corners.add(place);
                    case Located.Nowhere(var answer) -> wrong(i, answer);
                }
            }
            center = Optional.of(Area.middle(corners));
            return last;
        }

        private double length(int at, String wrong) {
            var number = request.word(at).number();
            if (number.isEmpty()) {
                wrong(at, Answer.error(wrong));
            }
            return number.orElse(0);
        }

        private void unit(int at) {
            Unit.of(request.keyword(at))
                    .ifPresentOrElse(found -> unit = found, () -> wrong(at, Geo.noUnit()));
        }

        private void check() {
            var name = request.word(0).text();
            if (target.isPresent() && (withPlace || withDistance || withHash)) {
                wrong(
                        0,
                        Answer.error(
                                "%s is not compatible with WITHDIST, WITHHASH and WITHCOORD options"
                                        .formatted(
                                                form == Form.STORE
                                                        ? "GEOSEARCHSTORE"
                                                        : "STORE option in GEORADIUS")));
            }
            if (!corners.isEmpty() && (fromMember || fromPlace || byRadius || byBox)) {
                wrong(0, Errors.SYNTAX);
            }
            if (corners.isEmpty() && !fromMember && !fromPlace) {
                wrong(
                        0,
                        Answer.error(
                                "exactly one of FROMMEMBER or FROMLONLAT can be specified for "
                                        + name));
            }
            if (corners.isEmpty() && !byRadius && !byBox) {
                wrong(
                        0,
                        Answer.error(
                                "exactly one of BYRADIUS and BYBOX can be specified for " + name));
            }
            if (any && count == 0) {
                wrong(0, Answer.error("the ANY argument requires COUNT argument"));
            }
        }
    }
}
