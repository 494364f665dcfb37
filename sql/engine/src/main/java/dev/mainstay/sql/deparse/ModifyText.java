package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.Command;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Writes INSERT, UPDATE, DELETE and MERGE, for the body of a function. The query must come from
/// `Analyzer.forDefinitions`, which leaves one target for each assignment that was written.
final class ModifyText {

    private final SqlWriter out;
    private final Query query;
    private final Iterator<String> overriding;

    ModifyText(SqlWriter out, Query query) {
        this.out = out;
        this.query = query;
        overriding = query.overriding.iterator();
    }

    /// Writes all but WITH and RETURNING.
    void write() {
        if (out.style.isIndented()) {
            out.indent(SqlWriter.CLAUSE);
            out.add(" ");
        }
        switch (query.command) {
            case INSERT -> insert();
            case UPDATE -> {
                table("UPDATE ", " ").add(" SET ");
                assignments(query.targets);
                FromText.write(out, " FROM ", query.from.subList(1, query.from.size()));
                condition(" WHERE ", 1, query.where);
            }
            case DELETE -> {
                table("DELETE FROM ", " ");
                FromText.write(out, " USING ", query.from.subList(1, query.from.size()));
                condition(" WHERE ", 1, query.where);
            }
            case MERGE -> merge();
            case SELECT -> throw new AssertionError();
        }
    }

    /// Writes the word RETURNING, and the aliases of OLD and NEW unless they are the usual ones.
    void beginReturning() {
        out.clause(" RETURNING", 1);
        var aliases = new StringJoiner(", ", " WITH (", ")").setEmptyValue("");
        alias("old", query.oldEntry, aliases);
        alias("new", query.newEntry, aliases);
        out.add(aliases.toString());
    }

    private void alias(String usual, int entry, StringJoiner aliases) {
        var name = entry == 0 ? usual : String.valueOf(out.query().table(entry));
        // In stored SQL, only an explicit alias wins over a parameter of the same name.
        if (!name.equals(usual) || (entry != 0 && out.style.isExact())) {
            aliases.add(usual.toUpperCase(Locale.ROOT) + " AS " + out.names.objects().quote(name));
        }
    }

    private Relation target() {
        return out.names.relation(DeparseLevel.relation(query.range.get(query.resultEntry - 1)));
    }

    private SqlWriter table(String verb, String beforeAlias) {
        boolean isOnly =
                query.command != Command.INSERT
                        && query.range.get(query.resultEntry - 1) instanceof RangeEntry.Table table
                        && table.isOnly();
        out.add(verb).add(isOnly ? "ONLY " : "").add(out.names.qualified(target(), false));
        var alias = String.valueOf(out.query().table(query.resultEntry));
        return alias.equals(target().name()) ? out : out.add(beforeAlias).name(alias);
    }

    private void condition(String word, int more, @Nullable Expr condition) {
        if (condition != null) {
            out.clause(word, more);
            ExpressionText.write(out, condition, false);
        }
    }

    private void insert() {
        table("INSERT INTO ", " AS ");
        var values = columns(query.targets);
        out.add(" ");
        switch (query.from.isEmpty()
                ? null
                : query.range.get(((FromItem.Entry) query.from.getFirst()).entry() - 1)) {
            case RangeEntry.Subquery select ->
                    QueryText.write(out, select.query(), List.of(), false);
            case RangeEntry.Values list -> QueryText.values(out, list.rows());
            case null, default -> values("", 2, values);
        }
        if (query.onConflict != null) {
            conflict(query.onConflict);
        }
    }

    /// Writes the columns of an INSERT and its OVERRIDING clause, and returns their values.
    private List<Expr> columns(List<Target> targets) {
        var values = new ArrayList<Expr>();
        for (var target : targets) {
            out.add(values.isEmpty() ? " (" : ", ");
            values.add(place(target));
        }
        var kind = overriding.next();
        out.add(values.isEmpty() ? "" : ")")
                .add(kind.isEmpty() ? "" : " OVERRIDING " + kind + " VALUE");
        return values;
    }

    private void values(String before, int more, List<Expr> values) {
        if (values.isEmpty()) {
            out.add(before + "DEFAULT VALUES");
            return;
        }
        out.clause(before + "VALUES (", more);
        for (int i = 0; i < values.size(); i++) {
            ExpressionText.writeItem(out.add(i == 0 ? "" : ", "), values.get(i), false);
        }
        out.add(")");
    }

