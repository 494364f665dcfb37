package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.system.ObjectDependencies;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One piece of SQL that the catalog stores, such as the query of a view or a column's default.
/// [#map] is the only list of the places that have such text.
public record StoredText(Place place, String sql, Form form) {

    /// Where a text is stored.
    ///
    /// @param part the object that messages name for the text
    /// @param number tells the texts of one part apart
    public record Place(ObjectAddress part, int number) {}

    /// How a text is analyzed and written.
    public sealed interface Form {}

    /// @param table the oid of the relation whose columns the expression may use, or 0
    /// @param type the type to which the value is assigned, or 0
    private record Value(int table, DdlExpressionKind kind, int type, int typmod) implements Form {}

    private record DomainCheck(int type, int typmod) implements Form {}

    private record TriggerCondition(Relation table) implements Form {}

    private record PolicyCondition(Relation table) implements Form {}

    private record View(Relation view) implements Form {}

    private record Body(Routine routine) implements Form {}

    /// An analyzed text: the queries of a view or a body, or else one expression.
    public record Analyzed(List<Query> queries, List<Expr> expressions) {

        private Analyzed(Expr expression) {
            this(List.of(), List.of(expression));
        }
    }

    public Analyzed analyze(AnalyzerContext context) {
        var analyzer = Analyzer.forDefinitions(context);
        return switch (form) {
            case Value(int table, var kind, int type, int typmod) ->
                    new Analyzed(
                            analyzer.readForDeparse(
                                    sql, context.catalog().relation(table), kind, type, typmod));
            case DomainCheck(int type, int typmod) ->
                    new Analyzed(analyzer.readDomainCheckForDeparse(sql, type, typmod));
            case TriggerCondition(var table) ->
                    new Analyzed(analyzer.readTriggerCondition(sql, table));
            case PolicyCondition(var table) ->
                    new Analyzed(
                            Objects.requireNonNull(analyzer.readPolicyCondition(sql, table).where));
            case View(var view) -> new Analyzed(List.of(analyzer.readView(view)), List.of());
            case Body(var routine) -> new Analyzed(StandardBody.read(routine, context), List.of());
        };
    }

    /// Returns the SQL for this place of what was analyzed there in an earlier catalog.
    public String write(Analyzed analyzed, Deparser deparser, CatalogView catalog) {
        var expressions = analyzed.expressions();
        return switch (form) {
            case Value value ->
                    deparser.expression(expressions.getFirst(), catalog.relation(value.table()));
            case DomainCheck _ -> deparser.expression(expressions.getFirst(), null);
            case TriggerCondition(var table) ->
                    deparser.triggerCondition(expressions.getFirst(), table);
            case PolicyCondition(var table) -> deparser.expression(expressions.getFirst(), table);
            case View(var view) ->
                    deparser.query(
                            analyzed.queries().getFirst(),
                            view.columns().stream().map(Column::name).toList());
            case Body _ ->
                    StandardBody.write(analyzed.queries(), StandardBody.isReturn(sql), deparser);
        };
    }

    public boolean isOfPolicy() {
        return form instanceof PolicyCondition;
    }

    /// Returns the texts of an object.
    public static List<StoredText> of(CatalogObject object) {
        var texts = new ArrayList<StoredText>();
        var _ =
                map(
                        object,
                        text -> {
                            texts.add(text);
                            return text.sql;
                        });
        return texts;
    }

    /// Returns the object with each text replaced, or null if no text has changed.
    public static @Nullable CatalogObject map(
            CatalogObject object, Function<StoredText, String> replacement) {
        var mapper = new Mapper(replacement);
        CatalogObject mapped =
                switch (object) {
                    case Relation relation -> mapper.relation(relation);
                    case UserType type -> mapper.domain(type);
                    case Routine routine -> mapper.routine(routine);
                    case ExtendedStatistics statistics -> mapper.statistics(statistics);
                    case PublicationMember member -> mapper.member(member);
                    default -> object;
                };
        return mapper.hasChanged ? mapped : null;
    }

    /// Replaces the texts of one object.
    private static final class Mapper {

        private final Function<StoredText, String> replacement;
        private boolean hasChanged;

        Mapper(Function<StoredText, String> replacement) {
            this.replacement = replacement;
        }

        private String text(Place place, String sql, Form form) {
            var replaced = replacement.apply(new StoredText(place, sql, form));
            hasChanged |= !replaced.equals(sql);
            return replaced;
        }

        private @Nullable String optional(Place place, @Nullable String sql, Form form) {
            return sql == null ? null : text(place, sql, form);
        }

        private static Place place(int catalog, int oid, int number) {
            return new Place(new ObjectAddress(catalog, oid, 0), number);
        }

        private static Value over(int table, DdlExpressionKind kind) {
            return new Value(table, kind, 0, -1);
        }

