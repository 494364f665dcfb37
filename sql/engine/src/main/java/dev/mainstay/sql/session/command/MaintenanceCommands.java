package dev.mainstay.sql.session.command;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.SessionStmt.ConstraintsSetStmt;
import dev.mainstay.sql.ast.SessionStmt.DiscardMode;
import dev.mainstay.sql.ast.SessionStmt.DiscardStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.TemporarySchema;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.setting.BuiltInLibraries;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Executes DISCARD, SET CONSTRAINTS, CHECKPOINT and LOAD.
final class MaintenanceCommands {

    /// The role `pg_checkpoint`.
    private static final int CHECKPOINT = 4544;

    private final SessionContext context;

    MaintenanceCommands(SessionContext context) {
        this.context = context;
    }

    RunningStatement discard(DiscardStmt statement) {
        boolean canRetry = context.attempt.canRetry() && !context.isInside();
        if (statement.target() == DiscardMode.ALL) {
            context.checkAlone("DISCARD ALL");
            context.portals.removeAll();
            context.settings.set("session_authorization", (String) null, false);
            context.settings.resetAll();
            context.statements.clear();
            context.listening.unlisten(null);
            context.locks.unlockAll();
        }
        if (statement.target() == DiscardMode.ALL || statement.target() == DiscardMode.SEQUENCES) {
            context.env.engine().sequences().discard();
        }
        if (canRetry) {
            // Nothing needs to be undone, since a retry would discard the same things.
            context.attempt.begin();
        }
        if (statement.target() == DiscardMode.ALL || statement.target() == DiscardMode.TEMP) {
            TemporarySchema.drop(context);
        }
        return RunningStatement.done(CommandTag.of(statement));
    }

    /// Executes SET CONSTRAINTS. Constraints that become immediate are checked now.
    RunningStatement setConstraints(ConstraintsSetStmt statement) {
        context.warnIfNotInBlock("SET CONSTRAINTS");
        context.beginStatement(true);
        var constraints = new TreeSet<Integer>();
        for (var name : statement.constraints()) {
            constraints.addAll(deferrable(name));
        }
        context.work()
                .transaction()
                .deferred()
                .set(statement.constraints().isEmpty() ? null : constraints, statement.deferred());
        return RunningStatement.done("SET CONSTRAINTS");
    }

    /// Returns the oids of all constraints of this name in the first schema that has one.
    private List<Integer> deferrable(RangeVar name) {
        var catalog = context.work().env().catalog();
        var path = catalog.searchPath();
        var schema = QualifiedName.of(name, catalog).schema();
        if (schema != null) {
            var namespace = catalog.namespace(schema);
            path = namespace == null ? List.of() : List.of(namespace.oid());
        }
        var found = new ArrayList<Integer>();
        for (int namespace : path) {
            for (var relation : catalog.relations()) {
                for (var trigger : relation.triggers()) {
                    if (relation.namespace() == namespace
                            && trigger.isDeferrable()
                            && trigger.name().equals(name.relname())) {
                        found.add(trigger.oid());
                    }
                }
                for (var constraint : relation.constraints()) {
                    if (relation.namespace() == namespace
                            && constraint.name().equals(name.relname())) {
                        if (!constraint.isDeferrable()) {
                            throw SqlErrors.wrongObjectType(
                                    "constraint \"" + name.relname() + "\" is not deferrable");
                        }
                        found.add(constraint.oid());
                    }
                }
            }
            for (int i = 0; i < found.size(); i++) {
                // The partitions have their own constraints for that of their parent.
                int parent = found.get(i);
                for (var table : catalog.relationsMentioning(parent)) {
                    table.inheritance()
                            .parentParts()
                            .forEach((own, above) -> {
                                if (above == parent) {
                                    found.add(own);
                                }
                            });
                }
            }
            if (!found.isEmpty()) {
                return found;
            }
        }
        throw SqlErrors.undefinedObject("constraint \"" + name.relname() + "\" does not exist");
    }

    /// CHECKPOINT only checks the privilege, since every commit is already durable.
    RunningStatement checkpoint() {
        if (!context.identity.isMemberOf(CHECKPOINT)) {
            throw SqlErrors.denied(
                    "must be superuser or have privileges of pg_checkpoint to do CHECKPOINT");
        }
        return RunningStatement.done("CHECKPOINT");
    }

    /// LOAD loads nothing: the libraries that Mainstay has are built in.
    RunningStatement load(String library) {
        if (!context.identity.isSuperuser()) {
            throw SqlErrors.denied("access to library \"" + library + "\" is not allowed");
        }
        if (!BuiltInLibraries.contains(library)) {
            throw new SqlException(
                            SqlState.UNDEFINED_FILE,
                            "could not access file \"%s\": No such file or directory"
                                    .formatted(library))
                    .withDetail("Mainstay loads no libraries.");
        }
        return RunningStatement.done("LOAD");
    }
}
