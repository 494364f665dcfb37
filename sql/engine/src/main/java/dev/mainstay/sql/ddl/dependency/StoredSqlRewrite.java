package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/// Keeps stored SQL valid across a rename. The constructor analyzes it with the old names, and
/// [#finish] writes it with the new ones.
public final class StoredSqlRewrite {

    private final DdlStatement ddl;
    private final CatalogSnapshot before;
    private final Map<Integer, Texts> texts = new HashMap<>();
    private final List<DomainTextRewrite> domains = new ArrayList<>();
    private final List<RoutineTextRewrite> routines = new ArrayList<>();
    private final List<PolicyTextRewrite> policies = new ArrayList<>();

    private final Map<Integer, Expr> rowFilters = new HashMap<>();
    private final Map<Integer, List<Expr>> statistics = new HashMap<>();

    /// One relation's analyzed SQL, keyed by [Relation.Reference#dependent]. An index's expressions
    /// come in their order, its predicate last.
    private record Texts(List<Query> definition, Map<Integer, List<Expr>> expressions) {}

    /// @param renamed the relation whose name or columns change
    public StoredSqlRewrite(DdlStatement ddl, int renamed) {
        this(ddl, renamed, false, mentioning(renamed, ddl.view()));
    }

    /// Prepares for a schema, type or routine that gets another name, or for an object that moves
    /// to another schema. The names of what belongs to the object change too.
    public static StoredSqlRewrite ofUsers(DdlStatement ddl, int oid) {
        var catalog = ddl.view();
        var named = new TreeSet<>(List.of(oid, Oids.REGTYPE));
        for (var object : catalog.mentioning(oid)) {
            switch (object) {
                case Relation relation -> {
                    named.addAll(
                            List.of(relation.oid(), relation.rowType(), relation.rowArrayType()));
                    relation.indexes().forEach(index -> named.add(index.oid()));
                }
                case UserType type -> named.addAll(List.of(type.oid(), type.array()));
                case Routine routine -> named.add(routine.oid());
                case UserOperator operator -> named.add(operator.oid());

                case Collation collation -> named.add(collation.oid());
                case Extension extension ->
                        ExtensionMembers.of(extension.oid())
                                .forEach(member -> named.add(member.oid()));
                default -> {}
            }
        }
        // Types and routines of older builds do not list all that they use.
        var users = new LinkedHashSet<>(catalog.objects(CatalogPrefix.TYPE));
        users.addAll(catalog.routines());
        users.addAll(ExtendedStatistics.all(catalog));
        users.addAll(catalog.objects(CatalogPrefix.PUBLICATION_MEMBER));
        named.forEach(each -> users.addAll(catalog.relationsMentioning(each)));
        return new StoredSqlRewrite(ddl, 0, false, users);
    }

    /// Prepares for a table that gains or loses columns, since views may list all its columns.
    public static StoredSqlRewrite ofViews(DdlStatement ddl, int table) {
        return new StoredSqlRewrite(ddl, table, true, mentioning(table, ddl.view()));
    }

    /// @param renamed 0 to rewrite all SQL of the candidates
    private StoredSqlRewrite(
            DdlStatement ddl,
            int renamed,
            boolean isOfViews,
            Collection<CatalogObject> candidates) {
        this.ddl = ddl;
        this.before = ddl.view();

        for (var object : candidates) {
            if (object instanceof UserType type
                    && type.kind() == TypeKind.DOMAIN
                    && (renamed == 0
                            || type.references().stream()
                                    .anyMatch(reference -> reference.object() == renamed)
                            || namesRowType(type.references(), renamed))) {
                domains.add(new DomainTextRewrite(type, analyzer()));
            }
        }
        for (var object : candidates) {
            if (object instanceof Routine routine
                    && RoutineTextRewrite.concerns(routine)
                    && (!isOfViews
                            || namesRelation(routine.references(), renamed)
                            || namesRowType(routine.references(), renamed))) {
                routines.add(new RoutineTextRewrite(ddl, routine));
            }
        }
        candidates.forEach(this::readPolicies);
        candidates.forEach(this::readRowFilter);
        for (var object : candidates) {
            if (object instanceof ExtendedStatistics one
                    && (!isOfViews || namesRowType(one.references(), renamed))) {
                readStatistics(one);
            }
            if (!(object instanceof Relation relation)) {
                continue;
            }
            boolean isConcerned =
                    renamed == 0
                            ? !relation.references().isEmpty()
                            : namesRelation(relation.references(), renamed);
            boolean isOtherView = relation.definition() != null && relation.oid() != renamed;
            if ((isConcerned && (!isOfViews || isOtherView))
                    || (relation.oid() != renamed
                            && namesRowType(relation.references(), renamed))) {
                texts.put(relation.oid(), read(relation));
            }
        }
    }

