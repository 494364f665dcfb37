package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.setting.LsnSetting;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.txn.IdempotencyKey;
import dev.mainstay.sql.type.ObjectNames;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings that a session computes, checks or acts upon, as PostgreSQL's show, check and
/// assign hooks do.
public final class SettingHooks implements SessionSettings.Session {

    private final SessionContext context;
    private final StatementNames names;

    SettingHooks(SessionContext context) {
        this.context = context;
        names = new StatementNames(context::view);
    }

    @Override
    public boolean isSuperuser() {
        return context.identity.isSuperuser();
    }

    /// Returns a setting as SHOW prints it, or null if no setting has this name. Throws 42501 if
    /// the current role may not read the setting.
    public @Nullable String show(String name) {
        var setting = SettingList.find(name);
        if (setting != null && !context.identity.canReadSetting(setting.name())) {
            throw SqlErrors.denied(
                    "must be superuser or have privileges of pg_read_all_settings to examine \"%s\""
                            .formatted(name));
        }
        return context.settings.show(name);
    }

    @Override
    public ObjectNames names() {
        return names;
    }

    @Override
    public @Nullable String computed(String name) {
        return switch (name) {
            case "session_authorization" -> context.login.user();
            case "is_superuser" -> onOff(context.identity.wasSuperuser());
            case "in_hot_standby" -> onOff(context.role.isStandby());
            case "transaction_isolation" -> context.modes.current().isolation();
            case "transaction_read_only" ->
                    onOff(
                            context.modes.current().isReadOnly()
                                    || !context.settings.get(AsOfSetting.NAME).isEmpty());
            case "transaction_deferrable" -> onOff(context.modes.current().isDeferrable());
            case "seed" -> "unavailable";
            case "server_version" -> context.settings.version().shown();
            case "server_version_num" -> context.settings.version().number();
            case "lc_collate" -> context.env.latestCatalog().currentDatabase().collate();
            case "lc_ctype" -> {
                var catalog = context.env.latestCatalog();
                yield catalog.currentDatabase().shownCtype(catalog);
            }
            case PgDatabase.STEMMER_VERSION ->
                    versions().stemmerVersion(context.env.latestCatalog().currentDatabase());
            case "archive_mode" -> onOff(!context.settings.get("ha.archive").isEmpty());
            case "max_connections" -> Integer.toString(context.node.limit());
            case "primary_conninfo" -> primary();
            case IdempotencyKey.SETTING -> context.commits.lastKey();
            case "ha.last_commit_lsn" -> LsnSetting.show(context.commits.committedLsn());
            default ->
                    SettingRules.isOfNode(name, this::systemValues)
                            ? context.env.engine().cluster().nodeSettings().get(name)
                            : null;
        };
    }

    private String primary() {
        var leader =
                context.role.isInRecovery() ? context.env.engine().cluster().leaderAddress() : null;
        return leader == null ? "" : Cluster.Addresses.connectionText(leader);
    }

    @Override
    public Map<String, String> systemValues() {
        return context.node.catalog().system();
    }

    @Override
    public @Nullable String versionDefault(String name) {
        var value =
                switch (name) {
                    case ServerVersion.SETTING, PgDatabase.STEMMER_VERSION ->
                            Integer.toString(versions().initial());
                    case DdlRules.SETTING -> context.settings.get(ServerVersion.SETTING);
                    case VersionDefaults.CREATEROLE_RULES ->
                            versions().is18(context.env.latestCatalog(), RoleSettings.SYSTEM, name)
                                    ? "18"
                                    : "15";
                    default -> null;
                };
        return value != null && versions().followVersion() ? value : null;
    }

    private VersionDefaults versions() {
        return context.backend.versionDefaults();
    }

    private static String onOff(boolean isOn) {
        return isOn ? "on" : "off";
    }

    @Override
    public @Nullable String accept(Setting setting, String value, boolean isLocal) {
        switch (setting.name()) {
            case "transaction_isolation" -> context.modes.setIsolation(value);
            case "transaction_read_only" -> context.modes.setReadOnly(value.equals("on"));
            case "transaction_deferrable" -> context.modes.setDeferrable(value.equals("on"));
            case "seed" -> context.env.seed(Double.parseDouble(value));
            case "synchronous_commit" -> {
                context.commitWait.checkDurable(value);
                return value;
            }
            case "transaction_timeout" -> {
                if (context.block.state() != TransactionBlock.State.IDLE) {
                    context.block.timeout.follow(Long.parseLong(value));
                }
                return value;
            }
            case AsOfSetting.NAME -> {
                context.asOf.accept(value);
                return value;
            }
            case IdempotencyKey.SETTING -> context.commits.setKey(value, isLocal);
            case "role" -> {
                context.identity.setRole(value);
                return value;
            }
            case "default_text_search_config" -> {
                var catalog = context.env.freshCatalog();
                return new StatementNames(() -> catalog)
                        .qualifiedConfiguration(setting.name(), value);
            }
            case "session_authorization" -> {
                return context.identity.setAuthorization(value, isLocal);
            }
            default -> {
                return value;
            }
        }
        return null;
    }
}
