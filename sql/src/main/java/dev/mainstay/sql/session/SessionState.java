package dev.mainstay.sql.session;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Backend;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.setting.LsnSetting;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.type.ObjectNames;
import dev.mainstay.statemachine.Feature;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The session's identity (session user, current role) and the settings that are computed or have
/// side effects. Implements [Backend] for SQL functions.
public final class SessionState implements Backend, SessionSettings.Session {

    private static final String NONE = "none";
    private static final int READ_ALL_SETTINGS = 3374;
    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    /// The values of `synchronous_commit`, weakest first.
    private static final List<String> LEVELS =
            List.of("off", "local", "remote_write", "on", "remote_apply");

    private final SessionContext context;
    private final StatementNames names = new StatementNames(this::view);

    /// A role as it was when the session assumed it. The settings hold only names, which may later
    /// refer to other roles.
    private record AssumedRole(int oid, boolean wasSuperuser) {}

    private final AssumedRole loggedIn;

    /// The assumed roles, by the values that `session_authorization` and `role` have had.
    private final Map<String, AssumedRole> users = new HashMap<>();

    private final Map<String, AssumedRole> roles = new HashMap<>();

    /// The role that overrides the current role (see [#runAs]); 0 for none.
    private int roleOverride;

    private boolean isRestricted;

    /// Whether [#restoreRole] is running, which skips the permission checks.
    private boolean isRestoring;

    SessionState(SessionContext context) {
        this.context = context;
        this.loggedIn = new AssumedRole(context.loginRole, context.login.isSuperuser());
    }

    @Override
    public int processId() {
        return context.processId;
    }

    @Override
    public String database() {
        return context.login.database();
    }

    @Override
    public boolean allowsSeveralDatabases() {
        return context.node.transactions().store().allows(Feature.DATABASES);
    }

    @Override
    public CatalogView catalogOf(int database) {
        return context.node.currentCatalog(database);
    }

    @Override
    public @Nullable String queryText() {
        return context.queryText;
    }

    @Override
    public @Nullable Address address(boolean isServer) {
        var login = context.login;
        var host = isServer ? login.serverAddress() : login.address();
        return host == null
                ? null
                : new Address(host, isServer ? login.serverPort() : login.port());
    }

    private AssumedRole user() {
        return users.getOrDefault(context.settings.getCached("session_authorization"), loggedIn);
    }

    private AssumedRole chosen() {
        var role = roles.get(context.settings.getCached("role"));
        return role == null ? user() : role;
    }

    @Override
    public int currentRole() {
        return roleOverride != 0 ? roleOverride : chosen().oid();
    }

    @Override
    public int sessionRole() {
        return user().oid();
    }

    @Override
    public String currentUser() {
        return name(currentRole());
    }

    @Override
    public String sessionUser() {
        return name(sessionRole());
    }

    private String name(int oid) {
        var role = context.env.latestCatalog().role(oid);
        if (role == null) {
            throw AccessControl.droppedRole(oid);
        }
        return role.name();
    }

    @Override
    public boolean isMemberOf(int other) {
        var catalog = context.env.latestCatalog();
        var role = catalog.role(currentRole());
        return role != null && new RolePrivileges(catalog, role).hasPrivilegesOf(other);
    }

    @Override
    public boolean isSuperuser() {
        var role = context.env.latestCatalog().role(currentRole());
        return role != null && role.isSuperuser();
    }

    @Override
    public void runAs(int role, Runnable work) {
        int before = overrideRole(role);
        try {
            work.run();
        } finally {
            overrideRole(before);
        }
    }

    int roleOverride() {
        return roleOverride;
    }

    /// Overrides the current role, or ends the override with 0. Returns the previous override.
    public int overrideRole(int role) {
        int before = roleOverride;
        roleOverride = role;
        return before;
    }

    @Override
    public void runRestricted(int role, Runnable work) {
        boolean was = isRestricted;
        isRestricted = true;
        try {
            context.settings.runAndRestore(() -> runAs(role, work));
        } finally {
            isRestricted = was;
        }
    }

    @Override
    public void checkNotRestricted(String what) {
        if (isRestricted) {
            throw denied("cannot " + what + " within security-restricted operation");
        }
    }

    @Override
    public void checkOutsideBlock(String statement) {
        context.checkAlone(statement);
    }

    @Override
    public boolean isStandby() {
        return context.role.isStandby();
    }

