package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.CreateTrigStmt;
import dev.mainstay.sql.ast.TriggerTiming;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.kind.TriggerFiring;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Creates, renames, enables and disables triggers.
public final class TriggerDdl {

    private static final int OLD = 1;
    private static final int NEW = 2;

    private final DdlStatement ddl;

    public TriggerDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreateTrigStmt statement) {
        var found = ddl.get(statement.relation());
        var table = found.relation();
        checkSupported(statement, found);
        AccessControl.checkAny(ddl.view(), ddl.owner(), table, "t");
        ddl.lock(table, TableLockMode.SHARE_ROW_EXCLUSIVE);
        var columns = new ArrayList<Integer>();
        for (var name : statement.columns()) {
            var column = table.column(name);
            if (column == null) {
                throw ObjectErrors.noColumn(name, table.name());
            }
            if (columns.contains(column.number())) {
                throw ObjectErrors.repeatedColumn(name);
            }
            columns.add(column.number());
        }
        var condition = statement.whenClause();
        var when = condition == null ? null : condition(statement, condition, table);
        var function = function(statement.funcname());
        var draft = new RelationDraft(table);
        int oid = allocateOrReplace(draft, statement);
        draft.triggers.add(
                new Trigger(
                        oid,
                        statement.trigname(),
                        function,
                        statement.timing() == TriggerTiming.BEFORE,
                        statement.row(),
                        statement.events(),
                        columns,
                        when == null ? null : when.text(),
                        statement.args(),
                        TriggerFiring.ORIGIN,
                        statement.isConstraint(),
                        statement.attributes().deferrable(),
                        statement.attributes().initdeferred(),
                        TransitionTables.name(statement, false),
                        TransitionTables.name(statement, true),
                        statement.timing() == TriggerTiming.INSTEAD_OF,
                        ddl.backend().ddlRules().isAtLeast(DdlRules.V18)));
        draft.triggers.sort(Comparator.comparing(Trigger::name));
        var references = new ArrayList<Reference>();
        if (when != null) {
            references.addAll(when.references(oid, table.oid()));
        }
        columns.forEach(column ->
                references.add(
                        new Reference(oid, BuiltInObjects.CLASS_RELATION, table.oid(), column)));
        draft.refer(oid, references);
        ddl.put(draft.build());
        PartitionParts.passDown(ddl, table, TableLockMode.SHARE_ROW_EXCLUSIVE);
    }

    private static void checkSupported(CreateTrigStmt statement, DdlStatement.Resolved found) {
        if (found.kind() == RelationKind.VIEW) {
            checkOfView(statement, found.name());
        } else if (!found.kind().isTable()) {
            throw ObjectErrors.wrongKind(found.name(), "a table");
        } else if (statement.timing() == TriggerTiming.INSTEAD_OF) {
            throw SqlErrors.wrongObjectType("\"" + found.name() + "\" is a table")
                    .withDetail("Tables cannot have INSTEAD OF triggers.");
        }
        if (statement.row() && statement.events().contains(TriggerEvent.TRUNCATE)) {
            throw SqlErrors.notSupported("TRUNCATE FOR EACH ROW triggers are not supported");
        }
        checkRowTransitions(statement, found.relation());
        TransitionTables.check(statement);
        if (statement.isConstraint() && !statement.row()) {
            throw SqlErrors.syntax("constraint triggers must be FOR EACH ROW");
        }
    }

    private static void checkRowTransitions(CreateTrigStmt statement, Relation table) {
        if (!statement.row() || statement.transitions().isEmpty()) {
            return;
        }
        if (table.isPartitioned()) {
            throw SqlErrors.notSupported("\"" + table.name() + "\" is a partitioned table")
                    .withDetail(
                            "ROW triggers with transition tables are not supported on partitioned"
                                    + " tables.");
        }
        if (!table.inheritance().parents().isEmpty()) {
            throw SqlErrors.notSupported(
                    "ROW triggers with transition tables are not supported on "
                            + (table.inheritance().isPartition()
                                    ? "partitions"
                                    : "inheritance children"));
        }
    }

    private static void checkOfView(CreateTrigStmt statement, String view) {
        boolean isInstead = statement.timing() == TriggerTiming.INSTEAD_OF;
        boolean isTruncate = statement.events().contains(TriggerEvent.TRUNCATE);
        if ((statement.row() && !isInstead) || isTruncate) {
            throw SqlErrors.wrongObjectType("\"" + view + "\" is a view")
                    .withDetail(
                            isTruncate
                                    ? "Views cannot have TRUNCATE triggers."
                                    : "Views cannot have row-level BEFORE or AFTER triggers.");
        }
        if (!isInstead && !statement.transitions().isEmpty()) {
            throw SqlErrors.wrongObjectType("\"" + view + "\" is a view")
                    .withDetail("Triggers on views cannot have transition tables.");
        }
        if (!isInstead) {
            return;
        }
        String problem = null;
        if (!statement.row()) {
            problem = "INSTEAD OF triggers must be FOR EACH ROW";
        } else if (statement.whenClause() != null) {
            problem = "INSTEAD OF triggers cannot have WHEN conditions";
        } else if (!statement.columns().isEmpty()) {
            problem = "INSTEAD OF triggers cannot have column lists";
        }
        if (problem != null) {
            throw SqlErrors.notSupported(problem);
        }
    }

    /// Returns the oid for a new trigger. With OR REPLACE, removes the old trigger and reuses its
    /// oid.
    private int allocateOrReplace(RelationDraft draft, CreateTrigStmt statement) {
        for (var trigger : draft.triggers) {
            if (trigger.name().equals(statement.trigname())) {
                if (!statement.replace()) {
                    throw ObjectErrors.triggerExists(trigger.name(), draft.name);
                }
                if (draft.parentParts.containsKey(trigger.oid())) {
                    throw SqlErrors.duplicateObject(
                            "trigger \"%s\" for relation \"%s\" is an internal or a child trigger"
                                    .formatted(trigger.name(), draft.name));
                }
                draft.triggers.remove(trigger);
                return trigger.oid();
            }
        }
        return ddl.newOid();
    }

    private int function(List<String> names) {
        var schema = QualifiedName.of(names, ddl.view()).schema();
        var path = ddl.routinePath(schema);
        for (int namespace : path) {
            for (var routine : ddl.view().routines(names.getLast())) {
                if (routine.namespace() == namespace && routine.inputTypes().isEmpty()) {
                    AccessControl.checkExecute(ddl.view(), ddl.owner(), routine);
                    if (routine.returnType() != Oids.TRIGGER) {
                        throw SqlErrors.invalidObject(
                                "function " + names.getLast() + " must return type trigger");
                    }
                    return routine.oid();
                }
            }
        }
        for (var builtIn : BuiltInProcedures.named(names.getLast())) {
            if (builtIn.oid() == Trigger.SUPPRESS_REDUNDANT_UPDATES
                    || builtIn.oid() == Trigger.TSVECTOR_UPDATE
                    || builtIn.oid() == Trigger.TSVECTOR_UPDATE_COLUMN) {
                return builtIn.oid();
            }
            if (builtIn.returnType() == Oids.TRIGGER) {
                throw SqlException.unsupported("the trigger function " + builtIn.name());
            }
        }
        throw SqlErrors.undefinedFunction(
                "function " + String.join(".", names) + "() does not exist");
    }

    private StoredSqlWriter.Stored condition(
            CreateTrigStmt statement, Expression written, Relation table) {
        var condition = new Analyzer(ddl.analyzer()).triggerCondition(written, table);
        ExprTree.contains(
                condition,
                part -> {
                    if (part instanceof Expr.Var column) {
                        check(statement, column, table);
                    }
                    return false;
                });
        var text = ddl.deparser().triggerCondition(condition, table);
        return new StoredSqlWriter.Stored(text, condition, ddl.view());
    }

    private static void check(CreateTrigStmt statement, Expr.Var column, Relation table) {
        String problem = null;
        if (!statement.row()) {
            problem = "statement trigger's WHEN condition cannot reference column values";
        } else if (column.entry() == OLD && statement.events().contains(TriggerEvent.INSERT)) {
            problem = "INSERT trigger's WHEN condition cannot reference OLD values";
        } else if (column.entry() == NEW && statement.events().contains(TriggerEvent.DELETE)) {
            problem = "DELETE trigger's WHEN condition cannot reference NEW values";
        } else if (column.attribute() < 0
                && column.entry() == NEW
                && statement.timing() == TriggerTiming.BEFORE) {
            problem = "BEFORE trigger's WHEN condition cannot reference NEW system columns";
        }
        if (problem != null) {
            throw SqlErrors.invalidObject(problem).at(column.location());
        }
        if (column.attribute() < 0 && column.attribute() != Expr.Var.TABLE_OID) {
            throw SqlException.unsupported("a system column other than tableoid in WHEN");
        }
        if (column.entry() == NEW && statement.timing() == TriggerTiming.BEFORE) {
            checkGenerated(column, table);
        }
    }

    /// Refuses generated columns in the WHEN of a BEFORE trigger, since they are computed later.
    private static void checkGenerated(Expr.Var column, Relation table) {
        for (var each : table.columns()) {
            boolean isMeant = column.attribute() == 0 || column.attribute() == each.number();
            if (each.isGenerated() && isMeant) {
                throw SqlErrors.invalidObject(
                                "BEFORE trigger's WHEN condition cannot reference NEW generated"
                                        + " columns")
                        .withDetail(
                                column.attribute() == 0
                                        ? "A whole-row reference is used and the table contains"
                                                + " generated columns."
                                        : "Column \"" + each.name() + "\" is a generated column.")
                        .at(column.location());
            }
        }
    }

    /// Returns the trigger, or throws 42704.
    public static Trigger get(Relation table, String name) {
        for (var trigger : table.triggers()) {
            if (trigger.name().equals(name)) {
                return trigger;
            }
        }
        throw SqlErrors.undefinedObject(
                "trigger \"%s\" for table \"%s\" does not exist".formatted(name, table.name()));
    }

    public void rename(Relation table, String old, String name) {
        var trigger = get(table, old);
        if (table.inheritance().parentPart(trigger.oid()) != 0) {
            throw SqlErrors.notSupported(
                            "cannot rename trigger \"%s\" on table \"%s\""
                                    .formatted(old, table.name()))
                    .withHint(
                            "Rename the trigger on the partitioned table \"%s\" instead."
                                    .formatted(
                                            ddl.current(table.inheritance().parents().getFirst())
                                                    .name()));
        }
        if (!name.equals(old)
                && table.triggers().stream().anyMatch(other -> other.name().equals(name))) {
            throw ObjectErrors.triggerExists(name, table.name());
        }
        var draft = new RelationDraft(table);
        draft.triggers.replaceAll(
                known -> known.equals(trigger) ? with(known, name, known.enabled()) : known);
        draft.triggers.sort(Comparator.comparing(Trigger::name));
        ddl.put(draft.build());
        PartitionParts.passDown(ddl, table, TableLockMode.ACCESS_EXCLUSIVE);
    }

    private static Trigger with(Trigger trigger, String name, TriggerFiring enabled) {
        return trigger.with(name, trigger.condition(), enabled);
    }

    /// Enables or disables triggers.
    ///
    /// @param what the clause, such as `ENABLE ALWAYS TRIGGER`
    /// @param name null for all
    static void setFiring(RelationDraft table, String what, @Nullable String name) {
        var words = what.toUpperCase(Locale.ROOT);
        if (words.endsWith("RULE")) {
            throw SqlErrors.undefinedObject(
                    "rule \"%s\" for relation \"%s\" does not exist".formatted(name, table.name));
        }
        TriggerFiring enabled =
                words.startsWith("DISABLE")
                        ? TriggerFiring.DISABLED
                        : words.contains("ALWAYS")
                                ? TriggerFiring.ALWAYS
                                : words.contains("REPLICA")
                                        ? TriggerFiring.REPLICA
                                        : TriggerFiring.ORIGIN;
        if (name != null) {
            get(table.build(), name);
        }
        table.triggers.replaceAll(trigger ->
                name == null || trigger.name().equals(name)
                        ? with(trigger, trigger.name(), enabled)
                        : trigger);
    }
}