    /// Returns the objects that may name a relation or its row type.
    private static Collection<CatalogObject> mentioning(int oid, CatalogSnapshot before) {
        var relation = Objects.requireNonNull(before.relation(oid));
        var found = new LinkedHashSet<>(before.mentioning(oid));
        found.addAll(before.mentioning(relation.rowType()));
        found.addAll(before.mentioning(relation.rowArrayType()));
        return found;
    }

    private static boolean namesRelation(List<Relation.Reference> references, int oid) {
        return references.stream()
                .anyMatch(used ->
                        used.object() == oid && used.catalog() == BuiltInObjects.CLASS_RELATION);
    }

    /// Returns whether the references include a table's row type. A cast to it spells out the
    /// table's name, and a value for each column.
    private boolean namesRowType(List<Relation.Reference> references, int table) {
        for (var reference : references) {
            var type =
                    reference.catalog() == BuiltInObjects.CLASS_TYPE
                            ? before.type(reference.object())
                            : null;
            var element = type != null && type.isArray() ? before.type(type.element()) : type;
            if (element != null && table != 0 && element.relation() == table) {
                return true;
            }
        }
        return false;
    }

    private Analyzer analyzer() {
        return Analyzer.forDefinitions(ddl.analyzer());
    }

    private void readPolicies(CatalogObject object) {
        if (object instanceof Relation table && !table.rowSecurity().policies().isEmpty()) {
            policies.add(new PolicyTextRewrite(table, analyzer()));
        }
    }

    private void readRowFilter(CatalogObject object) {
        if (object instanceof PublicationMember member && member.rowFilter() != null) {
            var table = Objects.requireNonNull(before.relation(member.object()));
            rowFilters.put(
                    member.oid(),
                    read(member.rowFilter(), table, DdlExpressionKind.PUBLICATION_WHERE));
        }
    }

    private void writeRowFilter(int oid, Expr filter) {
        var member = PublicationMember.find(ddl.view(), oid);
        if (member != null) {
            var text = deparser().expression(filter, ddl.view().relation(member.object()));
            if (!text.equals(member.rowFilter())) {
                ddl.put(member.withRowFilter(text));
            }
        }
    }

    private void readStatistics(ExtendedStatistics object) {
        var table = before.relation(object.table());
        if (table != null) {
            statistics.put(
                    object.oid(),
                    object.expressions().stream()
                            .map(text -> read(text, table, DdlExpressionKind.STATISTICS))
                            .toList());
        }
    }

    private void writeStatistics(int oid, List<Expr> expressions) {
        var object = ExtendedStatistics.find(ddl.view(), oid);
        if (object != null) {
            var table = ddl.view().relation(object.table());
            var written =
                    expressions.stream().map(one -> deparser().expression(one, table)).toList();
            if (!written.equals(object.expressions())) {
                ddl.put(object.withExpressions(written));
            }
        }
    }

    private Texts read(Relation relation) {
        var definition = new ArrayList<Query>();
        if (relation.definition() != null) {
            definition.add(analyzer().readView(relation));
        }
        var expressions = new HashMap<Integer, List<Expr>>();
        for (var column : relation.columns()) {
            var value = column.defaultText();
            if (value != null) {
                var kind =
                        column.isGenerated()
                                ? DdlExpressionKind.GENERATED
                                : DdlExpressionKind.DEFAULT;
                expressions.put(column.number(), List.of(read(value, relation, kind)));
            }
        }
        for (var constraint : relation.constraints()) {
            var check = constraint.expression();
            if (check != null) {
                expressions.put(
                        constraint.oid(), List.of(read(check, relation, DdlExpressionKind.CHECK)));
            }
        }
        for (var trigger : relation.triggers()) {
            var condition = trigger.condition();
            if (condition != null) {
                var read = analyzer().readTriggerCondition(condition, relation);
                expressions.put(trigger.oid(), List.of(read));
            }
        }
        relation.indexes().forEach(index -> expressions.put(index.oid(), read(relation, index)));
        var key = relation.inheritance().key();
        if (key != null) {
            expressions.put(
                    relation.oid(),
                    key.parts().stream()
                            .map(Part::expression)
                            .filter(Objects::nonNull)
                            .map(text -> read(text, relation, DdlExpressionKind.INDEX))
                            .toList());
        }
        return new Texts(definition, expressions);
    }

