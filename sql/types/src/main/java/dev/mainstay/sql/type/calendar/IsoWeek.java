package dev.mainstay.sql.type.calendar;

/// An ISO 8601 week. Weeks begin on Monday, and the first week of a year contains January 4th.
///
/// @param year the year that the week belongs to; 0 is 1 BC
public record IsoWeek(int year, int number) {

    /// Returns the week that contains a day.
    public static IsoWeek of(int year, int julianDay) {
        int found = year;
        if (julianDay < firstDay(year)) {
            found = year - 1;
        } else if (julianDay >= firstDay(year + 1)) {
            found = year + 1;
        }
        return new IsoWeek(found, (julianDay - firstDay(found)) / 7 + 1);
    }

    /// Returns the Julian day of the Monday of a year's first week.
    private static int firstDay(int year) {
        int fourth = Julian.day(year, 1, 4);
        return fourth - Julian.dayOfWeek(fourth - 1);
    }

    /// Returns the Julian day of a week's Monday.
    public static int monday(int year, int week) {
        return firstDay(year) + (week - 1) * 7;
    }
}
