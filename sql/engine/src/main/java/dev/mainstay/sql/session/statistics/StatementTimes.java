package dev.mainstay.sql.session.statistics;

import dev.mainstay.sql.service.MemberRequest.StatementDetails;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.load.StatementProfile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The data of `pg_stat_statements` and of the views `ha.statement_*` on this node, by database,
/// user and query id. Thread-safe: everything is guarded by `this`.
public final class StatementTimes {

    /// The only column of a row that ends a page which is not the last.
    public static final String CONTINUES_AFTER = "continues_after";

    public static final long NO_PLAN = 0;

    private static final int KINDS_MAX = 5_000;
    private static final int TEXT_CHARACTERS_MAX = 200_000;
    private static final int CHARACTERS_MAX = 8 << 20;
    private static final int PROFILE_BYTES_MAX = 16 << 20;
    private static final int TOLD_CHARACTERS_MAX = 500;

    /// A page ends with the statement that brings it to this size. A row counts as `ROW_BYTES` and
    /// its texts.
    private static final int PAGE_BYTES = 1 << 20;

    private static final int ROW_BYTES = 200;

    /// Limits what a stream of new statements spends on the texts of their plans. A call that has
    /// taken `LONG_MILLIS` can always afford a text.
    private static final int PLAN_TEXTS_PER_SECOND = 100;

    private static final double LONG_MILLIS = 100;

    public record Key(int database, int role, long id) {}

    /// In the order of [Sums#number].
    private final Map<Key, Sums> all = new LinkedHashMap<>();

    private long created;
    private long characters;
    private long profileBytes;

    /// The latest second in which a plan was given a text, and how many were.
    private long planSecond;

    private int planTexts;

    /// The totals of one user and query id, which has no calls until the first has ended. Times are
    /// in milliseconds.
    private static final class Sums {

        private final long number;
        private final String text;
        private final long sinceMicros = SessionClock.micros();
        private long calls;
        private long rows;
        private double total;
        private double min = Double.MAX_VALUE;
        private double max;

        /// The time that the samples stand for, which includes calls that have failed.
        private double sampled;

        /// The sum of squared deviations from the mean, by Welford's method.
        private double squares;

        /// Null if it was dropped for lack of room.
        private @Nullable StatementProfile profile;

        private Sums(long number, String text) {
            this.number = number;
            this.text = text;
        }

        private void add(double time, long more) {
            double before = calls == 0 ? time : total / calls;
            calls++;
            rows += more;
            total += time;
            min = Math.min(min, time);
            max = Math.max(max, time);
            squares += (time - before) * (time - total / calls);
        }
    }

    /// Counts a call that has ended. Returns whether the caller should call [#setPlanText].
    ///
    /// @param shape that of the call's plan, or [#NO_PLAN]
    public synchronized boolean add(
            Key key, String text, long shape, long micros, double millis, long rows) {
        var sums = sumsOf(key, text);
        sums.add(millis, rows);
        var profile = profileOf(sums);
        int before = profile.bytes();
        profile.addCall(micros, millis, rows);
        boolean wantsText = shape != NO_PLAN && profile.addPlanCall(shape, micros, millis);
        account(profile.bytes() - before);
        return wantsText && (millis >= LONG_MILLIS || takePlanText(micros / 1_000_000));
    }

    private boolean takePlanText(long second) {
        // Calls arrive slightly out of order, which must not renew the allowance.
        if (second != planSecond && second != planSecond - 1) {
            planSecond = second;
            planTexts = 0;
        }
        return planTexts++ < PLAN_TEXTS_PER_SECOND;
    }

    public synchronized void setPlanText(Key key, long shape, String text, double millis) {
        var sums = all.get(key);
        var profile = sums == null ? null : sums.profile;
        if (profile != null) {
            int before = profile.bytes();
            profile.setPlanText(shape, text, millis);
            account(profile.bytes() - before);
        }
    }

    /// Counts a sample of a call that is running.
    public synchronized void addWait(
            Key key, String text, StatementProfile.Wait wait, long micros, double millis) {
        var sums = sumsOf(key, text);
        sums.sampled += millis;
        var profile = profileOf(sums);
        int before = profile.bytes();
        profile.addWait(micros, wait, millis);
        account(profile.bytes() - before);
    }

    private Sums sumsOf(Key key, String whole) {
        var sums = all.get(key);
        if (sums == null) {
            var text =
                    whole.length() <= TEXT_CHARACTERS_MAX
                            ? whole
                            : whole.substring(0, whole.offsetByCodePoints(TEXT_CHARACTERS_MAX, -1))
                                    + " ...";
            if (all.size() >= KINDS_MAX || characters + text.length() > CHARACTERS_MAX) {
                forgetRare();
            }
            sums = new Sums(++created, text);
            all.put(key, sums);
            characters += text.length();
        }
        return sums;
    }

    private StatementProfile profileOf(Sums sums) {
        if (sums.profile == null) {
            sums.profile = new StatementProfile();
            profileBytes += sums.profile.bytes();
        }
        return sums.profile;
    }

