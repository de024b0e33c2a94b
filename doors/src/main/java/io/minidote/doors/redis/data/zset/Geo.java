package io.minidote.doors.redis.data.zset;

import static io.minidote.doors.redis.command.CommandGroup.GEO;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.data.zset.GeoScores.Place;
import io.minidote.doors.redis.data.zset.GeoScores.Unit;
import io.minidote.doors.redis.data.zset.GeoSearch.Form;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Commands on places: sorted sets whose scores encode the position of each member.
public final class Geo {

    private static final String STORES = "the newest replacement wins; concurrent adds survive";

    private static final String OPTIONS =
            " [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT count [ANY]] [ASC|DESC]";

    private static final String AREA =
            "FROMMEMBER member BYRADIUS radius unit [FROMLONLAT longitude latitude]"
                    + " [BYBOX width height unit] [BYPOLYGON count [longitude latitude …]]";

    private static final String ALTERNATIVES =
            " FROMLONLAT can stand in place of FROMMEMBER, BYBOX in place of BYRADIUS, and"
                    + " BYPOLYGON in place of both.";

    static final Answer NO_UNIT =
            Answer.error("unsupported unit provided. please use M, KM, FT, MI");

    public static final List<Command> COMMANDS =
            List.of(
                    GEO.write(
                            "geoadd key [NX|XX] [CH] longitude latitude member"
                                    + " [longitude latitude member …]",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Adds members with their coordinates to a sorted set.",
                            "as ZADD: of concurrent positions of a member the newest wins",
                            Geo::add),
                    GEO.read(
                            "geodist key member1 member2 [M|KM|FT|MI]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the distance of two members.",
                            Geo::distance,
                            Fact.Work.SHORT),
                    GEO.read(
                            "geohash key [member …]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the standard geohashes of members.",
                            each(score -> Answer.bulk(GeoScores.hash(score)), Answer.NIL),
                            Fact.Work.SHORT),
                    GEO.read(
                            "geopos key [member …]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the coordinates of members.",
                            each(score -> GeoScores.answer(GeoScores.of(score)), Answer.NO_ARRAY),
                            Fact.Work.SHORT),
                    GEO.read(
                            "geosearch key " + AREA + OPTIONS,
                            Manner.READS,
                            Keys.ONE,
                            "The members in a circle, a rectangle or a polygon." + ALTERNATIVES,
                            searching(Form.SEARCH),
                            near(Form.SEARCH)),
                    GEO.write(
                            "geosearchstore destination source "
                                    + AREA
                                    + " [COUNT count [ANY]] [ASC|DESC] [STOREDIST]",
                            Manner.ADDS,
                            Keys.TWO.as(KeyAccess.REPLACED, KeyAccess.READ),
                            "Stores the result of GEOSEARCH, replacing any value.",
                            STORES,
                            storing(Form.STORE)),
                    GEO.write(
                            "georadius key longitude latitude radius unit"
                                    + OPTIONS
                                    + " [STORE key | STOREDIST key]",
                            Manner.ADDS,
                            withTarget(6).as(KeyAccess.READ, KeyAccess.REPLACED),
                            "The older name of GEOSEARCH with BYRADIUS.",
                            STORES,
                            storing(Form.RADIUS)),
                    GEO.write(
                            "georadiusbymember key member radius unit"
                                    + OPTIONS
                                    + " [STORE key | STOREDIST key]",
                            Manner.ADDS,
                            withTarget(5).as(KeyAccess.READ, KeyAccess.REPLACED),
                            "The same around a member.",
                            STORES,
                            storing(Form.RADIUS_BY_MEMBER)),
                    GEO.read(
                            "georadius_ro key longitude latitude radius unit" + OPTIONS,
                            Manner.READS,
                            Keys.ONE,
                            "GEORADIUS that only reads.",
                            searching(Form.RADIUS_RO),
                            near(Form.RADIUS_RO)),
                    GEO.read(
                            "georadiusbymember_ro key member radius unit" + OPTIONS,
                            Manner.READS,
                            Keys.ONE,
                            "GEORADIUSBYMEMBER that only reads.",
                            searching(Form.RADIUS_BY_MEMBER_RO),
                            near(Form.RADIUS_BY_MEMBER_RO)));

