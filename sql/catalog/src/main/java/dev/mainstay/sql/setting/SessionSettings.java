package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.sql.type.Encodings;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.ObjectNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The current settings of one session. Changes are transactional: a rollback undoes them, and SET
/// LOCAL lasts until the transaction ends.
///
/// Values are strings in the setting's base unit; [#show] formats them as SHOW does. Used by one
/// thread.
public final class SessionSettings {

    /// Callbacks into the session, for settings that depend on its state or change it.
    public interface Session {

        /// Returns the resolver of names for the reg* types.
        ObjectNames names();

        boolean isSuperuser();

        /// Returns the value of a setting that the session computes, such as
        /// `transaction_read_only`, or null for any other setting.
        @Nullable String computed(String name);

        /// Returns the values set by ALTER SYSTEM, unparsed. They apply to every session that has
        /// no value of its own.
        default Map<String, String> systemValues() {
            return Map.of();
        }

        /// Returns the default that the cluster's version of PostgreSQL gives a setting, or null.
        default @Nullable String versionDefault(String name) {
            return null;
        }

        /// The assign hook: receives a new value that has passed the type check. Returns the value
        /// to store, or null if the session stores it itself.
        @Nullable String accept(Setting setting, String value, boolean isLocal);
    }

    /// Both maps are copied on write, so a savepoint only keeps a reference.
    private record State(Map<String, String> session, Map<String, String> local) {}

    private static final long KILOBYTE = 1024;
    private static final State EMPTY = new State(Map.of(), Map.of());

    private final Session session;

    /// The values that RESET restores, where they differ from the server's defaults.
    private final Map<String, String> defaults = new HashMap<>();

    /// Who has chosen each of the [#defaults], in the words of `pg_settings.source`.
    private final Map<String, String> sources = new HashMap<>();

    /// The custom settings that the session has created, the oldest first.
    private final List<String> customNames = new ArrayList<>(0);

    private int customNamesAtBegin;

    private final Map<String, String> reported = new HashMap<>();
    private final List<State> savepoints = new ArrayList<>();
    private State state = EMPTY;
    private State atBegin = EMPTY;
    private int changes;

    /// The ALTER SYSTEM values as they were when the transaction began.
    private Map<String, String> systemValuesAtBegin = Map.of();

    private int reportedChanges = -1;
    private boolean reportsCommits;
    private @Nullable Formats formats;
    private @Nullable Limits limits;

    /// The parsed logging settings, and the ALTER SYSTEM values that they were read with. They
    /// outlive the changes of a session that has never set one of them.
    private @Nullable LogSettings logs;

    private Map<String, String> systemValuesOfLogs = Map.of();
    private boolean hasSetLogs;

    private final Map<String, String> cached = new HashMap<>();

    public SessionSettings(Session session) {
        this.session = session;
    }

    /// Returns a counter that grows with every change. Anything derived from settings is valid
    /// while the counter stays the same.
    public int changes() {
        return changes;
    }

