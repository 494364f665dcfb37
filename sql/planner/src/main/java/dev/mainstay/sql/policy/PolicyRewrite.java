package dev.mainstay.sql.policy;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.TablePolicies;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity.Policy;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.PolicyCommand;
import dev.mainstay.sql.policy.PolicyChoices.Choice;
import dev.mainstay.sql.policy.PolicyChoices.Outcome;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.CheckKind;
import dev.mainstay.sql.query.Query.Command;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.query.TableUses;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adds the policies of row level security to an analyzed query, in place: conditions on the rows
/// that it reads, and checks of the rows that it writes. PostgreSQL's counterpart is
/// `get_row_security_policies`. An instance serves one statement.
public final class PolicyRewrite {

    private static final Expr FALSE = new Expr.Const(Oids.BOOL, -1, false, 0);

    private final Env env;
    private final List<Choice> choices = new ArrayList<>(0);
    private final List<TableUse> accesses = new ArrayList<>(0);

    /// The tables whose policies are being analyzed.
    private final Set<Integer> expanding = new HashSet<>();

    public PolicyRewrite(Env env) {
        this.env = env;
    }

    /// Returns what depended on the session.
    public PolicyChoices choices() {
        return choices.isEmpty() ? PolicyChoices.NONE : new PolicyChoices(List.copyOf(choices));
    }

    /// Returns the tables that the subqueries of the policies read. They need privileges and locks
    /// like the statement's own.
    public List<TableUse> accesses() {
        return accesses;
    }

    public void apply(Query query) {
        var _ = apply(query, 0);
    }

    /// Returns the conditions under which the current role may read the rows of an earlier version
    /// of a table, or null if the role is not restricted.
    ///
    /// @param latest today's descriptor, or the last one of a dropped table
    public @Nullable List<Expr> readConditions(Relation latest, Relation past) {
        var policies = choose(latest, 0);
        return policies == null
                ? null
                : new Guard(latest, past, policies, 0).filters(PolicyCommand.SELECT);
    }

    private List<TableUse> apply(Query query, int asOwnerOf) {
        return TableUses.of(
                query,
                asOwnerOf,
                view -> AccessControl.isSecurityInvoker(view, env.catalog()),
                this::guard);
    }

    private void guard(Query query, int number, TableUse use) {
        var entry = (RangeEntry.Table) query.range.get(number - 1);
        var table = entry.descriptor(env.catalog());
        // BETWEEN has the same subquery twice.
        if (table == null || entry.policies() != null) {
            return;
        }
        var catalog = entry.past() == null ? env.catalog() : entry.past().catalog();
        var latest = PastCatalog.latest(catalog, table);
        var policies = latest.rowSecurity().isEnabled() ? choose(latest, use.asOwnerOf()) : null;
        List<Expr> conditions = List.of();
        if (policies != null) {
            var guard =
                    new Guard(
                            latest,
                            catalog.pastRevision() == 0 ? null : table,
                            policies,
                            use.asOwnerOf());
            conditions =
                    number == query.resultEntry ? guard.ofWrite(query, use) : guard.ofRead(use);
        }
        query.range.set(number - 1, entry.withPolicies(conditions));
    }

    private @Nullable List<Policy> choose(Relation table, int asOwnerOf) {
        var view = asOwnerOf == 0 ? null : env.catalog().relation(asOwnerOf);
        int viewOwner = view == null ? 0 : view.owner();
        var outcome = Outcome.of(table, viewOwner, env);
        if (choices.stream()
                .noneMatch(known ->
                        known.table().oid() == table.oid() && known.viewOwner() == viewOwner)) {
            choices.add(new Choice(table, viewOwner, outcome));
        }
        if (outcome.isRefused()) {
            throw TablePolicies.affected(
                    env.catalog(), env.session().identity().currentRole(), table);
        }
        return outcome.policies();
    }

    /// The policies for one use of one table.
    private final class Guard {
        private final Relation table;

        /// The descriptor by which a statement about the past reads the table, else null.
        private final @Nullable Relation past;

        private final List<Policy> policies;
        private final int asOwnerOf;

        /// The conditions by their text. A policy for all commands then filters an UPDATE once, not
        /// twice.
        private final Map<String, Expr> analyzed = new HashMap<>();

        Guard(Relation table, @Nullable Relation past, List<Policy> policies, int asOwnerOf) {
            this.table = table;
            this.past = past;
            this.policies = policies;
            this.asOwnerOf = asOwnerOf;
        }

        List<Expr> ofRead(TableUse use) {
            var conditions = new ArrayList<Expr>();
            if (use.purpose() == TableUse.Purpose.LOCK_ROWS) {
                conditions.addAll(filters(PolicyCommand.UPDATE));
            }
            conditions.addAll(filters(PolicyCommand.SELECT));
            return conditions;
        }

