package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredSettings;
import dev.mainstay.sql.ddl.database.StemmerChoice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.ArchiveUrl;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.setting.StandbyNames;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// ALTER SYSTEM: sets the defaults for the sessions of all nodes.
public final class AlterSystem {

    static final String STANDBY_NAMES = "synchronous_standby_names";

    private static final Set<String> OF_COMMITS =
            Set.of(STANDBY_NAMES, "synchronous_commit", "ha.min_synchronous_commit");

    private final DdlStatement ddl;

    public AlterSystem(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void set(VariableSetStmt statement) {
        if (!ddl.permissions().isSuperuser()) {
            throw SqlErrors.denied("must be superuser to execute ALTER SYSTEM command");
        }
        var name = statement.name();
        int mark = name == null ? -1 : name.indexOf(RoleSettings.ON_MEMBER);
        if (name != null && mark >= 0) {
            setOnMember(find(name.substring(0, mark)), name.substring(mark + 1), statement);
            return;
        }
        if (name != null
                && statement.args().size() == 1
                && SettingRules.isAlready(find(name), StoredSettings.value(statement))) {
            return;
        }
        boolean isReset =
                switch (statement.kind()) {
                    case RESET, DEFAULT, RESET_ALL -> true;
                    case VALUE, CURRENT, MULTI -> false;
                };
        // An earlier release may have stored a setting that can now only be reset.
        if (name != null
                && !(isReset
                        && RoleSettings.stored(ddl.view(), RoleSettings.SYSTEM, name) != null)) {
            checkChangeable(find(name), name);
        }
        new RoleDdl(ddl)
                .set(
                        RoleSettings.SYSTEM,
                        0,
                        statement,
                        String.valueOf(name).toLowerCase(Locale.ROOT));
        if (name != null && name.equalsIgnoreCase(STANDBY_NAMES)) {
            warnOfUnknownMembers(statement);
        } else if (name != null && name.equalsIgnoreCase("ha.archive")) {
            checkDirectory(statement);
        } else if (RoleDdl.changesVersion(statement)) {
            new StemmerChoice(ddl).afterClusterVersionChange();
        }
    }

    private static Setting find(String name) {
        var setting = SettingList.find(name);
        if (setting == null) {
            throw ObjectErrors.noSetting(name);
        }
        return setting;
    }

    /// Sets a parameter for one member. A setting of a member that has left can still be reset.
    private void setOnMember(Setting setting, String member, VariableSetStmt statement) {
        var name = setting.name().toLowerCase(Locale.ROOT);
        checkChangeable(setting, name);
        var reason = reasonForOneValue(name);
        if (reason != null) {
            throw new SqlException(
                            SqlState.CANT_CHANGE_RUNTIME_PARAM,
                            "parameter \"" + name + "\" cannot be set for one member")
                    .withDetail(reason);
        }
        var key = name + RoleSettings.ON_MEMBER + member;
        if (!ddl.view().system().containsKey(key) && !ddl.memberNames().contains(member)) {
            throw ObjectErrors.noMember(member);
        }
        var plain = new VariableSetStmt(statement.kind(), name, statement.args(), List.of(), false);
        new RoleDdl(ddl).set(RoleSettings.SYSTEM, 0, plain, key);
    }

    /// Returns why all members must have the same value of a parameter, or null if they need not.
    private static @Nullable String reasonForOneValue(String name) {
        if (OF_COMMITS.contains(name)) {
            return "A commit must mean the same whichever member leads.";
        }
        if (name.equals(VersionDefaults.CREATEROLE_RULES)) {
            return "All members have the same roles.";
        }
        if (name.startsWith("ha.archive") || name.equals("archive_timeout")) {
            return "The members write one archive together.";
        }
        return name.equals("ha.read_leases")
                ? "A lease relies on the clocks of all members."
                : null;
    }

    /// Warns of standby names that are not members. They may join later; until then commits may
    /// wait.
    private void warnOfUnknownMembers(VariableSetStmt statement) {
        if (statement.args().size() != 1
                || !(statement.args().getFirst() instanceof AConst(var names, _))) {
            return;
        }
        var members = ddl.memberNames();
        for (var name : StandbyNames.parse(String.valueOf(names.text())).names()) {
            boolean isKnown = name.equals("*") || members.stream().anyMatch(name::equalsIgnoreCase);
            if (!isKnown) {
                ddl.warn(SqlState.WARNING, "member \"" + name + "\" does not exist");
            }
        }
    }

    /// Refuses an archive's directory that may be mistyped or not mounted.
    private void checkDirectory(VariableSetStmt statement) {
        var archive = ddl.context.env().engine().cluster().archive();
        if (archive == null
                || statement.args().size() != 1
                || !(statement.args().getFirst() instanceof AConst(var value, _))
                || !String.valueOf(value.text()).startsWith("file:")) {
            return;
        }
        var path = ArchiveUrl.parse(String.valueOf(value.text())).path();
        try {
            archive.checkDirectory(path);
        } catch (IOException e) {
            throw new SqlException(
                    SqlState.UNDEFINED_FILE,
                    "cannot archive to \"%s\": %s".formatted(path, e.getMessage()));
        }
    }

    /// Refuses parameters that ALTER SYSTEM cannot set.
    private static void checkChangeable(Setting setting, String name) {
        if (Set.of("archive_mode", "archive_command", "archive_library").contains(setting.name())) {
            throw SqlException.unsupported("ALTER SYSTEM SET " + setting.name())
                    .withHint(
                            "ALTER SYSTEM SET ha.archive = 'file:///directory' turns archiving"
                                    + " on.");
        }
        if (setting.context() == Setting.Context.INTERNAL || setting.isOfOneSession()) {
            throw new SqlException(
                    SqlState.CANT_CHANGE_RUNTIME_PARAM,
                    "parameter \"" + name + "\" cannot be changed");
        } else if (!setting.isSetByAlterSystem()) {
            throw SqlException.unsupported("ALTER SYSTEM SET " + setting.name());
        }
    }
}
