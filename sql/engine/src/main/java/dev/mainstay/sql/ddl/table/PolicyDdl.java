package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.AlterPolicyStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreatePolicyStmt;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.RowSecurity;
import dev.mainstay.sql.catalog.RowSecurity.Policy;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.QueryReferences;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.PolicyCommand;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates and changes the policies of row level security, like PostgreSQL's `policy.c`.
public final class PolicyDdl {

    private final DdlStatement ddl;

    public PolicyDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreatePolicyStmt statement) {
        var command = statement.command();
        checkClauses(
                command,
                statement.qual(),
                statement.withCheck(),
                "WITH CHECK cannot be applied to SELECT or DELETE");
        var roles = roles(statement.roles());
        var table = lock(ddl.get(statement.table()));
        var using = analyze(statement.qual(), table);
        var check = analyze(statement.withCheck(), table);
        checkFree(table, statement.name());
        store(
                table,
                new Policy(
                        ddl.newOid(),
                        statement.name(),
                        command,
                        statement.permissive(),
                        roles,
                        using,
                        check));
    }

    public void alter(AlterPolicyStmt statement) {
        var roles = statement.roles().isEmpty() ? null : roles(statement.roles());
        var table = lock(ddl.get(statement.table()));
        var using = analyze(statement.qual(), table);
        var check = analyze(statement.withCheck(), table);
        var old = get(table, statement.name());
        checkClauses(
                old.command(),
                statement.qual(),
                statement.withCheck(),
                "only USING expression allowed for SELECT, DELETE");
        store(
                table,
                old.withRoles(roles == null ? old.roles() : roles)
                        .withConditions(
                                using == null ? old.using() : using,
                                check == null ? old.check() : check));
    }

    /// @param names the table's name, followed by the policy's
    public void rename(List<String> names, String name) {
        var parent = QualifiedName.ofParent(names, ddl.view());
        var found = ddl.find(parent);
        if (found == null) {
            throw ObjectErrors.noRelation(parent.name());
        }
        var table = lock(found);
        checkFree(table, name);
        store(table, get(table, names.getLast()).withName(name));
    }

    /// Finds and locks a policy for DROP. Returns null if the policy or its table is missing.
    public @Nullable ObjectAddress find(List<String> names) {
        var found = ddl.find(QualifiedName.ofParent(names, ddl.view()));
        if (found == null) {
            return null;
        }
        var policy = found.relation().rowSecurity().policy(names.getLast());
        if (policy == null) {
            // A transaction that has locked the table may yet create the policy.
            ddl.locks.lockShared(found.relation());
            return null;
        }
        ddl.permissions().checkOwner(found, "relation");
        ddl.lock(found.relation(), TableLockMode.ACCESS_EXCLUSIVE);
        return policy.address();
    }

    /// Returns the policy, or throws 42704.
    public static Policy get(Relation table, String name) {
        var policy = table.rowSecurity().policy(name);
        if (policy == null) {
            throw SqlErrors.undefinedObject(
                    "policy \"%s\" for table \"%s\" does not exist".formatted(name, table.name()));
        }
        return policy;
    }

    /// Runs an action of ALTER TABLE.
    ///
    /// @param what ENABLE, DISABLE, FORCE or NO FORCE
    static void setSwitch(RelationDraft table, String what) {
        var old = table.rowSecurity;
        table.rowSecurity =
                switch (what) {
                    case "ENABLE", "DISABLE" ->
                            new RowSecurity(what.equals("ENABLE"), old.isForced(), old.policies());
                    case "FORCE", "NO FORCE" ->
                            new RowSecurity(old.isEnabled(), what.equals("FORCE"), old.policies());
                    default -> throw SqlErrors.syntax("syntax error at or near \"ROW\"");
                };
    }

    /// Takes roles out of a table's policies, for DROP OWNED. Returns the policies that name no
    /// other role, which the caller drops.
    public List<ObjectAddress> removeRoles(Relation table, Set<Integer> roles) {
        var orphans = new ArrayList<ObjectAddress>();
        var draft = new RelationDraft(table);
        for (var policy : table.rowSecurity().policies()) {
            var left = policy.roles().stream().filter(role -> !roles.contains(role)).toList();
            if (left.isEmpty()) {
                orphans.add(policy.address());
            } else {
                draft.rowSecurity = draft.rowSecurity.with(policy.withRoles(left));
            }
        }
        if (!draft.rowSecurity.equals(table.rowSecurity())) {
            ddl.put(draft.build());
        }
        return orphans;
    }

    private static void checkClauses(
            PolicyCommand command,
            @Nullable Expression using,
            @Nullable Expression check,
            String noCheck) {
        if (check != null && (command == PolicyCommand.SELECT || command == PolicyCommand.DELETE)) {
            throw SqlErrors.syntax(noCheck);
        }
        if (using != null && command == PolicyCommand.INSERT) {
            throw SqlErrors.syntax("only WITH CHECK expression allowed for INSERT");
        }
    }

    private static void checkFree(Relation table, String name) {
        if (table.rowSecurity().policy(name) != null) {
            throw SqlErrors.duplicateObject(
                    "policy \"%s\" for table \"%s\" already exists".formatted(name, table.name()));
        }
    }

    private Relation lock(DdlStatement.Resolved found) {
        ddl.permissions().checkOwner(found);
        ddl.checkChangeable(found.relation().oid(), found.name());
        if (found.kind() != RelationKind.TABLE && found.kind() != RelationKind.PARTITIONED_TABLE) {
            throw ObjectErrors.wrongKind(found.name(), "a table");
        }
        ddl.lock(found.relation(), TableLockMode.ACCESS_EXCLUSIVE);
        return found.relation();
    }

    private List<Integer> roles(List<RoleSpec> written) {
        var roles = new ArrayList<Integer>();
        for (var role : written) {
            if (role.roletype() == RoleSpec.Type.PUBLIC) {
                if (written.size() > 1) {
                    ddl.queueNotice(
                            new Notice(
                                    Notice.Severity.WARNING,
                                    SqlErrors.invalidParameter(
                                                    "ignoring specified roles other than PUBLIC")
                                            .withHint(
                                                    "All roles are members of the PUBLIC role.")));
                }
                return List.of(RowSecurity.PUBLIC);
            }
            roles.add(ddl.role(role));
        }
        return roles.isEmpty() ? List.of(RowSecurity.PUBLIC) : List.copyOf(roles);
    }

    /// Returns the SQL to store for a condition.
    private @Nullable String analyze(@Nullable Expression written, Relation table) {
        if (written == null) {
            return null;
        }
        var query =
                ddl.locks.analyzeAndLock(
                        ddl.analyzer(),
                        context ->
                                Analyzer.forDefinitions(context).policyCondition(written, table));
        return ddl.deparser().expression(Objects.requireNonNull(query.where), table);
    }

    private void store(Relation table, Policy policy) {
        var references = new LinkedHashSet<Reference>();
        for (var sql : policy.conditions()) {
            var query = Analyzer.forDefinitions(ddl.analyzer()).readPolicyCondition(sql, table);
            for (var used : QueryReferences.of(query, ddl.view())) {
                references.add(
                        new Reference(policy.oid(), used.catalog(), used.object(), used.column()));
            }
        }
        var draft = new RelationDraft(table);
        draft.rowSecurity = draft.rowSecurity.with(policy);
        draft.refer(policy.oid(), List.copyOf(references));
        ddl.put(draft.build());
    }
}
