package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;
import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.TriggerFiring;
import dev.mainstay.sql.service.StoredSqlDisplay;
import dev.mainstay.sql.system.InheritanceTables;
import dev.mainstay.sql.system.function.ObjectDefinitions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the DDL that makes a dropped table again, as `pg_dump` would. Each method returns the
/// texts of one step of [Undrop], and must run under the table's past catalog.
final class TableScript {

    private static final Map<String, String> STORAGES =
            Map.of("p", "PLAIN", "e", "EXTERNAL", "x", "EXTENDED", "m", "MAIN");

    private final UndoContext context;
    private final CatalogView today;
    private final CatalogView past;
    private final Relation table;
    private final String name;
    private final StoredSqlDisplay texts;
    private final ObjectDefinitions definitions;

    /// The table as `definitions` must get it to write its name.
    private final Relation named;

    /// The parents of an inheritance child. A partition is made by itself, and attached later.
    private final List<Relation> parents;

    /// @param names see [UndoContext#namesFor]
    TableScript(UndoContext context, DroppedTable dropped, CatalogView names) {
        this.context = context;
        today = context.today();
        past = dropped.past().catalog();
        table = dropped.table();
        name = dropped.name();
        texts = context.env().engine().storedSql().withNamesOf(names);
        definitions = new ObjectDefinitions(names, texts);
        named = requireNonNull(names.relation(table.oid()));
        parents =
                table.inheritance().isPartition()
                        ? List.of()
                        : InheritanceTree.parents(past, table);
    }

    /// Creates the empty table with its primary key, which orders the rows. It is unlogged for now.
    List<String> create() {
        var key = table.inheritance().key();
        var own =
                columns().stream()
                        .filter(column -> isOwn(column.number()))
                        .map(column -> column(column, !inheritsExpression(column)));
        var template = keepsColumnOrder() ? null : templateName();
        var sql = new StringBuilder(key == null ? "CREATE UNLOGGED TABLE " : "CREATE TABLE ");
        var notNulls =
                NotNullConstraint.of(table).stream()
                        .filter(one ->
                                one.column().isNotNull()
                                        && (parents.isEmpty() || one.isLocal(past, table)))
                        .map(TableScript::notNull);
        sql.append(name)
                .append(Stream.concat(own, notNulls).collect(Collectors.joining(", ", " (", ")")));
        if (!parents.isEmpty()) {
            var names =
                    Stream.concat(
                            Stream.ofNullable(template), parents.stream().map(this::todaysName));
            sql.append(names.collect(Collectors.joining(", ", " INHERITS (", ")")));
        }
        if (key != null) {
            sql.append(" PARTITION BY ").append(definitions.partitionKey(table, key));
        }
        if (!table.options().isEmpty()) {
            sql.append(" WITH (").append(ObjectDefinitions.options(table.options())).append(')');
        }
        var create = template == null ? sql.toString() : withTemplate(template, sql.toString());
        var steps = new ArrayList<>(List.of(create, alter("OWNER TO " + role(table.owner()))));
        for (var column : parents.isEmpty() ? List.<Column>of() : columns()) {
            if (!column.isNotNull()) {
                steps.add(alter(column, "DROP NOT NULL"));
            } else if (!isNotNullInTodaysParents(column) && !column.notNull().isNoInherit()) {
                steps.add(alter(column, "SET NOT NULL"));
            }
        }
        table.constraints().stream()
                .filter(constraint -> constraint.kind() == ConstraintKind.PRIMARY_KEY)
                .forEach(primary -> steps.add(constraint(primary)));
        return steps;
    }

    private boolean isNotNullInTodaysParents(Column column) {
        return parents.stream()
                .map(parent ->
                        Objects.requireNonNullElse(
                                        UndoContext.counterpart(parent, past, today), parent)
                                .column(column.name()))
                .anyMatch(inherited ->
                        inherited != null
                                && inherited.passesNotNullDown()
                                && inherited.isNotNull());
    }