        Relation relation(Relation relation) {
            int oid = relation.oid();
            var draft = new RelationDraft(relation);
            draft.definition =
                    optional(
                            place(BuiltInObjects.CLASS_RELATION, oid, 0),
                            relation.definition(),
                            new View(relation));
            draft.columns.replaceAll(column -> column(relation, column));
            draft.constraints.replaceAll(constraint ->
                    constraint.withExpression(
                            optional(
                                    place(BuiltInObjects.CLASS_CONSTRAINT, constraint.oid(), 0),
                                    constraint.expression(),
                                    over(oid, DdlExpressionKind.CHECK))));
            draft.triggers.replaceAll(trigger ->
                    trigger.with(
                            trigger.name(),
                            optional(
                                    place(BuiltInObjects.CLASS_TRIGGER, trigger.oid(), 0),
                                    trigger.condition(),
                                    new TriggerCondition(relation)),
                            trigger.enabled()));
            draft.indexes.replaceAll(index ->
                    index.withParts(parts(oid, index.oid(), index.parts()))
                            .withPredicate(
                                    optional(
                                            place(BuiltInObjects.CLASS_RELATION, index.oid(), 0),
                                            index.predicate(),
                                            over(oid, DdlExpressionKind.INDEX_PREDICATE))));
            var key = draft.partitionKey;
            if (key != null) {
                draft.partitionKey = new PartitionKey(key.strategy(), parts(oid, oid, key.parts()));
            }
            for (var policy : relation.rowSecurity().policies()) {
                var form = new PolicyCondition(relation);
                draft.rowSecurity =
                        draft.rowSecurity.with(
                                policy.withConditions(
                                        optional(
                                                new Place(policy.address(), 0),
                                                policy.using(),
                                                form),
                                        optional(
                                                new Place(policy.address(), 1),
                                                policy.check(),
                                                form)));
            }
            return hasChanged ? draft.build() : relation;
        }

        private Column column(Relation relation, Column column) {
            var sql = column.defaultText();
            if (sql == null) {
                return column;
            }
            var kind =
                    column.isGenerated() ? DdlExpressionKind.GENERATED : DdlExpressionKind.DEFAULT;
            return column.withDefaultText(
                    text(
                            new Place(
                                    ObjectDependencies.columnDefault(relation, column.number()), 0),
                            sql,
                            new Value(relation.oid(), kind, column.type(), column.typmod())));
        }

        /// @param owner the oid of an index, or of the table for its partition key
        private List<Index.Part> parts(int table, int owner, List<Index.Part> parts) {
            var mapped = new ArrayList<Index.Part>();
            for (var part : parts) {
                mapped.add(
                        part.withExpression(
                                optional(
                                        place(
                                                BuiltInObjects.CLASS_RELATION,
                                                owner,
                                                mapped.size() + 1),
                                        part.expression(),
                                        over(table, DdlExpressionKind.INDEX))));
            }
            return mapped;
        }

        UserType domain(UserType domain) {
            var value =
                    optional(
                            place(BuiltInObjects.CLASS_TYPE, domain.oid(), 0),
                            domain.defaultText(),
                            new Value(
                                    0,
                                    DdlExpressionKind.DEFAULT,
                                    domain.base(),
                                    domain.baseTypmod()));
            var checks = new ArrayList<UserType.Check>();
            for (var check : domain.checks()) {
                var sql =
                        text(
                                place(BuiltInObjects.CLASS_CONSTRAINT, check.oid(), 0),
                                check.expression(),
                                new DomainCheck(domain.base(), domain.baseTypmod()));
                checks.add(new UserType.Check(check.oid(), check.name(), sql, check.isValidated()));
            }
            return domain.withDefaultText(value).withChecks(checks);
        }

        Routine routine(Routine routine) {
            var parameters = new ArrayList<Routine.Parameter>();
            for (var one : routine.parameters()) {
                var value =
                        optional(
                                place(
                                        BuiltInObjects.CLASS_PROCEDURE,
                                        routine.oid(),
                                        parameters.size() + 1),
                                one.defaultText(),
                                new Value(0, DdlExpressionKind.DEFAULT, one.type(), -1));
                parameters.add(new Routine.Parameter(one.name(), one.mode(), one.type(), value));
            }
            var source =
                    routine.isStandard()
                            ? text(
                                    place(BuiltInObjects.CLASS_PROCEDURE, routine.oid(), 0),
                                    routine.source(),
                                    new Body(routine))
                            : routine.source();
            return routine.withParameters(parameters).withSource(source);
        }

        ExtendedStatistics statistics(ExtendedStatistics statistics) {
            var mapped = new ArrayList<String>();
            for (var sql : statistics.expressions()) {
                mapped.add(
                        text(
                                place(ExtendedStatistics.CLASS, statistics.oid(), mapped.size()),
                                sql,
                                over(statistics.table(), DdlExpressionKind.STATISTICS)));
            }
            return statistics.withExpressions(mapped);
        }

        PublicationMember member(PublicationMember member) {
            var sql = member.rowFilter();
            return sql == null
                    ? member
                    : member.withRowFilter(
                            text(
                                    place(BuiltInObjects.CLASS_PUBLICATION_TABLE, member.oid(), 0),
                                    sql,
                                    over(member.object(), DdlExpressionKind.PUBLICATION_WHERE)));
        }
    }
}