    @Override
    public boolean isInRecovery() {
        return context.role.isInRecovery();
    }

    @Override
    public long transactionId() {
        return context.transaction().id();
    }

    @Override
    public boolean hasTransactionId() {
        return context.transaction().hasId();
    }

    @Override
    public Cluster.@Nullable Position heldAt() {
        var at = context.node.transactions().store().replay().position();
        return at == null
                ? null
                : new Cluster.Position(at.lsn(), at.term(), at.micros() - EPOCH_MICROS);
    }

    @Override
    public boolean isReplayPaused() {
        return context.node.transactions().store().replay().isPaused();
    }

    @Override
    public void pauseReplay(boolean isPaused) {
        var replay = context.node.transactions().store().replay();
        if (isPaused) {
            replay.pause();
        } else {
            replay.resume();
        }
    }

    @Override
    public long snapshotLsn() {
        return context.transaction().snapshots().lsn();
    }

    @Override
    public String exportSnapshot() {
        return context.block.exportSnapshot();
    }

    @Override
    public @Nullable String transactionStatus(long id) {
        var status = context.node.transactions().status(id);
        return status == null ? null : status.label();
    }

    @Override
    public Collection<Setting> settings() {
        return SettingList.shown().stream().filter(setting -> canRead(setting.name())).toList();
    }

    private boolean canRead(String setting) {
        return !SettingList.RESTRICTED.contains(setting) || isMemberOf(READ_ALL_SETTINGS);
    }

    /// Returns a setting as SHOW prints it, or null if no setting has this name. Throws 42501 if
    /// the current role may not read the setting.
    public @Nullable String show(String name) {
        var setting = SettingList.find(name);
        if (setting != null && !canRead(setting.name())) {
            throw denied(
                    "must be superuser or have privileges of pg_read_all_settings to examine \"%s\""
                            .formatted(name));
        }
        return context.settings.show(name);
    }

    @Override
    public @Nullable String rawSetting(String name) {
        return context.settings.value(name);
    }

    @Override
    public List<Cursor> cursors() {
        return context.portals.all();
    }

    @Override
    public List<Prepared> preparedStatements() {
        return context.statements.all();
    }

    @Override
    public ObjectNames names() {
        return names;
    }

    private CatalogView view() {
        return context.view();
    }

    @Override
    public @Nullable String computed(String name) {
        return switch (name) {
            case "session_authorization" -> context.login.user();
            case "is_superuser" -> onOff(chosen().wasSuperuser());
            case "in_hot_standby" -> onOff(isStandby());
            case "transaction_isolation" -> context.block.modes().isolation();
            case "transaction_read_only" ->
                    onOff(
                            context.block.modes().isReadOnly()
                                    || !context.settings.get(AsOfSetting.NAME).isEmpty());
            case "transaction_deferrable" -> onOff(context.block.modes().isDeferrable());
            case "seed" -> "unavailable";
            case "lc_collate", "lc_ctype" ->
                    context.env.latestCatalog().currentDatabase().locale(name);
            case "archive_mode" -> onOff(!context.settings.get("ha.archive").isEmpty());
            case "primary_conninfo" -> primary();
            case "ha.last_commit_lsn" -> LsnSetting.show(context.block.committedLsn());
            default ->
                    SettingRules.isOfNode(name, this::systemValues)
                            ? context.env.engine().cluster().nodeSettings().get(name)
                            : null;
        };
    }

    private String primary() {
        var leader = isInRecovery() ? context.env.engine().cluster().leaderAddress() : null;
        return leader == null ? "" : Cluster.Addresses.connectionText(leader);
    }

    @Override
    public Map<String, String> systemValues() {
        return context.node.catalog().system();
    }

    @Override
    public void warn(String message) {
        context.warn(SqlState.WARNING, message);
    }

    private static String onOff(boolean isOn) {
        return isOn ? "on" : "off";
    }