    /// Returns whether INHERITS, which puts the parents' columns first, gives the old columns.
    private boolean keepsColumnOrder() {
        var order = new LinkedHashSet<String>();
        for (var parent : parents) {
            var now = UndoContext.counterpart(parent, past, today);
            UndoContext.columns(now == null ? parent : now).forEach(one -> order.add(one.name()));
        }
        columns().stream().filter(one -> isOwn(one.number())).forEach(one -> order.add(one.name()));
        return List.copyOf(order).equals(columns().stream().map(Column::name).toList());
    }

    private String templateName() {
        return UndoContext.name(past, table.namespace(), "ha_undrop_" + table.oid());
    }

    /// Surrounds CREATE TABLE with a short-lived first parent that has the columns in their order.
    /// ALTER TABLE … INHERIT would keep the order too, but would make all columns local.
    private String withTemplate(String template, String create) {
        var columns = columns().stream().map(one -> column(one, inheritsExpression(one)));
        return String.join(
                "; ",
                "CREATE UNLOGGED TABLE %s (%s)"
                        .formatted(template, columns.collect(Collectors.joining(", "))),
                create,
                alter("NO INHERIT " + template),
                "DROP TABLE " + template);
    }

    private boolean inheritsExpression(Column column) {
        return parents.stream()
                .map(parent -> parent.column(column.name()))
                .anyMatch(inherited ->
                        inherited != null
                                && inherited.isGenerated()
                                && Objects.equals(inherited.defaultText(), column.defaultText()));
    }

    private List<Column> columns() {
        return UndoContext.columns(table);
    }

    /// @param part the number of a column, or the oid of a check
    private boolean isOwn(int part) {
        return parents.isEmpty() || !table.inheritance().inheritedOnly().contains(part);
    }

    private String column(Column column, boolean hasExpression) {
        // A type or collation that still exists may have been renamed.
        var ofType = today.type(column.type()) == null ? past : today;
        var sql = new StringBuilder(quote(column.name())).append(' ');
        sql.append(context.typeName(ofType, column.type(), column.typmod()));
        sql.append("[]".repeat(Math.max(0, column.dimensions() - 1)));
        int collation = column.collation();
        if (collation != 0 && collation != CollationCatalog.of(past).ofType(column.type())) {
            var ofCollation = CollationCatalog.of(today).find(collation) == null ? past : today;
            sql.append(" COLLATE ").append(CollationCatalog.of(ofCollation).name(collation));
        }
        if (column.isGenerated() && hasExpression) {
            var expression = expression(requireNonNull(column.defaultText()));
            sql.append(" GENERATED ALWAYS AS (")
                    .append(expression)
                    .append(column.isVirtual() ? ") VIRTUAL" : ") STORED");
        }
        return sql.toString();
    }

    private static String notNull(NotNullConstraint constraint) {
        return "CONSTRAINT " + quote(constraint.name()) + " " + constraint.definition();
    }

    /// Makes the table logged, and creates its sequences.
    List<String> afterLoad() {
        var steps = new ArrayList<String>();
        if (!table.isUnlogged() && !table.isPartitioned()) {
            steps.add(alter("SET LOGGED"));
        }
        for (var sequence : sequences()) {
            steps.add(
                    sequence(sequence) + comment("SEQUENCE " + pastName(sequence), sequence.oid()));
        }
        return steps;
    }

    /// Returns the sequences that were dropped with the table.
    List<Relation> sequences() {
        return PastSequences.owned(past, table).stream()
                .filter(sequence -> today.relation(sequence.oid()) == null)
                .toList();
    }

    private String underRules(int version, String statement) {
        return "SET LOCAL %s = %d; %s; SET LOCAL %1$s = '%s'"
                .formatted(
                        DdlRules.SETTING,
                        version,
                        statement,
                        context.env().setting(DdlRules.SETTING));
    }

