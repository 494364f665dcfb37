package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.ObjectNames;
import dev.mainstay.sql.type.ValueLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// What one session has set its parameters to. Changes are part of its transaction: they are undone
/// with it, and those of SET LOCAL end with it.
///
/// Texts are in the parameter's own unit; [#show] prints them as SHOW does. One thread.
public final class SessionSettings {

    /// The session's own knowledge of parameters that are more than a text.
    public interface Session {

        /// Names for values of the reg* types.
        ObjectNames names();

        boolean isSuperuser();

        /// The value of a parameter that follows from the session's state, as
        /// `transaction_read_only`; null for all others.
        @Nullable String computed(String name);

        /// What ALTER SYSTEM has set for all sessions that have no other value, as it was written
        /// there.
        default Map<String, String> ofAll() {
            return Map.of();
        }

        /// Tells the client that a value was not taken.
        default void warn(String message) {}

        /// Looks at a new value, already checked by type. Answers it as it shall be kept, or null
        /// if the session keeps it itself.
        @Nullable String accept(Setting setting, String value, boolean isLocal);
    }

    /// Both maps are replaced, never changed, so that marks cost nothing.
    private record State(Map<String, String> session, Map<String, String> local) {}

    private static final long KILOBYTE = 1024;
    private static final State EMPTY = new State(Map.of(), Map.of());

    private final Session session;

    /// What RESET goes back to where it is not the server's own default.
    private final Map<String, String> defaults = new HashMap<>();

    private final Map<String, String> reported = new HashMap<>();
    private final List<State> marks = new ArrayList<>();
    private State state = EMPTY;
    private State atBegin = EMPTY;
    private int changes;

    /// See [Session#ofAll]; as of the beginning of the transaction.
    private Map<String, String> knownOfAll = Map.of();

    private int reportedChanges = -1;
    private boolean reportsCommits;
    private @Nullable Formats formats;
    private @Nullable Limits limits;

    public SessionSettings(Session session) {
        this.session = session;
    }

    /// Goes up with every change: what was derived from settings is valid while it stays.
    public int changes() {
        return changes;
    }

    /// The value in the parameter's own unit, or null if there is none of this name.
    public @Nullable String value(String name) {
        var key = SettingList.key(name);
        var value = state.local().get(key);
        if (value == null) {
            value = state.session().get(key);
        }
        if (value != null) {
            return value;
        }
        value = session.computed(key);
        if (value == null) {
            value = defaults.get(key);
        }
        if (value != null) {
            return value;
        }
        var setting = SettingList.find(key);
        if (setting == null) {
            return null;
        }
        var ofAll = session.ofAll().get(key);
        return ofAll == null || SettingEffects.fixedValue(key) != null
                ? setting.initial()
                : SettingValueParser.read(setting, key, ofAll);
    }

    public String get(String name) {
        var value = value(name);
        if (value == null) {
            throw SettingList.unknown(name);
        }
        return value;
    }

    public boolean isOn(String name) {
        return get(name).equals("on");
    }

    /// An integer parameter, in its own unit.
    public long number(String name) {
        return Long.parseLong(get(name));
    }

    /// As SHOW prints it, or null if there is none of this name.
    public @Nullable String show(String name) {
        var value = value(name);
        var setting = SettingList.find(name);
        return value == null || setting == null ? value : setting.show(value);
    }

