package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.Rule.shown;
import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import dev.mainstay.sql.setting.DateStyles;
import dev.mainstay.sql.setting.NameList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Reads the [Rule]s of the source or of the target from its catalogs, with the same queries for
/// both. What a new role or database has by itself is no rule.
final class RuleReader {
    private static final String ROLES =
            """
            SELECT rolname, rolsuper, rolcanlogin, rolcreaterole, rolcreatedb, rolreplication,
                rolbypassrls, rolinherit, nullif(rolconnlimit, -1), rolvaliduntil,
                shobj_description(oid, 'pg_authid')
            FROM pg_roles WHERE rolname !~ '^pg_' ORDER BY 1
            """;

    /// The attributes of [#ROLES] that a new role lacks.
    private static final List<String> FLAGS =
            List.of("SUPERUSER", "LOGIN", "CREATEROLE", "CREATEDB", "REPLICATION", "BYPASSRLS");

    private static final String PASSWORDS =
            "SELECT rolname, rolpassword FROM pg_authid WHERE rolpassword IS NOT NULL ORDER BY 1";

    /// The options INHERIT and SET came with version 16, and so did a row for each grantor.
    private static final String MEMBERSHIPS =
            """
            WITH grants AS (
                SELECT rolname, pg_get_userbyid(roleid) AS parent, admin_option, rolinherit,
                    (to_jsonb(m) ->> 'inherit_option')::boolean AS inherits,
                    (to_jsonb(m) ->> 'set_option')::boolean AS sets, grantor
                FROM pg_auth_members m JOIN pg_roles r ON r.oid = member)
            SELECT rolname, parent, concat(bool_or(admin_option),
                    bool_or(coalesce(inherits, rolinherit)), bool_or(coalesce(sets, true))),
                string_agg(concat(format('GRANT %I TO %I', parent, rolname),
                    ' WITH ' || nullif(concat_ws(', ', CASE WHEN admin_option THEN 'ADMIN OPTION' END,
                        'INHERIT ' || inherits, 'SET ' || sets), ''),
                    CASE WHEN grantor <> 10 AND sets IS NOT NULL
                        THEN ' GRANTED BY ' || quote_ident(pg_get_userbyid(grantor)) END),
                    '; ' ORDER BY grantor)
            FROM grants GROUP BY 1, 2 ORDER BY 1, 2
            """;

    private static final String DATABASE =
            """
            SELECT pg_get_userbyid(datdba), nullif(datconnlimit, -1),
                shobj_description(oid, 'pg_database')
            FROM pg_database WHERE datname = current_database()
            """;

    private static final String DATABASE_PRIVILEGES =
            """
            SELECT CASE WHEN grantee <> 0 THEN pg_get_userbyid(grantee) END, privilege_type,
                bool_or(is_grantable)
            FROM pg_database, aclexplode(coalesce(datacl, acldefault('d', datdba)))
            WHERE datname = current_database() GROUP BY 1, 2 ORDER BY 1, 2
            """;

    /// The settings of the database come first, since they override those of all databases.
    private static final String SETTINGS =
            """
            SELECT rolname, setdatabase <> 0, unnest(setconfig)
            FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole
                LEFT JOIN pg_database d ON d.oid = setdatabase
            WHERE setdatabase = 0 OR datname = current_database() ORDER BY 2 DESC, 1
            """;

    /// The settings whose value is a list of names, which SET takes one by one.
    private static final Set<String> LISTS =
            Set.of(
                    "search_path",
                    "temp_tablespaces",
                    "session_preload_libraries",
                    "local_preload_libraries");

    /// The quoted name of the target's database.
    private final String database;

    private final Map<String, Rule> rules = new LinkedHashMap<>();