    private String sequence(Relation sequence) {
        var own = requireNonNull(sequence.sequence());
        var column = table.column(own.ownerColumn());
        var options =
                "START %d INCREMENT %d MINVALUE %d MAXVALUE %d CACHE %d%s"
                        .formatted(
                                own.start(),
                                own.increment(),
                                own.min(),
                                own.max(),
                                own.cache(),
                                own.isCycling() ? " CYCLE" : "");
        var full = pastName(sequence);
        if (own.isIdentity()) {
            var when = column.identity() == IdentityKind.ALWAYS ? "ALWAYS" : "BY DEFAULT";
            var add =
                    alter(
                            column,
                            "ADD GENERATED %s AS IDENTITY (SEQUENCE NAME %s %s)"
                                    .formatted(when, full, options));
            return table.isPartitioned()
                    ? underRules(column.bindsPartitions() ? 17 : 15, add)
                    : add;
        }
        return String.join(
                "; ",
                "CREATE %sSEQUENCE %s AS %s %s"
                        .formatted(
                                sequence.isUnlogged() ? "UNLOGGED " : "",
                                full,
                                context.typeName(past, own.type(), -1),
                                options),
                "ALTER SEQUENCE %s OWNER TO %s".formatted(full, role(table.owner())),
                "ALTER SEQUENCE %s OWNED BY %s.%s".formatted(full, name, quote(column.name())));
    }

    /// Adds what concerns no other table: defaults, checks, unique keys, indexes and comments.
    List<String> details() {
        var steps = new ArrayList<>(List.of(comment("TABLE " + name, table.oid())));
        columns().forEach(column -> steps.addAll(details(column)));
        NotNullConstraint.of(table).forEach(one -> steps.addAll(details(one)));
        for (var constraint : table.constraints()) {
            if (constraint.foreign() == null
                    && constraint.kind() != ConstraintKind.PRIMARY_KEY
                    && isOwn(constraint.oid())) {
                steps.add(constraint(constraint));
            }
        }
        for (var index : table.indexes()) {
            if (index.isValid() && table.constraintOf(index) == null) {
                steps.add(definitions.index(named, index) + indexDetails(index));
            }
        }
        var identity = table.replicaIdentity();
        var index = table.index(identity.index());
        switch (identity.kind()) {
            case DEFAULT -> {}
            case FULL, NOTHING -> steps.add(alter("REPLICA IDENTITY " + identity.kind()));
            case INDEX -> {
                var how = index == null ? "NOTHING" : "USING INDEX " + quote(index.name());
                steps.add(alter("REPLICA IDENTITY " + how));
            }
        }
        return steps;
    }

    private List<String> details(NotNullConstraint one) {
        var steps = new ArrayList<String>();
        // A parent that comes back too passes its constraint down again.
        boolean isPassedDown =
                !parents.isEmpty()
                        && !one.isLocal(past, table)
                        && parents.stream()
                                .allMatch(parent -> today.relation(parent.oid()) == null);
        if (one.details().isNotValid() && !isPassedDown) {
            steps.add("ALTER TABLE " + name + " ADD " + notNull(one));
        }
        if (!one.details().comment().isEmpty()) {
            steps.add(
                    comment(
                            "CONSTRAINT " + quote(one.name()) + " ON " + name,
                            one.details().comment()));
        }
        return steps;
    }

    private List<String> details(Column column) {
        var steps = new ArrayList<String>();
        var text = column.defaultText();
        if (!column.isGenerated() && text != null) {
            steps.add(alter(column, "SET DEFAULT " + texts.nodeTree(text, table, false)));
        } else if (text == null && !parents.isEmpty() && column.identity() == IdentityKind.NONE) {
            steps.add(alter(column, "DROP DEFAULT"));
        }
        for (var setting : column.settings().entrySet()) {
            var value = setting.getValue();
            var action =
                    switch (setting.getKey()) {
                        case "statistics" -> "STATISTICS " + value;
                        case "storage" -> "STORAGE " + STORAGES.get(value);
                        case "compression" -> "COMPRESSION " + value;
                        default -> "(" + ObjectDefinitions.options(Map.ofEntries(setting)) + ")";
                    };
            steps.add(alter(column, "SET " + action));
        }
        var object = "COLUMN " + name + "." + quote(column.name());
        steps.add(
                comment(past, object, BuiltInObjects.CLASS_RELATION, table.oid(), column.number()));
        return steps;
    }

