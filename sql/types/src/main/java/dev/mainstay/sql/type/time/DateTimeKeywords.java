package dev.mainstay.sql.type.time;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The words that dates, times and intervals may contain. Only the first ten letters count.
public final class DateTimeKeywords {

    private static final int LETTERS = 10;

    /// The role of a keyword.
    enum Role {
        /// Names an instant, such as [Unit#NOW].
        MOMENT,
        /// Names the unit of the adjacent number.
        UNIT,
        MONTH,
        DAY_OF_WEEK,
        AM_PM,
        ERA,
        /// The T before an ISO time.
        TIME_FOLLOWS,
        /// `DST` after a time zone.
        SUMMER,
        AGO,
        IGNORED
    }

    /// The units of numbers, and the special values that keywords name.
    public enum Unit {
        NONE,
        MICROSECOND,
        MILLISECOND,
        SECOND,
        MINUTE,
        HOUR,
        DAY,
        WEEK,
        MONTH,
        QUARTER,
        YEAR,
        DECADE,
        CENTURY,
        MILLENNIUM,
        JULIAN,
        DAY_OF_WEEK,
        ISO_DAY_OF_WEEK,
        DAY_OF_YEAR,
        ISO_YEAR,
        ZONE,
        ZONE_HOUR,
        ZONE_MINUTE,
        TIME,
        EPOCH,
        NOW,
        TODAY,
        TOMORROW,
        YESTERDAY,
        ALL_BALLS,
        INFINITY,
        MINUS_INFINITY
    }

    /// A keyword's meaning.
    ///
    /// @param number the month or the day of the week; 1 for PM and BC
    record Word(Role role, Unit unit, int number) {}

    private static final Map<String, Word> DATE = new HashMap<>();
    private static final Map<String, Word> INTERVAL = new HashMap<>();

    private DateTimeKeywords() {}

    static {
        moments();
        numbered(Role.MONTH, 1, "jan feb mar apr may jun jul aug sep oct nov dec");
        numbered(Role.MONTH, 1, "january february march april may june july august september");
        numbered(Role.MONTH, 9, "sept october november december");
        numbered(Role.DAY_OF_WEEK, 0, "sun mon tue wed thu fri sat");
        numbered(Role.DAY_OF_WEEK, 0, "sunday monday tuesday wednesday thursday friday saturday");
        numbered(Role.DAY_OF_WEEK, 2, "tues weds thur");
        numbered(Role.DAY_OF_WEEK, 4, "thurs");
        numbered(Role.AM_PM, 0, "am pm");
        numbered(Role.ERA, 0, "ad bc");
        numbered(Role.IGNORED, 0, "at");
        numbered(Role.IGNORED, 0, "on");
        DATE.put("dst", new Word(Role.SUMMER, Unit.NONE, 3600));
        DATE.put("t", new Word(Role.TIME_FOLLOWS, Unit.TIME, 0));
        units(DATE, Unit.YEAR, "y");
        units(DATE, Unit.MONTH, "m");
        units(DATE, Unit.DAY, "d");
        units(DATE, Unit.HOUR, "h");
        units(DATE, Unit.MINUTE, "mm");
        units(DATE, Unit.SECOND, "s");
        units(DATE, Unit.JULIAN, "j jd julian");
        units(DATE, Unit.DAY_OF_WEEK, "dow");
        units(DATE, Unit.DAY_OF_YEAR, "doy");
        units(DATE, Unit.ISO_DAY_OF_WEEK, "isodow");
        units(DATE, Unit.ISO_YEAR, "isoyear");
        intervals();
    }

    private static void moments() {
        moment("now", Unit.NOW);
        moment("today", Unit.TODAY);
        moment("tomorrow", Unit.TOMORROW);
        moment("yesterday", Unit.YESTERDAY);
        moment("epoch", Unit.EPOCH);
        moment("allballs", Unit.ALL_BALLS);
        moment("infinity", Unit.INFINITY);
        moment("-infinity", Unit.MINUS_INFINITY);
    }

    private static void intervals() {
        INTERVAL.put("@", new Word(Role.IGNORED, Unit.NONE, 0));
        INTERVAL.put("ago", new Word(Role.AGO, Unit.NONE, 0));
        units(INTERVAL, Unit.MICROSECOND, "us usec usecs useconds microsecon");
        units(INTERVAL, Unit.MILLISECOND, "ms msec msecs mseconds millisecon");
        units(INTERVAL, Unit.SECOND, "s sec secs second seconds");
        units(INTERVAL, Unit.MINUTE, "m min mins minute minutes");
        units(INTERVAL, Unit.HOUR, "h hr hrs hour hours");
        units(INTERVAL, Unit.DAY, "d day days");
        units(INTERVAL, Unit.WEEK, "w week weeks");
        units(INTERVAL, Unit.MONTH, "mon mons month months");
        units(INTERVAL, Unit.QUARTER, "qtr quarter");
        units(INTERVAL, Unit.YEAR, "y yr yrs year years");
        units(INTERVAL, Unit.DECADE, "dec decs decade decades");
        units(INTERVAL, Unit.CENTURY, "c cent century centuries");
        units(INTERVAL, Unit.MILLENNIUM, "mil mils millennia millennium");
        units(INTERVAL, Unit.ZONE, "timezone");
        units(INTERVAL, Unit.ZONE_HOUR, "timezone_h");
        units(INTERVAL, Unit.ZONE_MINUTE, "timezone_m");
    }

    private static void moment(String word, Unit unit) {
        DATE.put(word, new Word(Role.MOMENT, unit, 0));
    }

    private static void numbered(Role role, int first, String words) {
        int number = first;
        for (var word : words.split(" ", -1)) {
            DATE.put(word, new Word(role, Unit.NONE, number++));
        }
    }

    private static void units(Map<String, Word> words, Unit unit, String names) {
        for (var name : names.split(" ", -1)) {
            words.put(name, new Word(Role.UNIT, unit, 0));
        }
    }

    static @Nullable Word ofDate(String word) {
        return DATE.get(cut(word));
    }

    static @Nullable Word ofInterval(String word) {
        return INTERVAL.get(cut(word));
    }

    /// Returns the unit that `extract` accepts under this name, or NONE.
    public static Unit unit(String name) {
        var word = ofInterval(name);
        if (word == null || word.role != Role.UNIT) {
            word = ofDate(name);
        }
        return word == null || (word.role != Role.UNIT && word.role != Role.MOMENT)
                ? Unit.NONE
                : word.unit;
    }

    /// Returns the unit that `date_trunc` accepts under this name, or NONE.
    public static Unit intervalUnit(String name) {
        var word = ofInterval(name);
        return word == null || word.role != Role.UNIT ? Unit.NONE : word.unit;
    }

    static String cut(String word) {
        return word.length() <= LETTERS ? word : word.substring(0, LETTERS);
    }
}
