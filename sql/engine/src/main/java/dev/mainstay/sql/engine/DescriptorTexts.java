package dev.mainstay.sql.engine;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.deparse.DeparseStyle;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.deparse.PartitionText;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.routine.RoutineExecutor;
import dev.mainstay.sql.service.ObjectDescriber;
import dev.mainstay.sql.service.StoredSqlDisplay;
import dev.mainstay.sql.system.InheritanceTables;
import dev.mainstay.sql.system.RuleAction;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats the SQL text stored in catalog descriptors for users, with names qualified as their
/// search path requires. One instance per session.
final class DescriptorTexts implements StoredSqlDisplay, ObjectDescriber {

    private static final String RETURN = "RETURN ";
    private static final String SELECT = "SELECT ";

    private static final String NO_NODE = "<>";
    private static final Pattern QUERY = Pattern.compile("[\\s(]*(SELECT|WITH|VALUES|RETURN)\\b");

    private final Env env;

    /// The catalog whose names are written, or null for the session's.
    private final @Nullable CatalogView names;

    DescriptorTexts(Env env) {
        this(env, null);
    }

    private DescriptorTexts(Env env, @Nullable CatalogView names) {
        this.env = env;
        this.names = names;
    }

    @Override
    public StoredSqlDisplay withNamesOf(CatalogView other) {
        return new DescriptorTexts(env, other);
    }

    private AnalyzerContext context() {
        return new AnalyzerContext(env.catalog(), env.formats());
    }

    private Analyzer analyzer() {
        return new Analyzer(context());
    }

    private Expr read(String sql, @Nullable Relation relation) {
        return analyzer().readForDeparse(sql, relation, DdlExpressionKind.CHECK, 0, -1);
    }

    private Deparser deparser(boolean isPretty) {
        var catalog = env.catalog();
        var style = isPretty ? DeparseStyle.PRETTY : DeparseStyle.PLAIN;
        return bound(
                Deparser.forUsers(catalog, names == null ? catalog : names, env.formats(), style));
    }

    /// Lets a deparser bind its calls if its text goes into a dump.
    private Deparser bound(Deparser deparser) {
        return env.session().backend().isDumping() ? deparser.forDump() : deparser;
    }

    @Override
    public String expression(String sql, @Nullable Relation relation, boolean isPretty) {
        return deparser(isPretty).expression(read(sql, relation), relation);
    }

    @Override
    public String nodeTree(String sql, @Nullable Relation relation, boolean isPretty) {
        if (sql.equals(NO_NODE)) {
            return "";
        }
        if (relation != null
                && relation.rowSecurity().policies().stream()
                        .anyMatch(policy -> policy.conditions().contains(sql))) {
            var query = Analyzer.forDefinitions(context()).readPolicyCondition(sql, relation);
            return deparser(isPretty)
                    .expression(Objects.requireNonNull(query.where), renamed(relation));
        }
        // `pg_class` shows the snapshot, which may still have a detached or dropped partition.
        for (var catalog : List.of(env.catalog(), env.catalog().ofSnapshot())) {
            var partition = InheritanceTables.partitionOf(sql, catalog);
            var parent =
                    partition == null
                            ? null
                            : InheritanceTree.partitionedParent(catalog, partition);
            if (partition != null && parent != null) {
                return new PartitionText(catalog, deparser(isPretty), parent)
                        .bound(requireNonNull(partition.inheritance().bound()));
            }
        }
        if (sql.isEmpty() || sql.startsWith(RuleAction.PREFIX) || QUERY.matcher(sql).lookingAt()) {
            throw SqlErrors.invalidParameter("input is a query, not an expression");
        }
        var column = relation == null ? null : onlyColumnWithDefault(sql, relation);
        if (column != null) {
            var value =
                    analyzer()
                            .readForDeparse(
                                    sql,
                                    relation,
                                    DdlExpressionKind.CHECK,
                                    column.type(),
                                    column.typmod());
            return deparser(isPretty).expression(value, renamed(relation));
        }
        try {
            // Defaults of parameters and expressions of an index are lists.
            var list = (Expr.Row) read("ROW(" + sql + ")", relation);
            return list.fields().stream()
                    .map(field -> deparser(isPretty).expression(field, relation))
                    .collect(Collectors.joining(", "));
        } catch (SqlException e) {
            return switch (e.state()) {
                case UNDEFINED_COLUMN -> domainCheck(sql, isPretty);
                case UNDEFINED_TABLE ->
                        throw SqlErrors.invalidParameter(
                                "expression contains variables of more than one relation");
                default -> throw e;
            };
        }
    }