    private RuleReader(SqlConnection server, String database, boolean withPasswords) {
        this.database = identifier(database);
        server.rows(ROLES).forEach(this::addRole);
        for (var row : withPasswords ? server.rows(PASSWORDS) : List.<List<String>>of()) {
            addAttribute(
                    row.get(0), "password", "PASSWORD " + literal(row.get(1)), "PASSWORD NULL");
        }
        server.rows(MEMBERSHIPS).forEach(this::addMembership);
        addDatabase(server.rows(DATABASE).getFirst());
        server.rows(DATABASE_PRIVILEGES).forEach(this::addPrivilege);
    }

    /// Returns the source's rules by name, in an order in which they can be set. What the source
    /// sets for its whole server becomes a setting of the database.
    ///
    /// @param kept the roles that must not change outside the database. Their settings become
    ///   settings in the database too
    static Map<String, Rule> ofSource(
            SqlConnection source,
            String database,
            boolean withPasswords,
            Set<String> kept,
            Map<String, String> serverSettings) {
        var reader = new RuleReader(source, database, withPasswords);
        for (var row : source.rows(SETTINGS)) {
            if (!isOfMove(row)) {
                var role = row.getFirst();
                reader.addSetting(
                        role.isEmpty() ? withWholeDateStyle(row, serverSettings) : row,
                        isInDatabase(row) || role.isEmpty() || kept.contains(role));
            }
        }
        serverSettings.forEach((name, value) -> reader.addSetting("", true, name, value));
        return reader.rules;
    }

    /// Completes a date style that names only the format or only the order by the server's, which
    /// the target does not have.
    private static List<String> withWholeDateStyle(List<String> row, Map<String, String> server) {
        var setting = row.get(2).split("=", 2);
        var ofServer = server.get(ServerSettings.DATE_STYLE);
        if (ofServer == null || !setting[0].equalsIgnoreCase(ServerSettings.DATE_STYLE)) {
            return row;
        }
        var whole =
                DateStyles.read(
                        setting[0], setting[1], DateStyles.read(setting[0], ofServer, "ISO, MDY"));
        return List.of(row.get(0), row.get(1), setting[0] + "=" + whole);
    }

    /// Returns the target's rules by name, without those of a Mainstay's own settings.
    static Map<String, Rule> ofTarget(SqlConnection target, boolean withPasswords) {
        return target.inShape18(() -> {
            var reader = new RuleReader(target, target.address().database(), withPasswords);
            for (var row : target.rows(SETTINGS)) {
                if (!isOfMove(row) && (isInDatabase(row) || !row.getFirst().isEmpty())) {
                    reader.addSetting(row, isInDatabase(row));
                }
            }
            return reader.rules;
        });
    }

    private static boolean isInDatabase(List<String> setting) {
        return setting.get(1).equals("t");
    }

    /// Returns whether the move itself or the target's operator decides a row of [#SETTINGS].
    private static boolean isOfMove(List<String> setting) {
        var text = setting.get(2);
        return text.startsWith("ha.")
                || text.startsWith(MoveState.PREFIX)
                || (text.startsWith(SourceAccess.READ_ONLY + "=")
                        && isInDatabase(setting)
                        && setting.getFirst().isEmpty());
    }

    private void add(String name, List<String> roles, String value, String set, String unset) {
        rules.putIfAbsent(name, new Rule(name, roles, value, set, unset));
    }

    private void addRole(List<String> row) {
        var role = row.getFirst();
        var named = "ROLE " + identifier(role);
        add(Rule.ofRole(role), List.of(role), "", "CREATE " + named, "DROP " + named);
        for (int i = 0; i < FLAGS.size(); i++) {
            if (row.get(1 + i).equals("t")) {
                addAttribute(role, FLAGS.get(i), FLAGS.get(i), "NO" + FLAGS.get(i));
            }
        }
        if (row.get(7).equals("f")) {
            addAttribute(role, "NOINHERIT", "NOINHERIT", "INHERIT");
        }
        if (!row.get(8).isEmpty()) {
            var limit = "CONNECTION LIMIT ";
            addAttribute(role, "connection limit", limit + row.get(8), limit + "-1");
        }
        // No statement takes a role's expiry back to NULL.
        if (!Set.of("", "infinity").contains(row.get(9))) {
            var until = "VALID UNTIL ";
            addAttribute(role, "expiry", until + literal(row.get(9)), until + "'infinity'");
        }
        addComment(named, Rule.ofRole(role), List.of(role), row.get(10));
    }