    @Override
    public @Nullable String accept(Setting setting, String value, boolean isLocal) {
        switch (setting.name()) {
            case "transaction_isolation" -> context.block.setIsolation(value);
            case "transaction_read_only" -> context.block.setReadOnly(value.equals("on"));
            case "transaction_deferrable" -> context.block.setDeferrable(value.equals("on"));
            case "seed" -> context.env.seed(Double.parseDouble(value));
            case "synchronous_commit" -> {
                checkDurable(value);
                return value;
            }
            case AsOfSetting.NAME -> {
                context.asOf.accept(value);
                return value;
            }
            case "ha.idempotency_key" -> {
                setIdempotencyKey(value, isLocal);
                return value;
            }
            case "role" -> {
                if (!isRestoring) {
                    checkNotOverridden("role");
                    checkRole(value);
                }
                return value;
            }
            case "default_text_search_config" -> {
                var catalog = context.env.freshCatalog();
                return new StatementNames(() -> catalog)
                        .qualifiedConfiguration(setting.name(), value);
            }
            case "session_authorization" -> {
                return authorization(value, isLocal);
            }
            default -> {
                return value;
            }
        }
        return null;
    }

    /// Returns `synchronous_commit`, raised to `ha.min_synchronous_commit`. The setting can be
    /// lower if the session began with it, or set it before the minimum was raised.
    String durability() {
        var level = context.settings.get("synchronous_commit");
        var least = context.settings.get("ha.min_synchronous_commit");
        return LEVELS.indexOf(level) < LEVELS.indexOf(least) ? least : level;
    }

    private void checkDurable(String level) {
        var least = context.settings.get("ha.min_synchronous_commit");
        if (LEVELS.indexOf(level) < LEVELS.indexOf(least)) {
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "invalid value for parameter \"synchronous_commit\": \"" + level + "\"")
                    .withDetail("ha.min_synchronous_commit is " + least + ".");
        }
    }

    private void setIdempotencyKey(String key, boolean isLocal) {
        if (!isLocal && !key.isEmpty()) {
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "ha.idempotency_key names one transaction only")
                    .withHint("Use SET LOCAL after BEGIN.");
        }
        if (context.block.setIdempotencyKey(key)) {
            context.warn(
                    SqlState.WARNING,
                    "the transaction \""
                            + key
                            + "\" was committed before: this one will change"
                            + " nothing");
        }
    }

    @Override
    public @Nullable String outcome(String key) {
        var status = context.node.transactions().outcome(context.sessionLocks.scoped(key));
        return status == null ? null : status.label();
    }

    /// Restores a role that the session had earlier, without a permission check; null restores the
    /// initial one.
    public void restoreRole(@Nullable String role, boolean isLocal) {
        isRestoring = true;
        try {
            context.settings.set("role", role, isLocal);
        } finally {
            isRestoring = false;
        }
    }

    /// Keeps a SECURITY DEFINER function from assuming the role of its caller.
    private void checkNotOverridden(String parameter) {
        if (roleOverride != 0) {
            throw denied(
                    "cannot set parameter \"" + parameter + "\" within security-definer function");
        }
    }

    private void checkRole(String name) {
        if (!name.equals(NONE)) {
            checkRole(context.env.freshCatalog(), name);
        }
    }

    /// Throws unless the session user may assume this role.
    void checkRole(CatalogView catalog, String name) {
        if (name.equals(NONE)) {
            return;
        }
        var wanted = role(catalog, name);
        var user = catalog.role(sessionRole());
        if (user == null || !new RolePrivileges(catalog, user).canSetRole(wanted.oid())) {
            throw denied("permission denied to set role \"" + name + "\"");
        }
        roles.put(name, new AssumedRole(wanted.oid(), wanted.isSuperuser()));
    }

    /// Executes SET SESSION AUTHORIZATION, which also resets SET ROLE.
    ///
    /// @param name empty for the user who logged in
    private String authorization(String name, boolean isLocal) {
        checkNotOverridden("session_authorization");
        if (name.isEmpty()) {
            users.remove(context.login.user());
            restoreRole(null, isLocal);
            return context.login.user();
        }
        var wanted = role(context.env.freshCatalog(), name);
        if (!loggedIn.wasSuperuser() && wanted.oid() != loggedIn.oid()) {
            throw denied("permission denied to set session authorization \"" + name + "\"");
        }
        users.put(name, new AssumedRole(wanted.oid(), wanted.isSuperuser()));
        restoreRole(NONE, isLocal);
        return name;
    }

    private static SqlException denied(String message) {
        return new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, message);
    }

    private static CatalogView.Role role(CatalogView catalog, String name) {
        var role = catalog.role(name);
        if (role == null) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "role \"" + name + "\" does not exist");
        }
        return role;
    }

    @Override
    public boolean hasCursorOn(int relation) {
        return context.queries.stream().anyMatch(query -> query.reads(relation));
    }
}
