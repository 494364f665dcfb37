package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Makes the target's [Rule]s equal to the source's, as they are when the instance is created: when
/// a move begins, at each later run, and at the cut-over. It sets what differs, reads the target
/// again, and reports as an error whatever still differs. The target is in a transaction of the
/// caller's.
///
/// Roles belong to the whole cluster, so the move changes only those that it has created. Any other
/// role of the source must be the same on the target, or be *kept*: the operator has left it out,
/// or it is the superuser with whom the operator works.
final class RuleCopy {
    private static final String OPERATORS =
            "SELECT rolname FROM pg_roles WHERE oid = 10 OR rolname = session_user";

    private static final String CREATORS =
            "SELECT rolname FROM pg_roles WHERE rolcreaterole AND NOT rolsuper ORDER BY 1";

    private static final Pattern CUSTOM_SETTING =
            Pattern.compile(
                    "current_setting\\s*\\(\\s*'+(\\w+\\.[\\w.]+)'", Pattern.CASE_INSENSITIVE);

    /// A rule that only one side has, or that has another value on each.
    private record Difference(String name, @Nullable Rule wanted, @Nullable Rule found) {
        List<String> roles() {
            return wanted != null ? wanted.roles() : found != null ? found.roles() : List.of();
        }

        String sql() {
            return (found == null ? "" : found.unset())
                    + "; "
                    + (wanted == null ? "" : wanted.set());
        }

        String description() {
            return wanted == null
                    ? "is only on the target"
                    : found == null ? "is only on the source" : "differs on the target";
        }
    }

    private final SqlConnection source;
    private final SqlConnection target;
    private final Set<String> leftOut;
    private final boolean hasPasswords;
    private final String loadTime;
    private final ServerSettings settings;
    private final Map<String, Rule> wanted;

    /// The roles that the move has created, or is to create.
    private final Set<String> created;

    /// The roles that the target had itself, and that the source has or had during the move.
    private final Set<String> shared;

    private final Set<String> kept = new HashSet<>();
    private final Set<String> changed = new LinkedHashSet<>();
    private final Map<String, String> refusals = new HashMap<>();

    RuleCopy(SqlConnection source, SqlConnection target, Set<String> leftOut) {
        this.source = source;
        this.target = target;
        this.leftOut = leftOut;
        hasPasswords = source.isTrue("SELECT has_table_privilege('pg_authid', 'select')");
        loadTime = loadTime();
        settings = ServerSettings.read(source, target.address().inDatabase("postgres"));
        created = recorded(MoveState.CREATED_ROLES);
        shared = recorded(MoveState.SHARED_ROLES);
        var existing = Set.copyOf(target.column("SELECT rolname FROM pg_roles"));
        var operators = target.column(OPERATORS);
        for (var row :
                source.rows("SELECT rolname, rolsuper FROM pg_roles WHERE rolname !~ '^pg_'")) {
            var role = row.getFirst();
            if (!created.contains(role)) {
                (existing.contains(role) ? shared : created).add(role);
            }
            if (operators.contains(role) && row.get(1).equals("t") && shared.contains(role)) {
                kept.add(role);
            }
        }
        existing.stream().filter(role -> leftOut.contains(Rule.ofRole(role))).forEach(kept::add);
        wanted = readSource();
    }

    /// Carries over what has changed since the move began, in a transaction of its own. Fails and
    /// changes nothing if a difference would remain.
    static RuleCopy update(
            SqlConnection source, SqlConnection target, Set<String> leftOut, Consumer<String> out) {
        var findings = new Findings(leftOut);
        var rules = new RuleCopy(source, target, leftOut);
        target.execute("BEGIN");
        rules.apply();
        rules.reportDifferences(target.address().database(), findings);
        target.execute(findings.errors() == 0 ? "COMMIT" : "ROLLBACK");
        findings.requireNoErrors(
                "the target cannot get the source's rules, so there is no cut-over. Remove the"
                        + " cause, and run the command again:");
        if (!rules.changed.isEmpty()) {
            out.accept("Now as on the source: " + String.join(", ", rules.changed) + ".");
        }
        return rules;
    }

