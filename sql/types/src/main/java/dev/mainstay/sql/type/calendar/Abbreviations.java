package dev.mainstay.sql.type.calendar;

import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Zone;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The time zone abbreviations that input may contain, which are PostgreSQL's default set. An
/// abbreviation stands either for a fixed offset, or for the offset that it had in a given zone at
/// the time.
public final class Abbreviations {

    private static final int LETTERS = 10;

    private static final Map<String, Abbreviation> ALL = load();

    private Abbreviations() {}

    /// @param name in lower case
    /// @param offset in seconds east of UTC, unless there is a zone
    public record Abbreviation(String name, int offset, boolean isDst, @Nullable String zoneName) {

        /// Returns the zone that defines this abbreviation, or null if its offset is fixed.
        public @Nullable Zone zone() {
            return zoneName == null ? null : Zones.find(zoneName);
        }

        /// Returns the abbreviation's meaning at an instant. The span is unbounded if the meaning
        /// never changed.
        public Zone.Span at(long unixSeconds) {
            var zone = zone();
            if (zone == null) {
                return new Zone.Span(Long.MIN_VALUE, Long.MAX_VALUE, offset, isDst, name);
            }
            var meaning = meaning(zone, unixSeconds);
            return meaning == null ? zone.at(unixSeconds) : meaning;
        }

        /// Returns the abbreviation's offset at an instant in seconds east of UTC, or `otherwise`
        /// if the zone never used it.
        public int offsetAt(Zone zone, long unixSeconds, int otherwise) {
            var meant = meaning(zone, unixSeconds);
            return meant == null ? otherwise : meant.offset();
        }

        /// Returns the zone's last span with this abbreviation up to an instant, else the first
        /// such span after it, else null.
        public Zone.@Nullable Span meaning(Zone zone, long unixSeconds) {
            var wanted = name.toUpperCase(Locale.ROOT);
            var span = zone.at(unixSeconds);
            while (!span.abbreviation().equals(wanted) && span.from() != Long.MIN_VALUE) {
                span = zone.at(span.from() - 1);
            }
            if (span.abbreviation().equals(wanted)) {
                return span;
            }
            span = zone.at(unixSeconds);
            // Future rules repeat every year, so a bounded search is enough.
            for (int i = 0; i < 300 && span.to() != Long.MAX_VALUE; i++) {
                span = zone.at(span.to());
                if (span.abbreviation().equals(wanted)) {
                    return span;
                }
            }
            return null;
        }
    }

    /// Looks up a lower-case abbreviation by its first ten letters.
    public static @Nullable Abbreviation find(String name) {
        return ALL.get(name.length() <= LETTERS ? name : name.substring(0, LETTERS));
    }

    /// Returns all abbreviations in alphabetical order.
    public static Collection<Abbreviation> all() {
        return ALL.values();
    }

    private static Map<String, Abbreviation> load() {
        var all = new TreeMap<String, Abbreviation>();
        var stream = Objects.requireNonNull(Zones.class.getResourceAsStream("abbreviations.tsv"));
        try (var lines =
                new BufferedReader(new InputStreamReader(stream, StandardCharsets.US_ASCII))) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                var parts = line.split(" ", -1);
                var name = parts[0].toLowerCase(Locale.ROOT);
                char first = parts[1].charAt(0);
                boolean isOffset = first == '-' || Ascii.isDigit(first);
                int offset = isOffset ? Integer.parseInt(parts[1]) : 0;
                var zone = isOffset ? null : parts[1];
                all.put(name, new Abbreviation(name, offset, parts.length > 2, zone));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }
}
