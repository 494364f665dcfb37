package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.service.Backend;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Answers what SQL functions ask about their session, its transaction and its node.
public final class SessionBackend implements Backend {

    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    private final SessionContext context;

    SessionBackend(SessionContext context) {
        this.context = context;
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
    public @Nullable String systemUser() {
        return context.login.systemUser();
    }

    @Override
    public boolean isReplication() {
        return context.replication != null;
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

    @Override
    public boolean isOutsideBlock() {
        return context.isAlone();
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
    public Cluster.@Nullable Position heldAt() {
        var at = context.node.transactions().store().replay().position();
        return at == null
                ? null
                : new Cluster.Position(at.lsn(), at.term(), at.micros() - EPOCH_MICROS);
    }

    @Override
    public String exportSnapshot() {
        return context.modes.exportSnapshot();
    }

    @Override
    public @Nullable String transactionStatus(long id) {
        var status = context.node.transactions().status(id);
        return status == null ? null : status.label();
    }

    @Override
    public Collection<Setting> settings() {
        return SettingList.shown().stream()
                .filter(setting -> SettingList.isListed(setting, context.settings.version()))
                .filter(setting -> context.identity.canReadSetting(setting.name()))
                .toList();
    }

    @Override
    public @Nullable String rawSetting(String name) {
        return context.settings.value(name);
    }

    @Override
    public @Nullable String settingSource(String name) {
        return context.settings.source(name);
    }

    @Override
    public @Nullable String settingAfterReset(String name) {
        return context.settings.afterReset(name);
    }

    @Override
    public @Nullable String outcome(String key, long since) {
        var status = context.commits.outcome(key, since);
        return status == null ? null : status.label();
    }

    @Override
    public boolean isRestoringDump() {
        return context.dumps.isRestoring();
    }

    @Override
    public void checkRestoredMeaning(String statement, boolean hasMeaningOf17) {
        context.dumps.checkRestoredMeaning(statement, hasMeaningOf17);
    }

    @Override
    public boolean isDumping() {
        return context.dumps.isDumping();
    }

    @Override
    public VersionDefaults versionDefaults() {
        return new VersionDefaults(context.node.transactions().store().initialVersion());
    }

    @Override
    public DdlRules ddlRules() {
        return context.settings.ddlRules();
    }

    @Override
    public boolean hasCursorOn(int relation) {
        return context.queries.stream().anyMatch(query -> query.reads(relation));
    }
}