    private String constraint(Constraint constraint) {
        var sql = addConstraint(name, constraint, definitions.constraint(table, constraint), past);
        var index = table.index(constraint.index());
        if (index == null) {
            return sql;
        }
        if (!index.options().isEmpty() && constraint.kind() != ConstraintKind.EXCLUSION) {
            var options = ObjectDefinitions.options(index.options());
            sql += "; ALTER INDEX %s SET (%s)".formatted(indexName(index), options);
        }
        return sql + indexDetails(index);
    }

    /// Adds a constraint to a table and its descendants, with the comment that it had.
    static String addConstraint(
            String table, Constraint constraint, String definition, CatalogView past) {
        var own = quote(constraint.name());
        var object = "CONSTRAINT " + own + " ON " + table;
        return "ALTER TABLE %s ADD CONSTRAINT %s %s".formatted(table, own, definition)
                + comment(past, object, BuiltInObjects.CLASS_CONSTRAINT, constraint.oid(), 0);
    }

    private String indexDetails(Index index) {
        boolean isClustered = table.flags().clusteredIndex() == index.oid();
        return comment("INDEX " + indexName(index), index.oid())
                + (isClustered ? "; " + alter("CLUSTER ON " + quote(index.name())) : "");
    }

    private String indexName(Index index) {
        return UndoContext.name(past, table.namespace(), index.name());
    }

    List<String> attach() {
        var parent = InheritanceTree.partitionedParent(past, table);
        if (parent == null || table.inheritance().isDetaching()) {
            return List.of();
        }
        var bound = texts.nodeTree(requireNonNull(InheritanceTables.bound(table)), table, false);
        return List.of(
                "ALTER TABLE ONLY %s ATTACH PARTITION %s %s"
                        .formatted(todaysName(parent), name, bound));
    }

    /// Creates the indexes of CREATE INDEX … ON ONLY that some partition still lacked. Before the
    /// partitions are attached, such an index would be valid, and be built for all of them.
    List<String> unfinishedIndexes() {
        return table.indexes().stream()
                .filter(index -> isUnfinished(table, index))
                .map(index -> definitions.index(named, index) + indexDetails(index))
                .toList();
    }

    private static boolean isUnfinished(Relation table, Index index) {
        return table.isPartitioned() && !index.isValid() && table.constraintOf(index) == null;
    }

    /// Attaches a partition's indexes to the unfinished ones of a parent that has come back too.
    List<String> attachIndexes() {
        var parent = InheritanceTree.partitionedParent(past, table);
        if (parent == null || today.relation(parent.oid()) != null) {
            return List.of();
        }
        var steps = new ArrayList<String>();
        for (var index : table.indexes()) {
            var whole = parent.index(table.inheritance().parentPart(index.oid()));
            if (whole != null && isUnfinished(parent, whole)) {
                var target = UndoContext.name(past, parent.namespace(), whole.name());
                steps.add("ALTER INDEX " + target + " ATTACH PARTITION " + indexName(index));
            }
        }
        return steps;
    }

    /// Creates the triggers. A partition has those of its parent already, but may have switched
    /// them on or off by itself.
    List<String> triggers() {
        var steps = new ArrayList<String>();
        for (var trigger : table.triggers()) {
            var object = "TRIGGER " + quote(trigger.name()) + " ON " + name;
            var comment = comment(past, object, BuiltInObjects.CLASS_TRIGGER, trigger.oid(), 0);
            if (table.inheritance().parentPart(trigger.oid()) != 0) {
                steps.add(firing(trigger) + comment);
            } else {
                boolean isUsual = trigger.enabled() == TriggerFiring.ORIGIN;
                var firing = isUsual ? "" : "; " + firing(trigger);
                steps.add(
                        underRules(
                                        trigger.runsAsWriter() ? 18 : 15,
                                        definitions.trigger(named, trigger))
                                + firing
                                + comment);
            }
        }
        return steps;
    }