    private List<Expr> read(Relation relation, Index index) {
        var found = new ArrayList<Expr>();
        for (var part : index.parts()) {
            var expression = part.expression();
            if (expression != null) {
                found.add(read(expression, relation, DdlExpressionKind.INDEX));
            }
        }
        var predicate = index.predicate();
        if (predicate != null) {
            found.add(read(predicate, relation, DdlExpressionKind.INDEX_PREDICATE));
        }
        return found;
    }

    private Expr read(String text, Relation relation, DdlExpressionKind kind) {
        return analyzer().readForDeparse(text, relation, kind, 0, -1);
    }

    /// Stores the SQL with the new names.
    public void finish() {
        for (var rewrite : domains) {
            var domain = ddl.view().userType(rewrite.oid());
            var written = domain == null ? null : rewrite.write(domain, deparser());
            if (written != null && !written.equals(domain)) {
                ddl.put(written);
            }
        }
        for (var rewrite : routines) {
            var routine = ddl.view().routine(rewrite.oid());
            var written = routine == null ? null : rewrite.write(routine, deparser());
            if (written != null && !written.equals(routine)) {
                ddl.put(written);
            }
        }
        policies.forEach(rewrite -> rewrite.write(ddl, deparser()));
        rowFilters.forEach(this::writeRowFilter);
        statistics.forEach(this::writeStatistics);
        texts.forEach((oid, known) -> {
            var relation = ddl.view().relation(oid);
            if (relation != null) {
                var draft = new RelationDraft(relation);
                write(draft, known);
                if (!isSame(draft.build(), relation)) {
                    // The SQL keeps its meaning, so readers and writers need not wait.
                    ddl.locks.lock(relation, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
                    ddl.put(draft.build());
                }
            }
        });
    }

    private static boolean isSame(Relation now, Relation before) {
        return now.columns().equals(before.columns())
                && now.indexes().equals(before.indexes())
                && now.constraints().equals(before.constraints())
                && now.triggers().equals(before.triggers())
                && now.inheritance().equals(before.inheritance())
                && String.valueOf(now.definition()).equals(String.valueOf(before.definition()));
    }

    private void write(RelationDraft draft, Texts known) {
        var deparser = deparser();
        var relation = draft.build();
        for (var query : known.definition) {
            var names = draft.columns.stream().map(Column::name).toList();
            draft.definition = deparser.query(query, names);
        }
        draft.columns.replaceAll(column -> {
            var value = known.expressions.get(column.number());
            if (value == null || column.defaultText() == null) {
                return column;
            }
            return column.withDefaultText(deparser.expression(value.getFirst(), relation));
        });
        draft.constraints.replaceAll(constraint -> {
            var check = known.expressions.get(constraint.oid());
            return check == null
                    ? constraint
                    : constraint.withExpression(deparser.expression(check.getFirst(), relation));
        });
        draft.triggers.replaceAll(trigger -> {
            var condition = known.expressions.get(trigger.oid());
            return condition == null
                    ? trigger
                    : trigger.with(
                            trigger.name(),
                            deparser.triggerCondition(condition.getFirst(), relation),
                            trigger.enabled());
        });
        writeKey(draft, known.expressions.getOrDefault(draft.oid, List.of()).iterator());
        draft.indexes.replaceAll(index -> {
            var written =
                    known.expressions.getOrDefault(index.oid(), List.of()).stream()
                            .map(e -> deparser.expression(e, relation))
                            .toList();
            return written.isEmpty() ? index : withTexts(index, written);
        });
    }

    private void writeKey(RelationDraft draft, Iterator<Expr> expressions) {
        var key = draft.partitionKey;
        if (key != null) {
            draft.partitionKey =
                    new PartitionKey(
                            key.strategy(),
                            key.parts().stream()
                                    .map(part ->
                                            part.expression() == null
                                                    ? part
                                                    : part.withSource(
                                                            0,
                                                            deparser()
                                                                    .expression(
                                                                            expressions.next(),
                                                                            draft.build())))
                                    .toList());
        }
    }

    private Deparser deparser() {
        return ddl.deparser(before);
    }

    private static Index withTexts(Index index, List<String> texts) {
        var parts = new ArrayList<Part>();
        int next = 0;
        for (var part : index.parts()) {
            if (part.expression() == null) {
                parts.add(part);
            } else {
                parts.add(part.withColumn(0).withExpression(texts.get(next)));
                next++;
            }
        }
        return index.withParts(parts)
                .withPredicate(index.predicate() == null ? null : texts.getLast());
    }
}