    private Geo() {}

    /// Runs the ZADD that corresponds to a GEOADD.
    private static Answer add(Writing writing, Request request) {
        var at = 2;
        while (at < request.size() && List.of("NX", "XX", "CH").contains(request.keyword(at))) {
            at++;
        }
        var options = request.from(2).subList(0, at - 2);
        if ((request.size() - at) % 3 != 0
                || options.stream().map(Request::upper).toList().containsAll(List.of("NX", "XX"))) {
            return Errors.SYNTAX;
        }
        var words = new ArrayList<>(List.of(Bytes.of("ZADD"), request.word(1)));
        words.addAll(options);
        var places = new OptionReader(request, at);
        while (places.hasNext()) {
            place(places).ifPresent(place -> words.add(Bytes.of((long) GeoScores.score(place))));
            words.add(places.next());
        }
        return places.unlessFailed(() -> SortedSetAdds.add(writing, request.with(words)));
    }

    /// The place that the next two words describe.
    static Optional<Place> place(OptionReader words) {
        var longitude = words.next().number();
        var latitude = words.next().number();
        if (longitude.isEmpty() || latitude.isEmpty()) {
            words.fail(Errors.NOT_A_FLOAT);
            return Optional.empty();
        }
        var place = new Place(longitude.getAsDouble(), latitude.getAsDouble());
        if (!place.isValid()) {
            words.fail(
                    "invalid longitude,latitude pair %s,%s"
                            .formatted(spelled(place.longitude()), spelled(place.latitude())));
            return Optional.empty();
        }
        return Optional.of(place);
    }

    private static String spelled(double degrees) {
        return Double.isInfinite(degrees)
                ? degrees > 0 ? "inf" : "-inf"
                : new BigDecimal(degrees).setScale(6, RoundingMode.HALF_EVEN).toPlainString();
    }

    private static Answer distance(ReadContext context, Request request) {
        var unit = request.size() == 5 ? Unit.of(request.keyword(4)) : Unit.of("M");
        if (request.size() > 5) {
            return Errors.SYNTAX;
        }
        if (unit.isEmpty()) {
            return NO_UNIT;
        }
        return SortedSets.KIND.look(
                context,
                request,
                set -> {
                    var one = set.score(request.word(2));
                    var other = set.score(request.word(3));
                    return one.isEmpty() || other.isEmpty()
                            ? Answer.NIL
                            : GeoScores.distance(
                                    GeoScores.of(one.getAsDouble())
                                            .distance(GeoScores.of(other.getAsDouble())),
                                    unit.get());
                });
    }

    private static Command.Reading each(Function<Double, Answer> answer, Answer missing) {
        return SortedSets.KIND.looking((set, request) ->
                Answer.list(
                        request.from(2),
                        member -> {
                            var score = set.score(member);
                            return score.isPresent() ? answer.apply(score.getAsDouble()) : missing;
                        }));
    }

    // --- members in an area

    private static Command.Reading searching(Form form) {
        return SortedSets.KIND.looking((set, request) -> new GeoSearch(request, form, set).show());
    }

    private static Command.Changing storing(Form form) {
        var source = form == Form.STORE ? 2 : 1;
        return (writing, request) ->
                SortedSets.KIND
                        .find(ReadContext.of(writing), request.bucket(), request.word(source))
                        .map(set -> new GeoSearch(request, form, set).store(writing))
                        .orElse(Errors.WRONG_TYPE);
    }

    /// The source, and the key after the last STORE or STOREDIST.
    ///
    /// @param options the position of the first option
    private static Keys withTarget(int options) {
        return Keys.ONE.and((words, found) -> {
            var last = Optional.<Bytes>empty();
            for (var i = options; i + 1 < words.size(); i++) {
                if (List.of("STORE", "STOREDIST").contains(Request.upper(words.get(i)))) {
                    last = Optional.of(words.get(++i));
                }
            }
            last.ifPresent(found::add);
            return true;
        });
    }

    private static Fact.Work near(Form form) {
        return (_, context, request) -> {
            var set = context.read(SortedSets.KIND.key(request, 1));
            return set.size() > Fact.Work.MANY
                    ? new GeoSearch(request, form, set).near(Fact.Work.MANY)
                    : 0;
        };
    }
}