    private String firing(Trigger trigger) {
        var action =
                switch (trigger.enabled()) {
                    case ORIGIN -> "ENABLE";
                    case DISABLED -> "DISABLE";
                    case REPLICA, ALWAYS -> "ENABLE " + trigger.enabled();
                };
        return alter(action + " TRIGGER " + quote(trigger.name()));
    }

    List<String> rowSecurity() {
        var security = table.rowSecurity();
        var steps = new ArrayList<String>();
        security.policies().forEach(policy -> steps.add(policy(policy)));
        if (security.isEnabled()) {
            steps.add(alter("ENABLE ROW LEVEL SECURITY"));
        }
        if (security.isForced()) {
            steps.add(alter("FORCE ROW LEVEL SECURITY"));
        }
        return steps;
    }

    /// Returns nothing for a policy whose roles have all been dropped.
    private String policy(RowSecurity.Policy policy) {
        if (PolicyText.roles(policy, today).isEmpty()) {
            return "";
        }
        var object = "POLICY " + quote(policy.name()) + " ON " + name;
        return "CREATE "
                + object
                + " "
                + PolicyText.clauses(policy, table, today, texts)
                + comment(past, object, BuiltInObjects.CLASS_POLICY, policy.oid(), 0);
    }

    List<String> statistics() {
        return ExtendedStatistics.of(past, table.oid()).stream().map(this::statistics).toList();
    }

    private String statistics(ExtendedStatistics old) {
        var object =
                "STATISTICS "
                        + UndoContext.name(definitions.catalog(), old.namespace(), old.name());
        return definitions.statistics(named, old)
                + "; ALTER %s SET STATISTICS %d".formatted(object, old.target())
                + comment(past, object, ExtendedStatistics.CLASS, old.oid(), 0)
                + "; ALTER %s OWNER TO %s".formatted(object, role(old.owner()));
    }

    /// Adds the table to the publications that listed it, and still exist.
    List<String> publications() {
        var steps = new ArrayList<String>();
        for (var publication : Publication.all(today)) {
            var member = publication.member(past, table.oid());
            if (member != null) {
                steps.add(
                        "ALTER PUBLICATION %s ADD TABLE ONLY %s%s"
                                .formatted(quote(publication.name()), name, restriction(member)));
            }
        }
        return steps;
    }

    private String restriction(PublicationMember member) {
        var columns = member.columns().stream().map(number -> quote(table.column(number).name()));
        var filter = member.rowFilter();
        return (member.columns().isEmpty()
                        ? ""
                        : columns.collect(Collectors.joining(", ", " (", ")")))
                + (filter == null ? "" : " WHERE (" + expression(filter) + ")");
    }

    private String alter(String action) {
        return "ALTER TABLE ONLY " + name + " " + action;
    }

    private String alter(Column column, String action) {
        return alter("ALTER " + quote(column.name()) + " " + action);
    }

    private String expression(String stored) {
        return texts.expression(stored, table, false);
    }

    private String role(int oid) {
        return GrantScript.role(today, oid);
    }

    private String pastName(Relation relation) {
        return UndoContext.name(past, relation);
    }

    private String todaysName(Relation relation) {
        var now = today.relation(relation.oid());
        return now == null ? pastName(relation) : UndoContext.name(today, now);
    }

    private String comment(String object, int relation) {
        return comment(past, object, BuiltInObjects.CLASS_RELATION, relation, 0);
    }

    /// Returns a statement to append to another, or nothing if the object had no comment.
    private static String comment(CatalogView past, String object, int kind, int oid, int column) {
        var text = past.comment(kind, oid, column);
        return text == null ? "" : comment(object, text);
    }

    private static String comment(String object, String text) {
        return "; COMMENT ON %s IS E'%s'"
                .formatted(object, text.replace("\\", "\\\\").replace("'", "''"));
    }
}
