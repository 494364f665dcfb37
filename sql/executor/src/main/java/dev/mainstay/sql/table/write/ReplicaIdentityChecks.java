package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Publication.Action;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Refuses an UPDATE or DELETE of a published table if a subscriber could not tell which row was
/// changed. PostgreSQL's counterpart is `CheckCmdReplicaIdentity`. An instance belongs to one
/// catalog state, and is thread-safe.
public final class ReplicaIdentityChecks {
    private final List<Publication> publications;
    private final Set<Passed> passed = ConcurrentHashMap.newKeySet();

    private record Passed(int table, long version, Action action, DdlRules rules) {}

    private ReplicaIdentityChecks(CatalogView catalog) {
        publications = Publication.all(catalog);
    }

    /// Checks every command that a step may run, whether or not it finds a row.
    ///
    /// @param table the step's table, or a descendant that the step writes
    public static void check(Plan.Modify step, Relation table, CatalogView catalog, Env env) {
        check(table, step.command(), catalog, env);
        if (step.conflict() != null && step.conflict().isUpdate()) {
            check(table, Query.Command.UPDATE, catalog, env);
        }
        for (var when : step.steps()) {
            check(table, when.command(), catalog, env);
        }
    }

    public static void check(Relation table, Query.Command command, CatalogView catalog, Env env) {
        if ((command != Query.Command.UPDATE && command != Query.Command.DELETE)
                || table.isPartitioned()) {
            return;
        }
        var checks = of(catalog);
        if (checks.publications.isEmpty()) {
            return;
        }
        var action = command == Query.Command.UPDATE ? Action.UPDATE : Action.DELETE;
        var rules = env.session().backend().ddlRules();
        var key = new Passed(table.oid(), table.version(), action, rules);
        if (!checks.passed.contains(key)) {
            checks.checkAction(table, action, rules, catalog);
            checks.passed.add(key);
        }
    }

    private static ReplicaIdentityChecks of(CatalogView catalog) {
        var name = "replica identity checks";
        var known = catalog.derived().get(name);
        if (known == null) {
            known = new ReplicaIdentityChecks(catalog);
            catalog.derived().put(name, known);
        }
        return (ReplicaIdentityChecks) known;
    }

    private void checkAction(Relation table, Action action, DdlRules rules, CatalogView catalog) {
        var covering =
                publications.stream()
                        .filter(one -> one.actions().contains(action) && one.covers(catalog, table))
                        .toList();
        var members =
                covering.stream()
                        .map(one -> one.member(catalog, one.publishedAs(catalog, table).oid()))
                        .filter(Objects::nonNull)
                        .toList();
        var identity = ReplicaIdentity.columnsOf(table);
        boolean isFull = table.replicaIdentity().kind() == ReplicaIdentityKind.FULL;
        boolean isUpdate = action == Action.UPDATE;
        var refusal =
                "cannot %s table \"%s\""
                        .formatted(isUpdate ? "update" : "delete from", table.name());
        if (members.stream()
                .anyMatch(member ->
                        !identity.containsAll(
                                own(table, member, filterColumns(member), catalog)))) {
            throw SqlErrors.invalidColumnReference(refusal)
                    .withDetail(
                            "Column used in the publication WHERE expression is not part of the"
                                    + " replica identity.");
        }
        if (members.stream()
                .map(member -> own(table, member, member.columns(), catalog))
                .anyMatch(list -> !list.isEmpty() && (isFull || !list.containsAll(identity)))) {
            throw SqlErrors.invalidColumnReference(refusal)
                    .withDetail(
                            "Column list used by the publication does not cover the replica"
                                    + " identity.");
        }
        if (!covering.isEmpty()
                && isFull
                && rules == DdlRules.V18
                && table.columns().stream().anyMatch(one -> one.isVirtual() && !one.isDropped())) {
            throw SqlErrors.invalidColumnReference(refusal)
                    .withDetail("Replica identity must not contain unpublished generated columns.");
        }
        if (!covering.isEmpty() && identity.isEmpty() && !isFull) {
            throw SqlErrors.wrongState(
                            "%s because it does not have a replica identity and publishes %s"
                                    .formatted(refusal, isUpdate ? "updates" : "deletes"))
                    .withHint(
                            "To enable %s the table, set REPLICA IDENTITY using ALTER TABLE."
                                    .formatted(isUpdate ? "updating" : "deleting from"));
        }
    }

    /// Returns the table's numbers for columns of a member, which may be one of its ancestors.
    private static List<Integer> own(
            Relation table, PublicationMember member, List<Integer> columns, CatalogView catalog) {
        return ColumnMap.of(Objects.requireNonNull(catalog.relation(member.object())), table)
                .inChild(columns);
    }

    private static List<Integer> filterColumns(PublicationMember member) {
        return member.references().stream()
                .map(Relation.Reference::column)
                .filter(column -> column != 0)
                .toList();
    }
}
