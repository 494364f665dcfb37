package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.sql.setting.ServerVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Writes the statements for what pg_dump leaves out: the roles, and the database's own owner,
/// privileges and settings. A role that the target has already keeps its password, attributes and
/// settings, so the operator is never locked out.
final class RoleSteps {
    private static final String ROLE_COLUMNS =
            """
            SELECT rolname, concat_ws(' ', 'CREATE ROLE', quote_ident(rolname),
                CASE WHEN rolsuper THEN 'SUPERUSER' END, CASE WHEN rolcanlogin THEN 'LOGIN' END,
                CASE WHEN NOT rolinherit THEN 'NOINHERIT' END,
                CASE WHEN rolcreaterole THEN 'CREATEROLE' END,
                CASE WHEN rolcreatedb THEN 'CREATEDB' END,
                CASE WHEN rolreplication THEN 'REPLICATION' END,
                CASE WHEN rolbypassrls THEN 'BYPASSRLS' END, 'CONNECTION LIMIT', rolconnlimit,
                'PASSWORD ' || quote_literal(nullif(rolpassword, '********')),
                'VALID UNTIL ' || quote_literal(rolvaliduntil),
                '; COMMENT ON ROLE ' || quote_ident(rolname)
                    || ' IS ' || quote_literal(shobj_description(oid, 'pg_authid')))
            """;

    /// Since version 16, CREATEROLE covers only the roles for which its holder has ADMIN.
    private static final String LIMITED_CREATORS =
            """
            SELECT rolname FROM pg_roles WHERE rolcreaterole AND NOT rolsuper
                AND current_setting('server_version_num')::int >= 160000 ORDER BY 1
            """;

    /// The options INHERIT and SET came with version 16, and so did a row for each grantor.
    private static final String MEMBERSHIPS =
            """
            SELECT pg_get_userbyid(roleid), pg_get_userbyid(member), concat_ws(', ',
                CASE WHEN bool_or(admin_option) THEN 'ADMIN OPTION' END,
                'INHERIT ' || bool_or((to_jsonb(m) ->> 'inherit_option')::boolean),
                'SET ' || bool_or((to_jsonb(m) ->> 'set_option')::boolean)),
                CASE WHEN grantor <> 10 AND to_jsonb(m) ->> 'set_option' IS NOT NULL
                    THEN pg_get_userbyid(grantor) ELSE '' END
            FROM pg_auth_members m GROUP BY 1, 2, 4 ORDER BY 1, 2, 4
            """;

    private static final String SETTINGS =
            """
            SELECT rolname, setdatabase <> 0, unnest(setconfig)
            FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole
                LEFT JOIN pg_database d ON d.oid = setdatabase
            WHERE setdatabase = 0 OR datname = current_database()
            """;

    private static final String DATABASE =
            """
            SELECT concat_ws('; ',
                format('ALTER DATABASE %I OWNER TO %I', target, pg_get_userbyid(datdba)),
                format('ALTER DATABASE %I CONNECTION LIMIT %s', target, datconnlimit),
                'COMMENT ON DATABASE ' || quote_ident(target)
                    || ' IS ' || quote_literal(shobj_description(oid, 'pg_database')),
                CASE WHEN datacl IS NOT NULL
                    THEN format('REVOKE ALL ON DATABASE %I FROM PUBLIC', target) END,
                (SELECT string_agg(format('GRANT %s ON DATABASE %I TO %s%s', privilege_type, target,
                        CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                        CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END), '; ')
                    FROM aclexplode(datacl)))
            FROM pg_database, named WHERE datname = current_database()
            """;

    /// The settings whose value is a list of names, which SET takes one by one.
    private static final Set<String> LISTS =
            Set.of(
                    "search_path",
                    "temp_tablespaces",
                    "session_preload_libraries",
                    "local_preload_libraries");

    private final SqlConnection source;
    private final String database;
    private final Findings findings;
    private final Set<String> existing;
    private final List<SchemaStep> steps = new ArrayList<>();

    private RoleSteps(SqlConnection source, SqlConnection target, Findings findings) {
        this.source = source;
        this.findings = findings;
        database = target.address().database();
        existing = Set.copyOf(target.column("SELECT rolname FROM pg_roles"));
    }

    static List<SchemaStep> read(SqlConnection source, SqlConnection target, Findings findings) {
        var reader = new RoleSteps(source, target, findings);
        reader.addRoles();
        reader.warnOfWiderCreators(target);
        reader.addMemberships();
        reader.addDatabase();
        reader.addStemmers(target);
        reader.addVersion(target);
        reader.addRules();
        source.rows(SETTINGS).forEach(reader::addSetting);
        return reader.steps;
    }

