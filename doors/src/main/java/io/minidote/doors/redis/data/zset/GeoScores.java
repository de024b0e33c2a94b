package io.minidote.doors.redis.data.zset;

import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Optional;

/// Encodes places on the earth as scores of a sorted set, as Redis does: 26 bits of latitude and 26
/// of longitude, interleaved. Places in one square have a common prefix.
final class GeoScores {

    static final double MOST_LONGITUDE = 180;

    /// The northern limit of the map that is divided into squares, in degrees.
    static final double MOST_LATITUDE = 85.05112878;

    static final int STEPS = 26;

    /// In metres.
    static final double EARTH_RADIUS = 6372797.560856;

    private static final String LETTERS = "0123456789bcdefghjkmnpqrstuvwxyz";

    /// @param longitude in degrees
    /// @param latitude in degrees
    record Place(double longitude, double latitude) {

        boolean isValid() {
            return Math.abs(longitude) <= MOST_LONGITUDE && Math.abs(latitude) <= MOST_LATITUDE;
        }

        /// The distance along a great circle, in metres.
        double distance(Place other) {
            var fromLatitude = Math.toRadians(latitude);
            var toLatitude = Math.toRadians(other.latitude);
            var v = Math.sin(Math.toRadians(other.longitude - longitude) / 2);
            var u = Math.sin((toLatitude - fromLatitude) / 2);
            return 2
                    * EARTH_RADIUS
                    * Math.asin(
                            Math.sqrt(
                                    u * u + Math.cos(fromLatitude) * Math.cos(toLatitude) * v * v));
        }
    }

    enum Unit {
        M(1),
        KM(1_000),
        FT(0.3048),
        MI(1609.34);

        final double metres;

        Unit(double metres) {
            this.metres = metres;
        }

        static Optional<Unit> of(String word) {
            return OptionReader.named(values(), word);
        }
    }

    private GeoScores() {}

    static double score(Place place) {
        return bits(place, MOST_LATITUDE);
    }

    private static long bits(Place place, double mostLatitude) {
        return spread(cell(place.latitude(), mostLatitude))
                | spread(cell(place.longitude(), MOST_LONGITUDE)) << 1;
    }

    /// The index of a number among the equal cells of the range from `-most` to `most`.
    private static long cell(double degrees, double most) {
        return (long) ((degrees + most) / (2 * most) * (1L << STEPS));
    }

    /// The centre of the square that a score encodes. An infinite score encodes the first square,
    /// as in Redis.
    static Place of(double score) {
        var bits = score == Double.POSITIVE_INFINITY ? 0 : (long) score;
        return new Place(
                middle(gather(bits >>> 1), MOST_LONGITUDE), middle(gather(bits), MOST_LATITUDE));
    }

    private static double middle(long cell, double most) {
        var least = edge(cell, most);
        var middle = (least + edge(cell + 1, most)) / 2;
        return Math.clamp(middle, -most, most);
    }

    private static double edge(long cell, double most) {
        return -most + cell / (double) (1L << STEPS) * (2 * most);
    }

    /// Inserts a zero before each of 32 bits.
    private static long spread(long number) {
        var bits = number & 0xffffffffL;
        bits = (bits | bits << 16) & 0x0000ffff0000ffffL;
        bits = (bits | bits << 8) & 0x00ff00ff00ff00ffL;
        bits = (bits | bits << 4) & 0x0f0f0f0f0f0f0f0fL;
        bits = (bits | bits << 2) & 0x3333333333333333L;
        return (bits | bits << 1) & 0x5555555555555555L;
    }

    private static long gather(long number) {
        var bits = number & 0x5555555555555555L;
        bits = (bits | bits >>> 1) & 0x3333333333333333L;
        bits = (bits | bits >>> 2) & 0x0f0f0f0f0f0f0f0fL;
        bits = (bits | bits >>> 4) & 0x00ff00ff00ff00ffL;
        bits = (bits | bits >>> 8) & 0x0000ffff0000ffffL;
        return (bits | bits >>> 16) & 0xffffffffL;
    }

    /// The geohash of a place in the standard form, with eleven letters, on a map that includes the
    /// poles. The score has too few bits for the last letter.
    static String hash(double score) {
        var bits = bits(of(score), 90);
        var hash = new StringBuilder();
        for (var letter = 1; letter <= 10; letter++) {
            hash.append(LETTERS.charAt((int) (bits >>> 2 * STEPS - 5 * letter & 31)));
        }
        return hash.append(LETTERS.charAt(0)).toString();
    }

    /// A distance with four decimals.
    static Answer distance(double metres, Unit unit) {
        return Answer.bulk(
                BigDecimal.valueOf((long) Math.rint(metres / unit.metres * 1e4), 4)
                        .toPlainString());
    }

    static Answer answer(Place place) {
        return Answer.many(degrees(place.longitude()), degrees(place.latitude()));
    }

    /// A number with up to 17 decimals; a double in RESP3.
    private static Answer degrees(double value) {
        return Answer.decimal(new BigDecimal(value).setScale(17, RoundingMode.HALF_EVEN));
    }
}
