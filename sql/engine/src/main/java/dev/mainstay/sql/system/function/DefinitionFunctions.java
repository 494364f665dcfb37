package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.StoredSqlDisplay;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.type.Oids;
import org.jspecify.annotations.Nullable;

/// `pg_get_indexdef` and the other functions that show an object's definition as SQL.
final class DefinitionFunctions {

    private DefinitionFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("pg_get_indexdef", (call, index) -> index(call, oid(index), 0, false))
                .many(
                        "pg_get_indexdef_ext",
                        (call, a) -> index(call, oid(a[0]), number(a[1]), isTrue(a[2])))
                .one("pg_get_constraintdef", (call, id) -> constraint(call, oid(id), false))
                .two(
                        "pg_get_constraintdef_ext",
                        (call, id, pretty) -> constraint(call, oid(id), isTrue(pretty)))
                .two("pg_get_expr", (call, text, on) -> expression(call, text, oid(on), false))
                .many(
                        "pg_get_expr_ext",
                        (call, a) -> expression(call, a[0], oid(a[1]), isTrue(a[2])))
                .one("pg_get_viewdef", (call, view) -> view(call, oid(view), false))
                .two(
                        "pg_get_viewdef_ext",
                        (call, view, pretty) -> view(call, oid(view), isTrue(pretty)))
                .two("pg_get_viewdef_wrap", (call, view, _) -> view(call, oid(view), true))
                .one("pg_get_viewdef_name", (call, name) -> view(call, named(call, name), false))
                .two(
                        "pg_get_viewdef_name_ext",
                        (call, name, pretty) -> view(call, named(call, name), isTrue(pretty)))
                .one("pg_get_ruledef", (call, rule) -> rule(call, oid(rule)))
                .two("pg_get_ruledef_ext", (call, rule, _) -> rule(call, oid(rule)));
        StatisticsDefinition.register(builtins);
        builtins.one("pg_get_triggerdef", (call, id) -> trigger(call, oid(id), false))
                .two(
                        "pg_get_triggerdef_ext",
                        (call, id, pretty) -> trigger(call, oid(id), isTrue(pretty)));
    }

    private static boolean isTrue(@Nullable Object value) {
        return value instanceof Boolean truth && truth;
    }

    private static int number(@Nullable Object value) {
        return value instanceof Integer number ? number : 0;
    }

    private static int named(CallSite call, @Nullable Object name) {
        return (int) call.env().formats().names().oid(Oids.REGCLASS, String.valueOf(name));
    }

    private static StoredSqlDisplay texts(CallSite call) {
        return call.env().engine().storedSql();
    }

    private static @Nullable Object index(CallSite call, int oid, int column, boolean isPretty) {
        var table = call.env().catalog().tableOfIndex(oid);
        var index = table == null ? null : table.index(oid);
        if (table == null || index == null) {
            return null;
        }
        var definition =
                new IndexDefinition(call.env().catalog(), texts(call), table, index, isPretty);
        return column == 0 ? definition.statement() : definition.column(column);
    }

    private static @Nullable Object constraint(CallSite call, int oid, boolean isPretty) {
        CatalogView catalog = call.env().catalog();
        var notNull = NotNullConstraint.find(catalog, oid);
        if (notNull != null) {
            return notNull.definition();
        }
        for (var object : catalog.mentioning(oid)) {
            if (object instanceof Relation relation) {
                for (var constraint : relation.constraints()) {
                    if (constraint.oid() == oid) {
                        return new ConstraintDefinition(catalog, texts(call), isPretty)
                                .of(relation, constraint);
                    }
                }
            } else if (object instanceof UserType type) {
                for (var check : type.checks()) {
                    if (check.oid() == oid) {
                        return "CHECK ("
                                + texts(call).check(type, check, isPretty)
                                + ")"
                                + (check.isValidated() ? "" : " NOT VALID");
                    }
                }
            }
        }
        return null;
    }

    private static @Nullable Object trigger(CallSite call, int oid, boolean isPretty) {
        CatalogView catalog = call.env().catalog();
        for (var relation : catalog.relationsMentioning(oid)) {
            for (var trigger : relation.triggers()) {
                if (trigger.oid() == oid) {
                    return new TriggerDefinition(catalog, texts(call), isPretty)
                            .of(relation, trigger);
                }
            }
        }
        return null;
    }

    private static @Nullable Object expression(
            CallSite call, @Nullable Object text, int relation, boolean isPretty) {
        var table = call.env().catalog().relation(relation);
        return relation != 0 && table == null
                ? null
                : texts(call).nodeTree(String.valueOf(text), table, isPretty);
    }

    private static @Nullable Object view(CallSite call, int oid, boolean isPretty) {
        var view = call.env().catalog().relation(oid);
        return view == null || view.definition() == null
                ? null
                : texts(call).view(view, isPretty) + ";";
    }

    private static @Nullable Object rule(CallSite call, int oid) {
        for (var relation : call.env().catalog().relationsMentioning(oid)) {
            if (relation.definition() != null
                    && ObjectDependencies.rule(relation).object() == oid) {
                var schema = call.env().catalog().namespace(relation.namespace());
                return "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO "
                        + call.env().catalog().quote(schema == null ? "" : schema.name())
                        + "."
                        + call.env().catalog().quote(relation.name())
                        + " DO INSTEAD "
                        + texts(call).view(relation, false)
                        + ";";
            }
        }
        return null;
    }
}