    private Set<String> recorded(String setting) {
        return new HashSet<>(
                target.column(
                        "SELECT rolname FROM pg_roles WHERE oid::text = ANY (string_to_array(%s, ' '))"
                                .formatted(literal(target.databaseSetting(setting)))));
    }

    private void record(String setting, Set<String> roles) {
        var oids =
                target.rows("SELECT rolname, oid FROM pg_roles").stream()
                        .filter(row -> roles.contains(row.getFirst()))
                        .map(List::getLast)
                        .collect(Collectors.joining(" "));
        target.execute(
                "ALTER DATABASE %s SET %s = %s"
                        .formatted(
                                identifier(target.address().database()), setting, literal(oids)));
    }

    private String loadTime() {
        return source.value("SELECT pg_conf_load_time()");
    }

    private Map<String, Rule> readSource() {
        return RuleReader.ofSource(
                source, target.address().database(), hasPasswords, kept, settings.carried());
    }

    /// Returns whether the source's rules are still those that this instance has read. It needs no
    /// new session, and so works while the source is closed.
    boolean isCurrent() {
        return readSource().equals(wanted) && loadTime().equals(loadTime);
    }

    /// Sets the rules that differ, as far as the target takes them. One may need another first, or
    /// undo another, so it goes on for as long as it gets further.
    void apply() {
        var seen = new HashSet<List<Difference>>();
        for (var left = differences(); seen.add(left); left = differences()) {
            for (var difference : left) {
                if (mayChange(difference)) {
                    var failure = target.attempt(difference.sql(), true);
                    if (failure == null) {
                        changed.add(difference.name);
                    } else {
                        refusals.put(difference.name, failure.reason());
                    }
                }
            }
        }
        record(MoveState.CREATED_ROLES, created);
        record(MoveState.SHARED_ROLES, shared);
    }

    /// Returns the rules to remove, the dependent ones first, and then the rules to set.
    private List<Difference> differences() {
        var found = RuleReader.ofTarget(target, hasPasswords);
        var all = new ArrayList<Difference>();
        for (var rule : List.copyOf(found.values()).reversed()) {
            if (!wanted.containsKey(rule.name())) {
                all.add(new Difference(rule.name(), null, rule));
            }
        }
        for (var rule : wanted.values()) {
            var there = found.get(rule.name());
            if (there == null || !there.value().equals(rule.value())) {
                all.add(new Difference(rule.name(), rule, there));
            }
        }
        all.removeIf(difference -> leftOut.contains(difference.name) || !matters(difference));
        return all;
    }

    /// Returns false for a rule of the target's own roles, and of a kept role.
    private boolean matters(Difference difference) {
        var roles = difference.roles();
        if (roles.isEmpty() || mayChange(difference)) {
            return true;
        }
        return !kept.contains(roles.getFirst())
                && (difference.wanted != null
                        || roles.stream()
                                .anyMatch(role -> shared.contains(role) && !kept.contains(role))
                        || roles.stream().allMatch(role -> role.startsWith("pg_")));
    }

    private boolean mayChange(Difference difference) {
        var roles = difference.roles();
        // The cut-over opens the target for writes, whatever the source's server says.
        return roles.isEmpty()
                ? !difference.name.equals(RuleReader.settingName(SourceAccess.READ_ONLY))
                : roles.stream().anyMatch(created::contains);
    }