    /// Writes a target's column with the fields and subscripts that are assigned, and returns the
    /// value.
    private Expr place(Target target) {
        out.name(target().column(target.attribute()).name());
        var value = target.expression();
        while (true) {
            switch (CastNode.withoutImplicit(value)) {
                case Expr.FieldStore store -> {
                    var row = Objects.requireNonNull(out.catalog().relationOfType(store.type()));
                    out.add(".").name(row.column(store.attributes().getFirst()).name());
                    value = store.values().getFirst();
                }
                case Expr.Subscript store when store.value() != null -> {
                    ExpressionText.subscripts(out, store);
                    value = store.value();
                }
                default -> {
                    return value;
                }
            }
        }
    }

    private void assignments(List<Target> targets) {
        for (int i = 0; i < targets.size(); i++) {
            out.add(i == 0 ? "" : ", ");
            var target = targets.get(i);
            @Nullable Expr[] value = {null};
            var place = out.capture(() -> value[0] = place(target));
            var assigned = Objects.requireNonNull(value[0]);
            var wrapper = sharedSubquery(assigned);
            if (wrapper == null) {
                ExpressionText.write(out.add(place + " = "), assigned, false);
                continue;
            }
            var source = (RangeEntry.Subquery) wrapper.range.getFirst();
            int number = ((Expr.Field) CastNode.withoutImplicit(assigned)).attribute();
            out.add(number == 1 ? "(" : "").add(place);
            if (number == source.columns().size()) {
                out.add(") = (");
                out.nested(wrapper, _ -> QueryText.write(out, source.query(), List.of(), false));
                out.add(")");
            }
        }
    }

    /// Returns the query in which the analyzer has wrapped the source of `SET (a, b) = (SELECT …)`,
    /// if the value is one of its columns; else null.
    private static @Nullable Query sharedSubquery(Expr value) {
        return CastNode.withoutImplicit(value) instanceof Expr.Field field
                        && field.row() instanceof Expr.SubLink link
                        && link.query().range.size() == 1
                        && link.query().range.getFirst() instanceof RangeEntry.Subquery source
                        && source.alias().equals("*SELECT*")
                ? link.query()
                : null;
    }

    private void conflict(Query.OnConflict conflict) {
        out.add(" ON CONFLICT");
        var inference = conflict.inference();
        if (inference != null) {
            var keys = new ArrayList<String>();
            query.arbiterColumns.forEach(
                    column -> keys.add(out.names.objects().quote(target().column(column).name())));
            out.unqualified(() -> {
                inference.expressions().forEach(key -> keys.add(key(key)));
                out.add("(" + String.join(", ", keys) + ")");
                condition(" WHERE ", 1, inference.where());
            });
        } else if (!conflict.indexes().isEmpty()) {
            out.add(" ON CONSTRAINT ")
                    .name(
                            Objects.requireNonNull(target().index(conflict.indexes().getFirst()))
                                    .name());
        }
        out.add(conflict.isUpdate() ? " DO UPDATE SET " : " DO NOTHING");
        assignments(conflict.assignments());
        condition(" WHERE ", 1, conflict.where());
    }

    private String key(Expr expression) {
        var text = out.capture(() -> ExpressionText.write(out, expression, false));
        return expression instanceof Expr.FunctionCall call && call.form() == Expr.Form.CALL
                ? text
                : "(" + text + ")";
    }

    private void merge() {
        table("MERGE INTO ", " ");
        var join = (FromItem.Join) query.from.getFirst();
        FromText.write(out, " USING ", List.of(join.left()));
        condition(" ON ", 2, join.condition());
        boolean hasBySource =
                query.mergeActions.stream().anyMatch(action -> !action.match().hasSource());
        for (var action : query.mergeActions) {
            out.clause(" WHEN ", 2);
            out.add(
                    switch (action.match()) {
                        case MATCHED -> "MATCHED";
                        case NOT_MATCHED_BY_SOURCE -> "NOT MATCHED BY SOURCE";
                        case NOT_MATCHED_BY_TARGET ->
                                hasBySource ? "NOT MATCHED BY TARGET" : "NOT MATCHED";
                    });
            condition(" AND ", 3, action.condition());
            out.clause(" THEN ", 3);
            switch (action.command()) {
                case INSERT -> {
                    out.add("INSERT");
                    values(" ", 4, columns(action.targets()));
                }
                case UPDATE -> {
                    out.add("UPDATE SET ");
                    assignments(action.targets());
                }
                case DELETE -> out.add("DELETE");
                case SELECT, MERGE -> out.add("DO NOTHING");
            }
        }
    }
}