    /// Frees a twentieth of the entries or of the characters, whichever is short.
    private void forgetRare() {
        boolean isFull = all.size() >= KINDS_MAX;
        var entries = new ArrayList<>(all.entrySet());
        // Where long texts have used up the room, short ones would free none of it.
        entries.sort(
                Comparator.comparingDouble(entry ->
                        (entry.getValue().calls + 1.0)
                                / (isFull ? 1 : entry.getValue().text.length())));
        for (var entry : entries) {
            if ((!isFull || all.size() <= KINDS_MAX - KINDS_MAX / 20)
                    && characters <= CHARACTERS_MAX - CHARACTERS_MAX / 20) {
                return;
            }
            characters -= entry.getValue().text.length();
            dropProfile(entry.getValue());
            all.remove(entry.getKey());
        }
    }

    /// Adds to the size of the profiles. At the limit, drops those of the statements that have
    /// taken the least time.
    private void account(int moreBytes) {
        profileBytes += moreBytes;
        if (profileBytes <= PROFILE_BYTES_MAX) {
            return;
        }
        var cheapestFirst = new ArrayList<>(all.values());
        cheapestFirst.sort(Comparator.comparingDouble(sums -> Math.max(sums.total, sums.sampled)));
        for (var sums : cheapestFirst) {
            if (profileBytes > PROFILE_BYTES_MAX - PROFILE_BYTES_MAX / 10) {
                dropProfile(sums);
            }
        }
    }

    private void dropProfile(Sums sums) {
        if (sums.profile != null) {
            profileBytes -= sums.profile.bytes();
            sums.profile = null;
        }
    }

    public synchronized void clear() {
        all.clear();
        profileBytes = 0;
        characters = 0;
    }

    /// Returns a page of this node's rows of a view `ha.statement_*`.
    public List<Map<String, @Nullable Object>> page(StatementDetails request) {
        return page(request, SessionClock.micros());
    }

    synchronized List<Map<String, @Nullable Object>> page(StatementDetails request, long now) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        long bytes = 0;
        for (var entry : all.entrySet()) {
            var key = entry.getKey();
            var sums = entry.getValue();
            if (sums.number <= request.after()
                    || (request.database() != 0 && request.database() != key.database)
                    || (request.queryId() != 0 && request.queryId() != key.id)) {
                continue;
            }
            for (var row : details(sums, request.kind(), now)) {
                rows.add(named(row, key));
                bytes +=
                        ROW_BYTES
                                + (row.getOrDefault("query", row.get("plan")) instanceof String text
                                        ? text.length()
                                        : 0);
            }
            if (bytes >= PAGE_BYTES) {
                rows.add(Map.of(CONTINUES_AFTER, sums.number));
                break;
            }
        }
        return rows;
    }

    private static List<Map<String, @Nullable Object>> details(
            Sums sums, StatementDetails.Kind kind, long now) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        var profile = Objects.requireNonNullElseGet(sums.profile, StatementProfile::new);
        switch (kind) {
            case TEXTS -> rows.add(new HashMap<>(Map.of("query", sums.text)));
            case HISTORY -> profile.historyRows(now, rows::add);
            case WAITS -> profile.waitRows(now, rows::add);
            case PLANS -> profile.planRows(rows::add);
        }
        return rows;
    }

    private static Map<String, @Nullable Object> named(Map<String, @Nullable Object> row, Key key) {
        row.put("userid", Integer.toUnsignedLong(key.role));
        row.put("dbid", Integer.toUnsignedLong(key.database));
        row.put("queryid", key.id);
        return row;
    }

    /// Returns the rows with shortened query texts, so that they fit into one message to another
    /// member.
    public List<Map<String, @Nullable Object>> shortRows() {
        var rows = rows();
        for (var row : rows) {
            if (row.get("query") instanceof String text
                    && text.codePointCount(0, text.length()) > TOLD_CHARACTERS_MAX) {
                row.put(
                        "query",
                        text.substring(0, text.offsetByCodePoints(0, TOLD_CHARACTERS_MAX)));
            }
        }
        return rows;
    }

    public synchronized List<Map<String, @Nullable Object>> rows() {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        all.forEach((key, sums) -> {
            if (sums.calls == 0) {
                return;
            }
            var row = named(new HashMap<>(), key);
            row.put("toplevel", true);
            row.put("query", sums.text);
            row.put("calls", sums.calls);
            row.put("total_exec_time", sums.total);
            row.put("min_exec_time", sums.min);
            row.put("max_exec_time", sums.max);
            row.put("mean_exec_time", sums.total / sums.calls);
            row.put("stddev_exec_time", Math.sqrt(Math.max(0, sums.squares) / sums.calls));
            row.put("rows", sums.rows);
            row.put("stats_since", sums.sinceMicros);
            row.put("minmax_stats_since", sums.sinceMicros);
            rows.add(row);
        });
        return rows;
    }
}