    /// Returns a relation with the names that it and its columns have in [#names].
    private @Nullable Relation renamed(@Nullable Relation relation) {
        var other = names == null || relation == null ? null : names.relation(relation.oid());
        if (relation == null || other == null) {
            return relation;
        }
        var columns = new ArrayList<>(relation.columns());
        columns.replaceAll(column ->
                other.column(column.number()).isDropped()
                        ? column
                        : column.withName(other.column(column.number()).name()));
        return relation.withName(other.name()).withColumns(columns);
    }

    /// Returns the column that has this default or generation expression, or null if there is none
    /// or there are several. The column's type decides which casts the expression has.
    private static @Nullable Column onlyColumnWithDefault(String sql, Relation relation) {
        var found =
                relation.columns().stream()
                        .filter(column -> !column.isDropped() && sql.equals(column.defaultText()))
                        .toList();
        return found.size() == 1 ? found.getFirst() : null;
    }

    /// Formats the check of a domain, the only expression that can name something (VALUE) other
    /// than a column.
    private String domainCheck(String sql, boolean isPretty) {
        for (var object : env.catalog().objects(CatalogPrefix.TYPE)) {
            if (object instanceof UserType domain) {
                for (var check : domain.checks()) {
                    if (check.expression().equals(sql)) {
                        return check(domain, check, isPretty);
                    }
                }
            }
        }
        throw SqlErrors.invalidParameter("expression contains variables");
    }

    @Override
    public String key(String sql, Relation relation, boolean isPretty) {
        return deparser(isPretty).operand(read(sql, relation), relation);
    }

    @Override
    public String boundValues(Relation parent, List<PartitionBound.Datum> values) {
        return new PartitionText(env.catalog(), deparser(false), parent).values(values);
    }

    @Override
    public @Nullable String partitionConstraint(Relation partition) {
        var catalog = env.catalog();
        var conditions = new ArrayList<String>();
        for (var table : InheritanceTree.withAncestors(catalog, partition).reversed()) {
            var parent = InheritanceTree.partitionedParent(catalog, table);
            if (parent != null) {
                conditions.addAll(
                        new PartitionText(catalog, Deparser.forStorage(catalog), parent)
                                .conditions(requireNonNull(table.inheritance().bound())));
            }
        }
        return conditions.isEmpty()
                ? null
                : expression(String.join(" AND ", conditions), partition, false);
    }

    @Override
    public String check(UserType domain, UserType.Check check, boolean isPretty) {
        var condition =
                analyzer()
                        .readDomainCheckForDeparse(
                                check.expression(), domain.base(), domain.baseTypmod());
        return deparser(isPretty).expression(condition, null);
    }

    @Override
    public String body(Routine routine) {
        var deparser = deparser(false).ofFunction(routine);
        var source = routine.source();
        if (source.startsWith(RETURN)) {
            var query = analyze(SELECT + source.substring(RETURN.length()), routine).getFirst();
            return RETURN
                    + bound(Deparser.forUsers(env.catalog(), env.formats(), DeparseStyle.FLAT))
                            .ofFunction(routine)
                            .expression(query.targets.getFirst().expression(), null);
        }
        var text = new StringBuilder("BEGIN ATOMIC\n");
        for (var query : analyze(source, routine)) {
            text.append(deparser.statement(query)).append(";\n");
        }
        return text.append("END").toString();
    }

    private List<Query> analyze(String source, Routine routine) {
        var queries = new ArrayList<Query>();
        for (var statement : Parser.parseStored(source)) {
            var context =
                    new AnalyzerContext(
                            env.catalog(),
                            env.formats(),
                            routine.inputTypes(),
                            RoutineExecutor.parameters(routine, env.catalog()));
            queries.add(
                    Analyzer.forDefinitions(context).analyze((PreparableStmt) statement.stmt()));
        }
        return queries;
    }

    @Override
    public String triggerCondition(String sql, Relation table, boolean isPretty) {
        var condition = analyzer().readTriggerCondition(sql, table);
        return deparser(isPretty).triggerCondition(condition, table);
    }

    @Override
    public String view(Relation view, boolean isPretty) {
        var query = Analyzer.forDefinitions(context()).readView(view);
        var columns = view.columns().stream().map(Column::name).toList();
        return deparser(isPretty).query(query, List.copyOf(columns));
    }

    @Override
    public List<Origin> origins(Relation view, CatalogView catalog) {
        var query =
                Analyzer.forDefinitions(new AnalyzerContext(catalog, env.formats())).readView(view);
        return query.targets.stream()
                .map(target -> new Origin(target.sourceTable(), target.sourceColumn()))
                .toList();
    }

    @Override
    public @Nullable Set<Integer> writableColumns(Relation view) {
        return analyzer().writableColumns(view);
    }

    @Override
    public String describe(ObjectAddress object) {
        return new ObjectDescriptions(env.catalog()).of(object);
    }

    @Override
    public int collation(String sql, Relation relation) {
        return analyzer().collationOf(read(sql, relation), relation);
    }
}
