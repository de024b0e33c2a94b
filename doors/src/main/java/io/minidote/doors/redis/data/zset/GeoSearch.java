package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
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
        SEARCH,
        STORE,
        RADIUS,
        RADIUS_BY_MEMBER,
        RADIUS_RO,
        RADIUS_BY_MEMBER_RO;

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

        private final OptionReader words;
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
            words = new OptionReader(request, 2);
        }

        Asked read() {
            switch (form) {
                case SEARCH -> {}
                case STORE -> {
                    target = Optional.of(request.word(1));
                    var _ = words.next(); // the source
                }
                case RADIUS, RADIUS_RO -> {
                    from();
                    circle();
                }
                case RADIUS_BY_MEMBER, RADIUS_BY_MEMBER_RO -> {
                    member();
                    if (set.size() > 0) {
                        circle();
                    } else {
                        var _ = words.next(2);
                        byRadius = true; // as in Redis, which checks no further if the set is empty
                    }
                }
            }
            while (words.hasNext()) {
                option();
            }
            check();
            if (words.failure().isPresent()) {
                return new Asked.Wrong(words.failure().get());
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

        private void option() {
            switch (words.nextKeyword()) {
                case "WITHDIST" -> withDistance = true;
                case "WITHHASH" -> withHash = true;
                case "WITHCOORD" -> withPlace = true;
                case "ANY" -> any = true;
                case "ASC" -> order = Order.ASCENDING;
                case "DESC" -> order = Order.DESCENDING;
                case "COUNT" -> take(true, 1, this::count);
                case "STORE" -> take(form.mayStore(), 1, () -> store(false));
                case "STOREDIST" -> {
                    if (form == Form.STORE) {
                        storesDistance = true;
                    } else {
                        take(form.mayStore(), 1, () -> store(true));
                    }
                }
                case "FROMMEMBER" -> take(form.isSearch() && !fromPlace, 1, this::member);
                case "FROMLONLAT" -> take(form.isSearch() && !fromMember, 2, this::from);
                case "BYRADIUS" -> take(form.isSearch() && !byBox, 2, this::circle);
                case "BYBOX" -> take(form.isSearch() && !byRadius, 3, this::rectangle);
                case "BYPOLYGON" -> take(form.isSearch(), 1, this::polygon);
                default -> words.fail(Errors.SYNTAX);
            }
        }

        /// Reads the values of an option, if it is allowed here and has enough of them.
        private void take(boolean isAllowed, int values, Runnable read) {
            if (isAllowed && words.left() >= values) {
                read.run();
            } else {
                words.fail(Errors.SYNTAX);
            }
        }

        private void count() {
            count = words.nextInteger();
            if (count <= 0) {
                words.fail("COUNT must be > 0");
            }
        }

        private void store(boolean distances) {
            target = Optional.of(words.next());
            storesDistance = distances;
        }

        private void member() {
            fromMember = true;
            var member = words.next();
            if (set.size() > 0) {
                var score = set.score(member);
                if (score.isEmpty()) {
                    words.fail("could not decode requested zset member");
                } else {
                    center = Optional.of(GeoScores.of(score.getAsDouble()));
                }
            }
        }

        private void from() {
            fromPlace = true;
            center = Geo.place(words);
        }

        private void circle() {
            byRadius = true;
            isCircle = true;
            var radius = length("need numeric radius");
            if (radius < 0) {
                words.fail("radius cannot be negative");
            }
            unit();
            width = 2 * radius * unit.metres;
            height = width;
        }

        private void rectangle() {
            byBox = true;
            width = length("need numeric width");
            height = length("need numeric height");
            if (width < 0 || height < 0) {
                words.fail("height or width cannot be negative");
            }
            unit();
            width *= unit.metres;
            height *= unit.metres;
        }

        private void polygon() {
            var number = words.nextInteger(Answer.error("invalid number of vertices"));
            if (number < 3 || number > words.left() / 2) {
                words.fail("GEOSEARCH BYPOLYGON must have at least 3 vertices");
                return;
            }
            corners.clear();
            for (var i = 0; i < number; i++) {
                Geo.place(words).ifPresent(corners::add);
            }
            center = Optional.of(Area.middle(corners));
        }

        private double length(String wrong) {
            var number = words.next().number();
            if (number.isEmpty()) {
                words.fail(wrong);
            }
            return number.orElse(0);
        }

        private void unit() {
            Unit.of(words.nextKeyword())
                    .ifPresentOrElse(found -> unit = found, () -> words.fail(Geo.NO_UNIT));
        }

        private void check() {
            var name = request.word(0).text();
            if (target.isPresent() && (withPlace || withDistance || withHash)) {
                words.fail(
                        "%s is not compatible with WITHDIST, WITHHASH and WITHCOORD options"
                                .formatted(
                                        form == Form.STORE
                                                ? "GEOSEARCHSTORE"
                                                : "STORE option in GEORADIUS"));
            }
            if (!corners.isEmpty() && (fromMember || fromPlace || byRadius || byBox)) {
                words.fail(Errors.SYNTAX);
            }
            if (corners.isEmpty() && !fromMember && !fromPlace) {
                words.fail("exactly one of FROMMEMBER or FROMLONLAT can be specified for " + name);
            }
            if (corners.isEmpty() && !byRadius && !byBox) {
                words.fail("exactly one of BYRADIUS and BYBOX can be specified for " + name);
            }
            if (any && count == 0) {
                words.fail("the ANY argument requires COUNT argument");
            }
        }
    }
}