    private void addAttribute(String role, String name, String option, String opposite) {
        var alter = "ALTER ROLE " + identifier(role) + " ";
        add(
                name + " of " + Rule.ofRole(role),
                List.of(role),
                option,
                alter + option,
                alter + opposite);
    }

    private void addComment(String object, String name, List<String> roles, String text) {
        if (!text.isEmpty()) {
            var comment = "COMMENT ON " + object + " IS ";
            add("comment of " + name, roles, text, comment + literal(text), comment + "NULL");
        }
    }

    private void addMembership(List<String> row) {
        var member = row.get(0);
        var group = row.get(1);
        var revoke = "REVOKE %s FROM %s CASCADE".formatted(identifier(group), identifier(member));
        // A superuser's second REVOKE removes the grants of other grantors.
        add(
                "membership of " + shown(member) + " in " + shown(group),
                List.of(member, group),
                row.get(2),
                row.get(3),
                revoke + "; " + revoke);
    }

    private void addDatabase(List<String> row) {
        var alter = "ALTER DATABASE " + database;
        var owner = row.get(0);
        add(
                "owner of the database",
                List.of(),
                owner,
                alter + " OWNER TO " + identifier(owner),
                "");
        var limit = row.get(1);
        if (!limit.isEmpty()) {
            var set = alter + " CONNECTION LIMIT ";
            add("connection limit of the database", List.of(), limit, set + limit, set + "-1");
        }
        addComment("DATABASE " + database, "the database", List.of(), row.get(2));
    }

    private void addPrivilege(List<String> row) {
        var role = row.get(0);
        var grantee = role.isEmpty() ? "PUBLIC" : identifier(role);
        var privilege = row.get(1) + " ON DATABASE " + database;
        var option = row.get(2).equals("t") ? " WITH GRANT OPTION" : "";
        add(
                row.get(1)
                        + " on the database of "
                        + (role.isEmpty() ? grantee : Rule.ofRole(role)),
                List.of(),
                option,
                "GRANT " + privilege + " TO " + grantee + option,
                "REVOKE " + privilege + " FROM " + grantee + " CASCADE");
    }

    private void addSetting(List<String> row, boolean isInDatabase) {
        var setting = row.get(2).split("=", 2);
        addSetting(row.getFirst(), isInDatabase, setting[0], setting[1]);
    }

    private void addSetting(String role, boolean isInDatabase, String name, String text) {
        var alter =
                "ALTER ROLE "
                        + (role.isEmpty() ? "ALL" : identifier(role))
                        + (isInDatabase ? " IN DATABASE " + database : "");
        var whose = " of " + Rule.ofRole(role) + (isInDatabase ? " in the database" : "");
        var value = value(name, text);
        add(
                settingName(name) + (role.isEmpty() ? "" : whose),
                isInDatabase ? List.of() : List.of(role),
                value,
                alter + " SET " + identifier(name) + " TO " + value,
                alter + " RESET " + identifier(name));
    }

    /// Returns the name of the rule for a setting of the database.
    static String settingName(String setting) {
        return "setting " + setting.toLowerCase(Locale.ROOT);
    }

    private static String value(String name, String text) {
        var parts = LISTS.contains(name) ? NameList.parse(text) : List.of(text);
        var items = Objects.requireNonNullElse(parts, List.of(text));
        return items.isEmpty()
                ? "''"
                : items.stream().map(SqlConnection::literal).collect(Collectors.joining(", "));
    }
}