    /// Returns the value in the setting's base unit, or null if no setting has this name.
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
        return value == null ? resetValue(key) : value;
    }

    /// Returns the value without the session's own SET, or null if no setting has this name.
    private @Nullable String resetValue(String key) {
        var value = defaults.get(key);
        if (value != null) {
            return value;
        }
        var setting = SettingList.find(key);
        if (setting == null) {
            return null;
        }
        value = systemValue(key);
        return value != null
                ? value
                : Objects.requireNonNullElse(session.versionDefault(key), setting.initial());
    }

    private @Nullable String systemValue(String key) {
        var stored = session.systemValues().get(key);
        return stored == null ? null : SettingRules.systemValue(key, stored);
    }

    /// Returns the value that RESET would restore, or null if the session computes the setting.
    public @Nullable String afterReset(String name) {
        var key = SettingList.key(name);
        return session.computed(key) == null ? resetValue(key) : null;
    }

    /// Returns who has chosen the value, in the words of `pg_settings.source`, or null if nobody
    /// has and the default is the built-in one.
    public @Nullable String source(String name) {
        var key = SettingList.key(name);
        if (state.local().containsKey(key) || state.session().containsKey(key)) {
            return "session";
        }
        var unset = session.versionDefault(key) == null ? null : "default";
        return sources.getOrDefault(key, systemValue(key) == null ? unset : "configuration file");
    }

    /// Returns whether the setting has a value that ends with the transaction.
    public boolean isLocal(String name) {
        return state.local().containsKey(SettingList.key(name));
    }

    public String get(String name) {
        var value = value(name);
        if (value == null) {
            throw ObjectErrors.noSetting(name);
        }
        return value;
    }

    /// Like [#get], but faster. It is only for settings that change by SET or ALTER SYSTEM, and not
    /// with the state of the transaction or the node.
    public String getCached(String name) {
        var value = cached.get(name);
        if (value == null) {
            value = get(name);
            cached.put(name, value);
        }
        return value;
    }

    public Encoding clientEncoding() {
        return Encodings.named(getCached("client_encoding"));
    }

    /// Returns whether `backslash_quote` forbids `\'` in a string. In some encodings the byte of a
    /// backslash may be part of a character, so a client that escapes so is open to injection.
    public boolean forbidsBackslashQuote() {
        return switch (getCached("client_encoding")) {
            case "BIG5", "GB18030", "GBK", "SJIS", "UHC" -> !isOn("backslash_quote");
            default -> false;
        };
    }

    /// Returns the version that the session reports, and whose catalogs it shows.
    public ServerVersion version() {
        return ServerVersion.of(getCached(ServerVersion.SETTING));
    }

    public boolean isOn(String name) {
        return get(name).equals("on");
    }

    /// Returns an integer setting in its base unit.
    public long number(String name) {
        return Long.parseLong(get(name));
    }

    /// Returns the value as SHOW prints it, or null if no setting has this name.
    public @Nullable String show(String name) {
        var value = value(name);
        var setting = SettingList.find(name);
        return value == null || setting == null ? value : setting.show(value);
    }

    /// Runs `SET name = values`. Each value is an identifier or a string.
    public void set(String name, List<String> values, boolean isLocal) {
        var setting = SettingList.find(name);
        if (values.size() > 1 && (setting == null || !setting.isList())) {
            throw SqlErrors.invalidParameter("SET " + name + " takes only one argument");
        }
        set(name, setting == null ? String.join(", ", values) : setting.join(values), isLocal);
    }

    /// Parses and sets a value. Null resets the setting to its default.
    public void set(String name, @Nullable String value, boolean isLocal) {
        var key = SettingList.key(name);
        var setting = SettingList.find(key);
        if (setting == null) {
            createCustom(name);
            put(key, value == null ? defaults.getOrDefault(key, "") : value, isLocal);
            return;
        }
        set(setting, name, value, isLocal);
    }

    /// As in PostgreSQL, a custom setting exists from its first use on, even after a rollback.
    public void createCustom(String name) {
        SettingRules.checkCustom(name);
        var key = SettingList.key(name);
        if (defaults.putIfAbsent(key, "") == null) {
            customNames.add(key);
        }
    }

    public List<String> customNames() {
        return List.copyOf(customNames);
    }

    private void set(Setting setting, String name, @Nullable String value, boolean isLocal) {
        checkContext(setting, name);
        if (value == null) {
            reset(setting, isLocal);
            return;
        }
        boolean isKey = isLocal && setting.name().equals("ha.idempotency_key");
        var kept = session.accept(setting, isKey ? value : check(setting, name, value), isLocal);
        if (kept != null) {
            put(SettingList.key(name), kept, isLocal);
        }
    }

    private String check(Setting setting, String name, String value) {
        return setting.name().equals(AsOfSetting.NAME)
                ? AsOfSetting.normalize(value, this::formats)
                : SettingChecks.check(setting, name, value, get(setting.name()));
    }

    private void reset(Setting setting, boolean isLocal) {
        var key = SettingList.key(setting.name());
        var value = Objects.requireNonNull(resetValue(key));
        var kept = session.accept(setting, value, isLocal);
        if (!isLocal && value.equals(kept) && session.computed(key) == null) {
            remove(key);
        } else if (kept != null) {
            put(key, kept, isLocal);
        }
    }

    /// Removes the session's own value, so that the setting follows ALTER SYSTEM again.
    private void remove(String key) {
        var own = new HashMap<>(state.session());
        var local = new HashMap<>(state.local());
        own.remove(key);
        local.remove(key);
        enter(new State(own, local));
    }

    private void put(String key, String value, boolean isLocal) {
        hasSetLogs |= key.startsWith("log_") || key.startsWith("auto_explain.");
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
        logs = hasSetLogs ? null : logs;
        cached.clear();
        changes++;
    }

    /// Runs `work`, then undoes every setting that it changed.
    public void runAndRestore(Runnable work) {
        var before = state;
        try {
            work.run();
        } finally {
            enter(before);
        }
    }

    /// Returns the values that SET without LOCAL has given. The map never changes.
    ///
    /// @param isBeforeTransaction whether to leave out the changes of the open transaction
    public Map<String, String> sessionValues(boolean isBeforeTransaction) {
        return (isBeforeTransaction ? atBegin : state).session();
    }

    /// Returns to the settings and the role with which the session began.
    public void forgetSessionValues() {
        enter(EMPTY);
    }

    public void resetAll() {
        var keys = new ArrayList<>(state.session().keySet());
        keys.addAll(state.local().keySet());
        for (var key : keys) {
            var setting = SettingList.find(key);
            if (setting == null) {
                put(key, defaults.getOrDefault(key, ""), false);
            } else if (!isKeptByResetAll(key)) {
                remove(key);
            }
        }
    }

    private static boolean isKeptByResetAll(String key) {
        return key.equals("role") || key.equals("session_authorization") || key.equals("seed");
    }

    /// Sets a session default that the client asked for, after checking that the user may set it.
    public void setDefault(String name, String value) {
        var setting = SettingList.find(name);
        if (setting != null && setting.context() == Setting.Context.SUPERUSER_BACKEND) {
            SettingRules.checkSuperuser(name, session.isSuperuser());
        } else if (setting != null) {
            checkContext(setting, name);
        }
        setDefaultFrom("client", name, value);
    }

    /// Like [#setDefaultUnchecked], and records the default's [#source].
    public void setDefaultFrom(String source, String name, String value) {
        SettingRules.checkTakesDefault(name);
        setDefaultUnchecked(name, value);
        sources.put(SettingList.key(name), source);
    }

    /// Returns the [#source] of each default that has one.
    public Map<String, String> defaultSources() {
        return Map.copyOf(sources);
    }

    /// Removes a session default without a permission check.
    public void removeDefault(String name) {
        defaults.remove(SettingList.key(name));
        sources.remove(SettingList.key(name));
        logs = null;
        changed();
    }

    /// Sets a session default without a permission check, for values that an authorized user stored
    /// earlier.
    public void setDefaultUnchecked(String name, String value) {
        logs = null;
        var setting = SettingList.find(name);
        if (setting == null) {
            SettingRules.checkCustom(name);
            defaults.put(SettingList.key(name), value);
        } else {
            defaults.put(SettingList.key(name), check(setting, name, value));
        }
        changed();
    }

    private void checkContext(Setting setting, String name) {
        boolean isGuarded = setting.context() == Setting.Context.SUPERUSER;
        SettingRules.checkContext(setting, name, isGuarded && session.isSuperuser());
    }

    /// Notes the start of a transaction, implicit or explicit.
    public void begin() {
        atBegin = state;
        customNamesAtBegin = customNames.size();
        savepoints.clear();
        var now = session.systemValues();
        if (!now.equals(systemValuesAtBegin)) {
            changed();
        }
        systemValuesAtBegin = now;
    }

    public void commit() {
        if (!state.local().isEmpty()) {
            enter(new State(state.session(), Map.of()));
        }
    }

    public void rollback() {
        enter(new State(atBegin.session(), Map.of()));
    }

    /// Removes the custom settings that the transaction has created, before it is retried.
    public void forgetNewCustomSettings() {
        var created = customNames.subList(customNamesAtBegin, customNames.size());
        created.forEach(defaults::remove);
        created.clear();
        changed();
    }

    /// Records a savepoint at `depth`, counted from 0, and forgets deeper savepoints.
    public void savepoint(int depth) {
        while (savepoints.size() > depth) {
            savepoints.removeLast();
        }
        savepoints.add(state);
    }

    public void rollbackTo(int depth) {
        enter(savepoints.get(depth));
    }

    /// Undoes the changes since the last of a failed block's savepoints, or since its start.
    public void abort(int savepointCount) {
        if (savepointCount == 0) {
            rollback();
        } else {
            rollbackTo(savepointCount - 1);
        }
    }

    /// Passes the client each reported setting that has changed since the last call
    /// (ParameterStatus). The first call passes all of them.
    public void report(BiConsumer<String, String> client) {
        var role = reported.get("in_hot_standby");
        if (changes != reportedChanges
                || !Objects.equals(role, session.computed("in_hot_standby"))) {
            reportedChanges = changes;
            reportsCommits = isOn("ha.report_commit_lsn");
            SettingList.REPORTED.forEach(name -> report(name, client));
            // A client that has been told a value relies on hearing of every change.
            if (version() == ServerVersion.V18 || reported.containsKey("search_path")) {
                SettingList.REPORTED_IN_18.forEach(name -> report(name, client));
            }
            if (role != null && !role.equals(reported.get("in_hot_standby"))) {
                // PostgreSQL never reports this setting, so it is sent only when the node's role
                // changes, with the value that the next transaction will have.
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

    /// The settings that every statement needs, parsed once.
    ///
    /// @param planner the planner settings that anybody has set for the session, as text
    /// @param texts like [#formats], but without the current time and without names
    public record Limits(
            long statementTimeoutMillis,
            long transactionTimeoutMillis,
            long lockTimeoutMillis,
            long deadlockTimeoutMillis,
            long commitTimeoutMillis,
            long idleSessionMillis,
            long idleInTransactionMillis,
            long workMemoryBytes,
            long tempFileKilobytes,
            String planner,
            String planCacheMode,
            Formats texts) {}

    public Limits limits() {
        var known = limits;
        if (known == null) {
            known =
                    new Limits(
                            number("statement_timeout"),
                            number("transaction_timeout"),
                            number("lock_timeout"),
                            number("deadlock_timeout"),
                            number("ha.commit_timeout"),
                            number("idle_session_timeout"),
                            number("idle_in_transaction_session_timeout"),
                            number("work_mem") * KILOBYTE,
                            number("temp_file_limit"),
                            planner(),
                            get("plan_cache_mode"),
                            texts());
            limits = known;
        }
        return known;
    }

    public LogSettings logs() {
        var system = session.systemValues();
        if (logs == null || !system.equals(systemValuesOfLogs)) {
            logs = new LogSettings(this::get);
        }
        systemValuesOfLogs = system;
        return logs;
    }

    public DdlRules ddlRules() {
        return DdlRules.of(getCached(DdlRules.SETTING));
    }

    private String planner() {
        return PlanSettings.key(
                List.of(session.systemValues(), defaults, state.session(), state.local()));
    }

    /// Returns the settings for text input and output. `nowMicros` is the start of the transaction.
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
                            session.names(),
                            clientEncoding());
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