    private void addRoles() {
        boolean hasPasswords = source.isTrue("SELECT has_table_privilege('pg_authid', 'select')");
        if (!hasPasswords) {
            findings.warning("roles", "their passwords cannot be read: set them on the target");
        }
        var from = hasPasswords ? "FROM pg_authid" : "FROM pg_roles";
        for (var row : source.rows(ROLE_COLUMNS + from + " WHERE rolname !~ '^pg_' ORDER BY 1")) {
            var name = row.getFirst();
            if (existing.contains(name)) {
                findings.note("role " + name, "exists on the target, and stays as it is there");
            } else {
                steps.add(new SchemaStep("ROLE", name, row.get(1), false));
            }
        }
    }

    private void warnOfWiderCreators(SqlConnection target) {
        if (target.isTrue(
                "SELECT current_setting('ha.createrole_rules', true) IS NOT DISTINCT FROM '18'")) {
            return;
        }
        for (var name : source.column(LIMITED_CREATORS)) {
            if (!existing.contains(name)) {
                findings.warning(
                        "role " + name,
                        "on the target, CREATEROLE lets it alter, drop and grant every role that is"
                            + " not a superuser, as in PostgreSQL 15, until you run ALTER SYSTEM"
                            + " SET ha.createrole_rules = 18");
            }
        }
    }

    private void addMemberships() {
        for (var row : source.rows(MEMBERSHIPS)) {
            var role = row.get(0);
            var member = row.get(1);
            if (member.startsWith("pg_") || existing.containsAll(List.of(role, member))) {
                continue;
            }
            var options = row.get(2).isEmpty() ? "" : " WITH " + row.get(2);
            var grant = "GRANT " + identifier(role) + " TO " + identifier(member) + options;
            var by = row.get(3).isEmpty() ? "" : " GRANTED BY " + identifier(row.get(3));
            steps.add(
                    new SchemaStep(
                            "MEMBERSHIP", "of " + member + " in " + role + by, grant + by, true));
        }
    }

    private void addDatabase() {
        var named = "WITH named (target) AS (VALUES (" + literal(database) + ")) ";
        steps.add(new SchemaStep("DATABASE", database, source.value(named + DATABASE), false));
    }

    /// Lets the schema, and the application's later migrations, mean what they do in the source.
    private void addRules() {
        if (source.majorVersion() >= 17) {
            var sql =
                    "ALTER DATABASE %s SET %s = %d; SET LOCAL %2$s = %3$d"
                            .formatted(
                                    identifier(database),
                                    DdlRules.SETTING,
                                    Math.min(source.majorVersion(), 18));
            steps.add(new SchemaStep("SETTING", DdlRules.SETTING, sql, true));
        }
    }

    /// Lets queries find the source's text search vectors. The reported version cannot choose the
    /// stemmers, because 16 and 17 have those of 15.
    private void addStemmers(SqlConnection target) {
        var version = source.majorVersion() >= 18 ? "18" : "15";
        var name = "ha.stemmer_version";
        var present = target.value("SELECT coalesce(current_setting('" + name + "', true), '')");
        if (present.isEmpty()) {
            // A node of release 0.4 has no choice.
            return;
        }
        if (source.majorVersion() >= 16 || !present.equals(version)) {
            var sql =
                    "ALTER DATABASE %s SET %s = %s".formatted(identifier(database), name, version);
            steps.add(new SchemaStep("SETTING", name, sql, false));
        }
    }

    /// Lets the database report the version that is nearest to the source's, as its clients expect.
    private void addVersion(SqlConnection target) {
        var version = source.majorVersion() >= 16 ? "18" : "15";
        var name = ServerVersion.SETTING;
        var present = target.value("SELECT current_setting('" + name + "')");
        if (version.equals("18") || !present.equals(version)) {
            var sql =
                    "ALTER DATABASE %s SET %s = %s; SET LOCAL %2$s = %3$s"
                            .formatted(identifier(database), name, version);
            steps.add(new SchemaStep("SETTING", name, sql, true));
        }
    }

    private void addSetting(List<String> row) {
        var role = row.get(0);
        boolean isInDatabase = row.get(1).equals("t");
        var setting = row.get(2).split("=", 2);
        var name = setting[0] + (role.isEmpty() ? "" : " of role " + role);
        if (role.isEmpty() && !isInDatabase) {
            findings.warning("setting " + name, "not copied: it would apply to the whole cluster");
        } else if (isInDatabase || !existing.contains(role)) {
            var sql =
                    "ALTER ROLE %s%s SET %s TO %s"
                            .formatted(
                                    role.isEmpty() ? "ALL" : identifier(role),
                                    isInDatabase ? " IN DATABASE " + identifier(database) : "",
                                    identifier(setting[0]),
                                    value(setting[0], setting[1]));
            steps.add(new SchemaStep("SETTING", name, sql, true));
        }
    }

    private static String value(String name, String text) {
        var parts = LISTS.contains(name) ? NameList.parse(text) : List.of(text);
        var items = Objects.requireNonNullElse(parts, List.of(text));
        return items.isEmpty()
                ? "''"
                : items.stream().map(SqlConnection::literal).collect(Collectors.joining(", "));
    }
}
