package dev.mainstay.sql.type.calendar;

import dev.mainstay.sql.error.CheckedList;
import java.util.List;

/// The abbreviations of a zone's offsets over time. An offset without an entry is shown as a
/// number, such as `+03`.
record ZoneAbbreviations(List<Entry> entries) {

    /// Says that `offset` is abbreviated as `name` from the time `from` until the next entry for
    /// the same offset.
    record Entry(int offset, String name, long from) {}

    /// Reads `-18000=EST -14400=EDT -14400=EWT@-880218000`.
    static ZoneAbbreviations parse(String text) {
        var entries = new CheckedList<Entry>();
        for (var part : text.split(" ", -1)) {
            if (part.isEmpty()) {
                continue;
            }
            int equals = part.indexOf('=');
            int at = part.indexOf('@');
            entries.add(
                    new Entry(
                            Integer.parseInt(part.substring(0, equals)),
                            part.substring(equals + 1, at < 0 ? part.length() : at),
                            at < 0 ? Long.MIN_VALUE : Long.parseLong(part.substring(at + 1))));
        }
        return new ZoneAbbreviations(List.copyOf(entries));
    }

    String at(long unixSeconds, int offset) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            var entry = entries.get(i);
            if (entry.offset == offset && entry.from <= unixSeconds) {
                return entry.name;
            }
        }
        return numeric(offset);
    }

    private static String numeric(int offset) {
        int minutes = Math.abs(offset) / 60;
        var text = new StringBuilder().append(offset < 0 ? '-' : '+');
        text.append((char) ('0' + minutes / 600)).append((char) ('0' + minutes / 60 % 10));
        if (minutes % 60 != 0) {
            text.append((char) ('0' + minutes % 60 / 10)).append((char) ('0' + minutes % 10));
        }
        return text.toString();
    }
}
