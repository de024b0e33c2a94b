package io.minidote.search.schema;

import io.minidote.base.Bytes;

/// A place in degrees, within the bounds that Redis has.
public record GeoPoint(double longitude, double latitude) {

    /// The radius of the earth in Redis, in metres.
    public static final double EARTH = 6_372_797.560856;

    public GeoPoint {
        if (!(Math.abs(longitude) <= 180 && Math.abs(latitude) <= 85.05112878)) {
            throw SearchException.invalid("Invalid GeoFilter lat/lon");
        }
    }

    public static GeoPoint parse(Bytes text) {
        var both = text.text().strip();
        var separator = both.indexOf(both.contains(",") ? ',' : ' ');
        if (separator < 0) {
            throw SearchException.invalid("Invalid geo string");
        }
        return new GeoPoint(
                Bytes.of(both.substring(0, separator).strip()).number().orElse(Double.NaN),
                Bytes.of(both.substring(separator + 1).strip()).number().orElse(Double.NaN));
    }

    public double metresTo(GeoPoint other) {
        var north = Math.sin(Math.toRadians(other.latitude - latitude) / 2);
        var east = Math.sin(Math.toRadians(other.longitude - longitude) / 2);
        var width = Math.cos(Math.toRadians(latitude)) * Math.cos(Math.toRadians(other.latitude));
        return 2 * EARTH * Math.asin(Math.min(1, Math.sqrt(north * north + width * east * east)));
    }
}
