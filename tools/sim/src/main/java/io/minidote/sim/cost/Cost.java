package io.minidote.sim.cost;

import java.util.Locale;

/// The result of a [Measurement].
///
/// @param causalBytes average bytes of an update's frame for its dependencies and time: `after`,
///   `seen` and the time
/// @param otherBytes average bytes of the rest of the frame: the changes
/// @param entries number of entries in which an update's clock differs from that of its origin's
///   last update
/// @param direct number of these that don't follow from another one: about the number of concurrent
///   updates, for any number of replicas
/// @param updates messages with updates, sent by one replica per second
/// @param reports reports of clocks, likewise
/// @param others all other messages, likewise
/// @param busiest bytes a second of reports and other messages, at the replica that sends most
/// @param seconds duration of the load, in virtual time
public record Cost(
        Load load,
        double causalBytes,
        double otherBytes,
        double entries,
        double direct,
        Rate updates,
        Rate reports,
        Rate others,
        double busiest,
        double seconds) {

    /// The average that one replica sends per second.
    public record Rate(double messages, double bytes) {
        @Override
        public String toString() {
            return text("%8.0f %9.1f", messages, bytes / 1_000);
        }
    }

    private static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    /// The heading of the table.
    public static final String HEADING =
            """
                               per update                  each replica sends per second
            repli- wri-   per  causal  other entries direct    updates              reports           other messages
              cas  ters delay   bytes  bytes                messages        kB messages        kB messages        kB
            """;

    @Override
    public String toString() {
        return text(
                "%5d %5d %5.1f %7.1f %6.1f %7.1f %6.1f  %s  %s  %s%n",
                load.replicas(),
                load.writers(),
                load.perDelay(),
                causalBytes,
                otherBytes,
                entries,
                direct,
                updates,
                reports,
                others);
    }
}