        /// Adds the checks to the query, and returns the conditions on the rows that it finds. The
        /// policies for SELECT apply only if the statement reads a column.
        List<Expr> ofWrite(Query query, TableUse use) {
            boolean reads = use.privileges().contains("r");
            var conditions = new ArrayList<Expr>();
            switch (query.command) {
                case INSERT -> {
                    checkNew(query, CheckKind.INSERTED_ROW, PolicyCommand.INSERT, reads);
                    if (query.onConflict != null && query.onConflict.isUpdate()) {
                        check(query, CheckKind.CONFLICTING_ROW, PolicyCommand.UPDATE, false);
                        if (reads) {
                            check(query, CheckKind.CONFLICTING_ROW, PolicyCommand.SELECT, false);
                        }
                        checkNew(query, CheckKind.UPDATED_ROW, PolicyCommand.UPDATE, reads);
                    }
                }
                case UPDATE -> {
                    conditions.addAll(filters(PolicyCommand.UPDATE));
                    checkNew(query, CheckKind.UPDATED_ROW, PolicyCommand.UPDATE, reads);
                }
                case DELETE -> conditions.addAll(filters(PolicyCommand.DELETE));
                case MERGE -> checkMerge(query, reads);
                case SELECT -> throw new AssertionError(query.resultEntry);
            }
            if (reads && query.command != Command.INSERT) {
                conditions.addAll(filters(PolicyCommand.SELECT));
            }
            return conditions;
        }

        private void checkMerge(Query query, boolean reads) {
            check(query, CheckKind.MERGE_UPDATE, PolicyCommand.UPDATE, false);
            checkNew(query, CheckKind.UPDATED_ROW, PolicyCommand.UPDATE, reads);
            check(query, CheckKind.MERGE_DELETE, PolicyCommand.DELETE, false);
            checkNew(
                    query,
                    CheckKind.INSERTED_ROW,
                    PolicyCommand.INSERT,
                    reads && !query.returning.isEmpty());
        }

        private void checkNew(Query query, CheckKind kind, PolicyCommand command, boolean reads) {
            check(query, kind, command, true);
            if (reads) {
                check(query, kind, PolicyCommand.SELECT, false);
            }
        }

        /// Adds one check for all permissive policies, and one for each restrictive policy, so that
        /// the error can name it.
        private void check(Query query, CheckKind kind, PolicyCommand command, boolean isNew) {
            var permitted = permitted(command, isNew);
            query.viewChecks.add(
                    new Query.ViewCheck(kind, "", permitted == null ? FALSE : permitted));
            if (permitted != null) {
                conditions(command, false, isNew)
                        .forEach((name, condition) ->
                                query.viewChecks.add(new Query.ViewCheck(kind, name, condition)));
            }
        }

        private List<Expr> filters(PolicyCommand command) {
            var permitted = permitted(command, false);
            if (permitted == null) {
                return List.of(FALSE);
            }
            var all = new ArrayList<>(conditions(command, false, false).values());
            all.add(permitted);
            return all;
        }

        /// Returns the OR of the permissive policies in PostgreSQL's order, or null if there is
        /// none.
        private @Nullable Expr permitted(PolicyCommand command, boolean isNew) {
            var any = List.copyOf(conditions(command, true, isNew).values()).reversed();
            return any.isEmpty()
                    ? null
                    : any.size() == 1 ? any.getFirst() : new Expr.Bool(Expr.BoolKind.OR, any, 0);
        }

        /// Returns the conditions of the command's policies, by their names.
        private Map<String, Expr> conditions(
                PolicyCommand command, boolean isPermissive, boolean isNew) {
            var conditions = new LinkedHashMap<String, Expr>();
            for (var policy : policies) {
                var sql = isNew && policy.check() != null ? policy.check() : policy.using();
                if (sql != null
                        && policy.isPermissive() == isPermissive
                        && (policy.command() == command || policy.command() == PolicyCommand.ALL)) {
                    conditions.put(
                            policy.name(),
                            analyzed.computeIfAbsent(sql, _ -> analyze(policy, sql)));
                }
            }
            return conditions;
        }

        private Expr analyze(Policy policy, String sql) {
            Interrupts.check();
            var today = PastCatalog.present(env.catalog());
            if (env.catalog().pastRevision() != 0 || today.relation(table.oid()) == null) {
                PastPolicies.checkSelfContained(table, policy);
            }
            var query =
                    new Analyzer(new AnalyzerContext(today, Formats.DEFAULT))
                            .readPolicyCondition(sql, table);
            if (past != null) {
                PastPolicies.checkColumns(query, past);
            }
            if (query.hasSubLinks) {
                if (!expanding.add(table.oid())) {
                    throw SqlErrors.invalidObject(
                            "infinite recursion detected in policy for relation \""
                                    + table.name()
                                    + "\"");
                }
                accesses.addAll(apply(query, asOwnerOf));
                expanding.remove(table.oid());
            }
            return Objects.requireNonNull(query.where);
        }
    }
}