    /// SET name = values; each is a word or a text.
    public void set(String name, List<String> values, boolean isLocal) {
        var setting = SettingList.find(name);
        if (values.size() > 1 && (setting == null || !setting.isList())) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "SET " + name + " takes only one argument");
        }
        set(name, setting == null ? String.join(", ", values) : setting.join(values), isLocal);
    }

    /// Sets a parameter to what a text says; null is the default.
    public void set(String name, @Nullable String value, boolean isLocal) {
        var key = SettingList.key(name);
        var setting = SettingList.find(key);
        if (setting == null) {
            checkCustom(name);
            put(key, value == null ? "" : value, isLocal);
            return;
        }
        checkContext(setting, name);
        if (value == null) {
            reset(setting, isLocal);
            return;
        }
        var read = SettingValueParser.read(setting, name, value);
        var checked = supported(setting, SettingChecks.check(setting, name, read, get(key)));
        var kept = session.accept(setting, checked, isLocal);
        if (kept != null) {
            put(key, kept, isLocal);
        }
    }

    private String supported(Setting setting, String value) {
        var fixed = SettingEffects.fixedValue(setting.name());
        if (fixed != null && !fixed.equalsIgnoreCase(value.replace("\"", ""))) {
            session.warn(
                    "parameter \"%s\" stays \"%s\": \"%s\" is not supported"
                            .formatted(setting.name(), fixed, value));
        }
        return fixed == null ? value : fixed;
    }

    private void reset(Setting setting, boolean isLocal) {
        var key = SettingList.key(setting.name());
        var value = defaults.getOrDefault(key, setting.initial());
        var kept = session.accept(setting, value, isLocal);
        if (kept != null) {
            put(key, kept, isLocal);
        }
    }

    private void put(String key, String value, boolean isLocal) {
        var changed = new HashMap<>(isLocal ? state.local() : state.session());
        changed.put(key, value);
        if (isLocal) {
            enter(new State(state.session(), changed));
            return;
        }
        var local = state.local();
        if (local.containsKey(key)) {
            local = new HashMap<>(local);
            local.remove(key);
        }
        enter(new State(changed, local));
    }

    private void enter(State next) {
        if (!next.equals(state)) {
            state = next;
            changed();
        }
    }

    private void changed() {
        formats = null;
        limits = null;
        changes++;
    }

    /// Whatever the work sets is undone when it ends.
    public void keepDuring(Runnable work) {
        var before = state;
        try {
            work.run();
        } finally {
            enter(before);
        }
    }

    public void resetAll() {
        var keys = new ArrayList<>(state.session().keySet());
        keys.addAll(state.local().keySet());
        for (var key : keys) {
            var setting = SettingList.find(key);
            if (setting == null) {
                put(key, "", false);
            } else if (!isKeptByResetAll(key)) {
                put(key, defaults.getOrDefault(key, setting.initial()), false);
            }
        }
    }

    private static boolean isKeptByResetAll(String key) {
        return key.equals("role") || key.equals("session_authorization") || key.equals("seed");
    }

    /// A time as parameters have it, with a unit or in milliseconds; 22023 if it is none, or
    /// negative.
    public static long millis(String name, String value) {
        var like = SettingList.find("statement_timeout");
        if (like == null) {
            throw SettingList.unknown(name);
        }
        return Long.parseLong(SettingValueParser.read(like, name, value));
    }

    /// An integer parameter in its own unit, for who has no session.
    ///
    /// @param ofAll see [Session#ofAll]
    public static long number(String name, Map<String, String> ofAll) {
        var setting = SettingList.find(name);
        if (setting == null) {
            throw SettingList.unknown(name);
        }
        return Long.parseLong(
                SettingValueParser.read(
                        setting, name, ofAll.getOrDefault(name, setting.initial())));
    }

    /// A value for others than this session; 22023 if it is none of this parameter.
    public static void check(String name, String value) {
        var setting = SettingList.find(name);
        if (setting == null) {
            checkCustom(name);
        } else {
            var read = SettingValueParser.read(setting, name, value);
            SettingChecks.check(setting, name, read, setting.initial());
        }
    }

    /// Throws unless such a user may SET the parameter.
    public static void checkSettable(String name, boolean isSuperuser) {
        var setting = SettingList.find(name);
        if (setting != null) {
            checkContext(setting, name, isSuperuser);
        }
    }

    /// Sets what the session starts with, as its client says.
    public void setDefault(String name, String value) {
        var setting = SettingList.find(name);
        if (setting != null) {
            checkContext(setting, name);
        }
        restore(name, value);
    }

    /// Sets what the session starts with, as somebody said who was allowed to.
    public void restore(String name, String value) {
        var setting = SettingList.find(name);
        if (setting == null) {
            checkCustom(name);
            defaults.put(SettingList.key(name), value);
        } else {
            var read = SettingValueParser.read(setting, name, value);
            defaults.put(
                    SettingList.key(name),
                    supported(
                            setting,
                            SettingChecks.check(setting, name, read, get(setting.name()))));
        }
        changed();
    }

    private void checkContext(Setting setting, String name) {
        boolean isGuarded = setting.context() == Setting.Context.SUPERUSER;
        checkContext(setting, name, isGuarded && session.isSuperuser());
    }

    private static void checkContext(Setting setting, String name, boolean isSuperuser) {
        var parameter = "parameter \"" + name + "\" ";
        switch (setting.context()) {
            case INTERNAL -> throw fixed(parameter + "cannot be changed");
            case POSTMASTER ->
                    throw fixed(parameter + "cannot be changed without restarting the server");
            case SIGHUP -> throw fixed(parameter + "cannot be changed now");
            case BACKEND, SUPERUSER_BACKEND ->
                    throw fixed(parameter + "cannot be set after connection start");
            case SUPERUSER -> {
                if (!isSuperuser) {
                    throw new SqlException(
                            SqlState.INSUFFICIENT_PRIVILEGE,
                            "permission denied to set parameter \"" + name + "\"");
                }
            }
            case USER -> {}
        }
    }

    private static SqlException fixed(String message) {
        return new SqlException(SqlState.CANT_CHANGE_RUNTIME_PARAM, message);
    }

    /// Names with a dot are free for applications, but for this product's own prefix.
    private static void checkCustom(String name) {
        if (name.indexOf('.') < 0) {
            throw SettingList.unknown(name);
        }
        if (name.toLowerCase(Locale.ROOT).startsWith("ha.")) {
            throw invalidName(name).withDetail("\"ha\" is a reserved prefix.");
        }
        for (var part : ValueLimit.split(name, "\\.")) {
            boolean isIdentifier = !part.isEmpty() && !Character.isDigit(part.charAt(0));
            for (int i = 0; i < part.length() && isIdentifier; i++) {
                char c = part.charAt(i);
                isIdentifier = Character.isLetterOrDigit(c) || c == '_' || (i > 0 && c == '$');
            }
            if (!isIdentifier) {
                throw invalidName(name)
                        .withDetail(
                                "Custom parameter names must be two or more simple identifiers"
                                        + " separated by dots.");
            }
        }
    }

    private static SqlException invalidName(String name) {
        return new SqlException(
                SqlState.INVALID_NAME, "invalid configuration parameter name \"" + name + "\"");
    }

    /// A transaction begins, of one statement or of many.
    public void begin() {
        atBegin = state;
        marks.clear();
        var now = session.ofAll();
        if (!now.equals(knownOfAll)) {
            changed();
        }
        knownOfAll = now;
    }

    public void commit() {
        if (!state.local().isEmpty()) {
            enter(new State(state.session(), Map.of()));
        }
    }

    public void rollback() {
        enter(new State(atBegin.session(), Map.of()));
    }

    /// A savepoint, by its depth from 0; deeper ones are forgotten.
    public void mark(int depth) {
        while (marks.size() > depth) {
            marks.removeLast();
        }
        marks.add(state);
    }

    public void rollbackTo(int depth) {
        enter(marks.get(depth));
    }

    /// Tells reported parameters that changed since the last time; at first all of them.
    public void report(BiConsumer<String, String> client) {
        var role = reported.get("in_hot_standby");
        if (changes != reportedChanges
                || !Objects.equals(role, session.computed("in_hot_standby"))) {
            reportedChanges = changes;
            reportsCommits = isOn("ha.report_commit_lsn");
            SettingList.REPORTED.forEach(name -> report(name, client));
            if (role != null && !role.equals(reported.get("in_hot_standby"))) {
                // PostgreSQL never reports it, so only here: as the next transaction will have it.
                boolean isReadOnly = role.equals("off") || isOn("default_transaction_read_only");
                client.accept("transaction_read_only", isReadOnly ? "on" : "off");
            }
        }
        if (reportsCommits) {
            report("ha.last_commit_lsn", client);
        }
    }

    private void report(String name, BiConsumer<String, String> client) {
        var value = get(name);
        if (!value.equals(reported.put(name, value))) {
            client.accept(name, value);
        }
    }

    /// What each statement needs.
    ///
    /// @param planner what is set of the settings that choose between plans
    /// @param texts as [#formats], without the time and without names
    public record Limits(
            long statementTimeoutMillis,
            long lockTimeoutMillis,
            long commitTimeoutMillis,
            long idleSessionMillis,
            long idleInTransactionMillis,
            long workMemoryBytes,
            String planner,
            Formats texts) {}

    public Limits limits() {
        var known = limits;
        if (known == null) {
            known =
                    new Limits(
                            number("statement_timeout"),
                            number("lock_timeout"),
                            number("ha.commit_timeout"),
                            number("idle_session_timeout"),
                            number("idle_in_transaction_session_timeout"),
                            number("work_mem") * KILOBYTE,
                            planner(),
                            texts());
            limits = known;
        }
        return known;
    }

    private String planner() {
        var text = new StringBuilder();
        for (var own : List.of(state.session(), state.local())) {
            for (var setting : new TreeMap<>(own).entrySet()) {
                if (setting.getKey().startsWith("enable_") || setting.getKey().endsWith("_cost")) {
                    text.append(setting).append(' ');
                }
            }
        }
        return text.toString();
    }

    /// What text forms of values depend on. `nowMicros` is the start of the transaction.
    public Formats formats(long nowMicros) {
        var known = formats;
        if (known == null || known.nowMicros() != nowMicros) {
            var base = limits().texts();
            known =
                    new Formats(
                            base.dateStyle(),
                            base.dateOrder(),
                            base.intervalStyle(),
                            base.timeZone(),
                            base.extraFloatDigits(),
                            base.isByteaHex(),
                            nowMicros,
                            session.names());
            formats = known;
        }
        return known;
    }

    private Formats texts() {
        var dateStyle = List.of(get("DateStyle").split(", ", -1));
        return new Formats(
                DateStyles.style(dateStyle),
                DateStyles.order(dateStyle),
                Formats.IntervalStyle.valueOf(get("IntervalStyle").toUpperCase(Locale.ROOT)),
                TimeZones.zone(get("TimeZone")),
                (int) number("extra_float_digits"),
                get("bytea_output").equals("hex"),
                0);
    }
}