    /// Reports each rule that still differs.
    ///
    /// @param database the name of the target's database, which a check has not created yet
    void reportDifferences(String database, Findings findings) {
        for (var difference : differences()) {
            var refusal = refusals.get(difference.name);
            if (refusal != null || difference.roles().isEmpty()) {
                var reason = refusal == null ? difference.description() : refusal;
                findings.difference(difference.name, "cannot be carried over: " + reason);
            } else {
                var role = Rule.ofRole(difference.roles().getFirst());
                findings.error(
                        difference.name,
                        "%s, and a move does not change the target's own roles: make both sides agree, or keep the target's with --leave-out '%s'"
                                .formatted(difference.description(), role));
            }
        }
        for (var setting : settings.hidden()) {
            var name = RuleReader.settingName(setting);
            if (!wanted.containsKey(name)) {
                findings.difference(
                        name,
                        "the source's user has a value of its own, which hides the server's: reset"
                                + " it, or set the server's value with ALTER DATABASE");
            }
        }
        checkCreators(findings);
        LoginComparison.run(source, target, database, kept, findings);
        var found = RuleReader.ofTarget(target, hasPasswords);
        for (var name : leftOut) {
            if ((wanted.containsKey(name) || found.containsKey(name)) && !findings.mentions(name)) {
                findings.note(name, "left out");
            }
        }
    }

    /// Since version 16, CREATEROLE covers only the roles for which its holder has ADMIN. All
    /// databases of the target share these rules, so a move does not change them.
    private void checkCreators(Findings findings) {
        var rules = source.majorVersion() >= 16 ? "18" : "15";
        if (target.value("SHOW ha.createrole_rules").equals(rules)) {
            return;
        }
        for (var role : source.column(CREATORS)) {
            if (!kept.contains(role)) {
                findings.difference(
                        "CREATEROLE of " + Rule.ofRole(role),
                        "would cover other roles than in the source: run ALTER SYSTEM SET ha.createrole_rules = %s on the target"
                                .formatted(rules));
            }
        }
    }

    /// Reports the custom settings that the schema reads, and that the source's server may set in
    /// files which its user cannot read.
    void checkCustomSettings(List<SchemaStep> schema, Findings findings) {
        if (ServerSettings.canReadFiles(source)) {
            return;
        }
        schema.stream()
                .flatMap(step -> CUSTOM_SETTING.matcher(step.sql()).results())
                .map(found -> found.group(1))
                .distinct()
                .filter(name -> !wanted.containsKey(RuleReader.settingName(name)))
                .filter(name ->
                        source.isTrue(
                                "SELECT current_setting(%s, true) <> ''".formatted(literal(name))))
                .forEach(name ->
                        findings.difference(
                                RuleReader.settingName(name),
                                "only a superuser can tell whether the server sets it: set it on"
                                        + " the source with ALTER DATABASE"));
    }

    /// Reports what no move carries over.
    void reportOmissions(Findings findings) {
        if (!hasPasswords) {
            findings.warning("roles", "their passwords cannot be read: set them on the target");
        }
        if (!ServerSettings.canReadFiles(source)) {
            findings.warning(
                    "custom settings of the server",
                    "only a superuser can list them: set them on the source with ALTER DATABASE");
        }
        for (var name : source.column("SELECT parname FROM pg_parameter_acl ORDER BY 1")) {
            findings.warning("privileges on parameter " + name, "not copied");
        }
        if (!settings.carried().isEmpty()) {
            findings.note(
                    "settings of the server",
                    "become those of the database: "
                            + String.join(", ", settings.carried().keySet()));
        }
        if (!settings.others().isEmpty()) {
            findings.note(
                    "other settings of the server",
                    "not copied: " + String.join(", ", settings.others()));
        }
        for (var role :
                target.column("SELECT rolname FROM pg_roles WHERE rolcanlogin ORDER BY 1")) {
            if (kept.contains(role)) {
                findings.note(Rule.ofRole(role), "exists on the target, and stays as it is there");
            } else if (!wanted.containsKey(Rule.ofRole(role))) {
                findings.note(
                        Rule.ofRole(role), "is only on the target, and has PUBLIC's privileges");
            }
        }
    }
}
