package io.minidote.doors.redis.data.zset;

import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.data.zset.GeoScores.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/// A circle, a rectangle or a polygon around a place, and the members of a sorted set within it.
///
/// @param width of a rectangle, or diameter of a circle, in metres; `height` likewise
/// @param corners of a polygon; otherwise empty
record Area(Place center, double width, double height, boolean isCircle, List<Place> corners) {

    /// A square with more members than this is divided.
    private static final int FEW = 32;

    /// In degrees, more than any rounding error.
    private static final double MARGIN = 1e-6;

    /// A member within the area.
    record Found(Scored member, Place place, double distance) {}

    /// A square of the map, or the whole of it at step 0.
    private record Square(int step, long bits) {

        double least() {
            return bits << shift();
        }

        double end() {
            return bits + 1 << shift();
        }

        private int shift() {
            return 2 * (GeoScores.STEPS - step);
        }

        Square corner(int quarter) {
            return new Square(step + 1, bits << 2 | quarter);
        }

        Place southWest() {
            return GeoScores.of(least());
        }

        Place northEast() {
            return GeoScores.of(end() - 1);
        }
    }

    /// The point of the surface above the mean of some places.
    static Place middle(List<Place> places) {
        var x = 0.0;
        var y = 0.0;
        var z = 0.0;
        for (var place : places) {
            var longitude = Math.toRadians(place.longitude());
            var latitude = Math.toRadians(place.latitude());
            x += Math.cos(latitude) * Math.cos(longitude);
            y += Math.cos(latitude) * Math.sin(longitude);
            z += Math.sin(latitude);
        }
        return new Place(
                Math.toDegrees(Math.atan2(y, x)), Math.toDegrees(Math.atan2(z, Math.hypot(x, y))));
    }

    /// Whether an odd number of edges lies east of a place. Edges are straight in degrees, as in
    /// Valkey.
    private boolean encloses(Place place) {
        var isInside = false;
        var from = corners.getLast();
        for (var to : corners) {
            if ((from.latitude() > place.latitude()) != (to.latitude() > place.latitude())) {
                var share =
                        (place.latitude() - from.latitude()) / (to.latitude() - from.latitude());
                isInside ^=
                        place.longitude()
                                < from.longitude() + share * (to.longitude() - from.longitude());
            }
            from = to;
        }
        return isInside;
    }

    /// The distance of a place from the centre; empty if the place is outside the area.
    private OptionalDouble distance(Place place) {
        var distance = center.distance(place);
        if (!corners.isEmpty()) {
            return encloses(place) ? OptionalDouble.of(distance) : OptionalDouble.empty();
        }
        var within =
                isCircle
                        ? distance <= width / 2
                        : new Place(center.longitude(), place.latitude()).distance(place)
                                        <= width / 2
                                && new Place(place.longitude(), center.latitude()).distance(place)
                                        <= height / 2;
        return within ? OptionalDouble.of(distance) : OptionalDouble.empty();
    }

    /// The members within the area, in the order of their scores.
    ///
    /// @param most the maximum number of members
    List<Found> members(ScoredSet set, long most) {
        var found = new ArrayList<Found>();
        var frame = frame();
        collect(set, frame.enclosing(), frame, most, found);
        return found;
    }

    private Frame frame() {
        return corners.isEmpty() ? new Frame(this) : new Frame(corners);
    }

    /// The number of members in and near the area, about. It stops counting above `most`.
    long near(ScoredSet set, int most) {
        var frame = frame();
        return near(set, frame.enclosing(), frame, most);
    }

    private long near(ScoredSet set, Square square, Frame frame, int most) {
        if (!frame.touches(square)) {
            return 0;
        }
        var all = set.ranking().countBelow(square.end()) - set.ranking().countBelow(square.least());
        if (all <= most / 4 || square.step() == GeoScores.STEPS) {
            return all;
        }
        var sum = 0L;
        for (var quarter = 0; quarter < 4 && sum <= most; quarter++) {
            sum += near(set, square.corner(quarter), frame, most);
        }
        return sum;
    }

    private void collect(ScoredSet set, Square square, Frame frame, long most, List<Found> found) {
        if (found.size() >= most || !frame.touches(square)) {
            return;
        }
        var least = square.least();
        var end = square.end();
        var from = set.ranking().countBelow(least);
        var to = set.ranking().countBelow(end);
        if (to - from > FEW && square.step() < GeoScores.STEPS) {
            for (var quarter = 0; quarter < 4; quarter++) {
                collect(set, square.corner(quarter), frame, most, found);
            }
            return;
        }
        for (var member : SortedSets.slice(set, from, to)) {
            var place = GeoScores.of(member.score());
            var distance = frame.touches(place, place) ? distance(place) : OptionalDouble.empty();
            if (distance.isPresent() && found.size() < most) {
                found.add(new Found(member, place, distance.getAsDouble()));
                Charges.element();
            }
        }
    }

    /// A range of latitudes and longitudes that contains the area.
    private static final class Frame {

        private final double south;
        private final double north;
        private final double center;

        /// The distance from the centre to the eastern and western limits, in degrees.
        private final double reach;

        Frame(List<Place> corners) {
            var latitudes = corners.stream().mapToDouble(Place::latitude).summaryStatistics();
            var longitudes = corners.stream().mapToDouble(Place::longitude).summaryStatistics();
            south = latitudes.getMin() - MARGIN;
            north = latitudes.getMax() + MARGIN;
            center = (longitudes.getMin() + longitudes.getMax()) / 2;
            reach = longitudes.getMax() - center + MARGIN;
        }

        Frame(Area area) {
            var up = Math.toDegrees(area.height() / 2 / GeoScores.EARTH_RADIUS) + MARGIN;
            south = area.center().latitude() - up;
            north = area.center().latitude() + up;
            center = area.center().longitude();
            var farthest = Math.max(Math.abs(south), Math.abs(north));
            var angle = area.width() / 2 / GeoScores.EARTH_RADIUS;
            var sine = Math.sin(Math.min(angle, Math.PI) / 2) / Math.cos(Math.toRadians(farthest));
            reach =
                    farthest >= 90 || angle >= Math.PI || sine >= 1
                            ? 2 * GeoScores.MOST_LONGITUDE
                            : Math.toDegrees(2 * Math.asin(sine)) + MARGIN;
        }

        /// The smallest square that contains it.
        Square enclosing() {
            var from = new Place(center - reach, south);
            var to = new Place(center + reach, north);
            var least = (long) GeoScores.score(from);
            var differing =
                    Long.SIZE - Long.numberOfLeadingZeros(least ^ (long) GeoScores.score(to));
            var levels = Math.ceilDiv(differing, 2);
            return from.isValid() && to.isValid() && levels < GeoScores.STEPS
                    ? new Square(GeoScores.STEPS - levels, least >>> 2 * levels)
                    : new Square(0, 0);
        }

        boolean touches(Square square) {
            return touches(square.southWest(), square.northEast());
        }

        /// Whether it overlaps the rectangle with these corners in the south-west and north-east.
        boolean touches(Place from, Place to) {
            if (to.latitude() < south || from.latitude() > north) {
                return false;
            }
            for (var turn = -360; turn <= 360; turn += 360) {
                if (to.longitude() + turn >= center - reach
                        && from.longitude() + turn <= center + reach) {
                    return true;
                }
            }
            return false;
        }
    }
}
