package dev.mainstay.sql.type.calendar;

import dev.mainstay.sql.type.Zone;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The time zones by name. The rules are the Java runtime's, so that they are updated with it; the
/// abbreviations, which it does not have, are in `zones.tsv`.
public final class Zones {

    /// Names that the Java runtime lacks.
    private static final Map<String, ZoneId> MISSING =
            Map.of(
                    "EST", ZoneOffset.ofHours(-5),
                    "MST", ZoneOffset.ofHours(-7),
                    "HST", ZoneOffset.ofHours(-10),
                    "GMT+0", ZoneOffset.UTC,
                    "GMT-0", ZoneOffset.UTC,
                    "ROC", ZoneId.of("Asia/Taipei"));

    /// Zones that name rules instead of a place, and so have no local mean time before their first
    /// transition.
    private static final Set<String> PLACELESS =
            Set.of("CET", "CST6CDT", "EET", "EST5EDT", "MET", "MST7MDT", "PST8PDT", "WET");

    private static final Map<String, Entry> ENTRIES = load();
    private static final Map<String, Zone> FOUND = new ConcurrentHashMap<>();

    private record Entry(String name, ZoneAbbreviations abbreviations) {}

    private Zones() {}

    /// Returns the zone for a name in any case (`Europe/Berlin`) or for a POSIX specification
    /// (`CET-1CEST`, `<+02>-2`), or null if the text is neither.
    public static @Nullable Zone find(String name) {
        var entry = ENTRIES.get(name.toLowerCase(Locale.ROOT));
        if (entry == null) {
            return PosixZone.parse(name);
        }
        return FOUND.computeIfAbsent(entry.name, _ -> zone(entry));
    }

    /// Returns a zone with a fixed offset in seconds east of UTC, as for `SET TIME ZONE -7`.
    public static Zone ofOffset(int secondsEast) {
        int seconds = Math.abs(secondsEast);
        var digits = new StringBuilder().append(two(seconds / 3600));
        if (seconds % 3600 != 0) {
            digits.append(':').append(two(seconds / 60 % 60));
        }
        if (seconds % 60 != 0) {
            digits.append(':').append(two(seconds % 60));
        }
        var east = (secondsEast < 0 ? "-" : "+") + digits;
        var west = (secondsEast < 0 ? "+" : "-") + digits;
        return Zone.fixed("<" + east + ">" + west, secondsEast, east);
    }

    /// Returns the names of all zones in alphabetical order.
    public static Collection<String> names() {
        return ENTRIES.values().stream().map(Entry::name).toList();
    }

    private static String two(int number) {
        return number < 10 ? "0" + number : Integer.toString(number);
    }

    private static Zone zone(Entry entry) {
        var missing = MISSING.get(entry.name);
        var rules = (missing != null ? missing : ZoneId.of(entry.name)).getRules();
        boolean isPlace = !PLACELESS.contains(entry.name);
        return new Zone(entry.name, new JdkZoneRules(rules, entry.abbreviations, isPlace));
    }

    /// Loads `zones.tsv`. Each line lists zone names, then the abbreviations that those zones
    /// share.
    private static Map<String, Entry> load() {
        var known = new HashMap<String, Entry>();
        var stream = Objects.requireNonNull(Zones.class.getResourceAsStream("zones.tsv"));
        try (var lines =
                new BufferedReader(new InputStreamReader(stream, StandardCharsets.US_ASCII))) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                int tab = line.indexOf('\t');
                var abbreviations = ZoneAbbreviations.parse(line.substring(tab + 1));
                for (var name : line.substring(0, tab).split(" ", -1)) {
                    known.put(name.toLowerCase(Locale.ROOT), new Entry(name, abbreviations));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var available = ZoneId.getAvailableZoneIds();
        known.values().removeIf(e -> !available.contains(e.name) && !MISSING.containsKey(e.name));
        return new TreeMap<>(known);
    }
}
