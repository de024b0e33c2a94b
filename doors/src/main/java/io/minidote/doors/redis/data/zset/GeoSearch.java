package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.data.zset.Area.Found;
import io.minidote.doors.redis.data.zset.GeoScores.Place;
import io.minidote.doors.redis.data.zset.GeoScores.Unit;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// GEOSEARCH and its predecessors. An instance holds the arguments of one request.
final class GeoSearch {

    private enum Order {
        ANY,
        ASCENDING,
        DESCENDING
    }

    /// The commands.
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

    private final Request request;
    private final Form form;
    private final ScoredSet set;

    private final OptionReader words;

    /// Empty if the set is empty.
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

    /// The maximum number of members; 0 for all.
    private long count;

    /// Whether any members will do; otherwise the nearest ones are returned.
    private boolean any;

    private boolean withPlace;
    private boolean withDistance;
    private boolean withHash;

    /// The key for the result; empty if the members are returned.
    private Optional<Bytes> target = Optional.empty();

    private boolean storesDistance;

    GeoSearch(Request request, Form form, ScoredSet set) {
        this.request = request;
        this.form = form;
        this.set = set;
        words = new OptionReader(request, 2);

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
    }

    /// The members, or the first error of the request.
    Answer show() {
        return words.unlessFailed(() -> Answer.list(found(), this::answer));
    }

    /// Stores the members if the request names a key for them, and otherwise returns them.
    Answer store(Writing writing) {
        if (target.isEmpty() || words.failure().isPresent()) {
            return show();
        }
        var atTarget = request.with(List.of(request.word(0), target.get()));
        return SortedSets.replace(writing, atTarget, found().stream().map(this::scored).toList());
    }

    /// See [Area#near]; 0 for an invalid request.
    long near(int most) {
        return words.failure().isPresent() ? 0 : area().near(set, most);
    }

    private Area area() {
        return new Area(center.orElseThrow(), width, height, isCircle, corners);
    }

    private List<Found> found() {
        if (center.isEmpty()) {
            return List.of();
        }
        var most = count == 0 ? Long.MAX_VALUE : count;
        var found = area().members(set, any ? most : Long.MAX_VALUE).stream();
        var nearest = Comparator.comparingDouble(Found::distance);
        var ordered =
                switch (order) {
                    case ANY -> count > 0 && !any ? found.sorted(nearest) : found;
                    case ASCENDING -> found.sorted(nearest);
                    case DESCENDING -> found.sorted(nearest.reversed());
                };
        return ordered.limit(most).toList();
    }

    private Scored scored(Found found) {
        return storesDistance
                ? new Scored(found.distance() / unit.metres, found.member().member())
                : found.member();
    }

    private Answer answer(Found found) {
        var member = new Answer.Bulk(found.member().member());
        if (!withAnything()) {
            return member;
        }
        var parts = new ArrayList<Answer>(List.of(member));
        if (withDistance) {
            parts.add(GeoScores.distance(found.distance(), unit));
        }
        if (withHash) {
            parts.add(Answer.number((long) found.member().score()));
        }
        if (withPlace) {
            parts.add(GeoScores.answer(found.place()));
        }
        return new Answer.Many(parts);
    }

    private boolean withAnything() {
        return withPlace || withDistance || withHash;
    }

    // --- parsing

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
        if (target.isPresent() && withAnything()) {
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
