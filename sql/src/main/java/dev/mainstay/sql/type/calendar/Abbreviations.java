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

/// Time zone abbreviations that input may contain: PostgreSQL's default set. Some stand for an
/// offset, some for whatever the zone that uses them meant at the time.
public final class Abbreviations {

    private static final int LETTERS = 10;

    private static final Map<String, Abbreviation> ALL = load();

    private Abbreviations() {}

    /// @param name in lower case
    /// @param offset in seconds east of UTC, unless there is a zone
    public record Abbreviation(String name, int offset, boolean isDst, @Nullable String zoneName) {

        /// The zone of an abbreviation whose offset has changed in the course of time.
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

        /// The offset in seconds east of UTC that it had at a moment.
        public int offsetAt(Zone zone, long unixSeconds, int otherwise) {
            var meant = meaning(zone, unixSeconds);
            return meant == null ? otherwise : meant.offset();
        }

        /// The last use up to a moment, else the first one after it.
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
            // Rules for all time to come repeat themselves.
            for (int i = 0; i < 300 && span.to() != Long.MAX_VALUE; i++) {
                span = zone.at(span.to());
                if (span.abbreviation().equals(wanted)) {
                    return span;
                }
            }
            return null;
        }
    }

    /// By its first ten letters in lower case.
    public static @Nullable Abbreviation find(String name) {
        return ALL.get(name.length() <= LETTERS ? name : name.substring(0, LETTERS));
    }

    /// In the order of the alphabet.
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
