package dev.mainstay.sql.query;

import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Behavior;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the forms of SQL/JSON as PostgreSQL does, for the deparser and for EXPLAIN.
public final class SqlJsonSyntax {

    /// The receiver of the text, which also writes the parts that are not SQL/JSON.
    public interface Output {
        void add(String text);

        void expression(Expr expression, boolean showsImplicit);

        /// Writes `value` and `test` as a predicate, with the parentheses that they need.
        void predicate(Expr value, String test, Expr whole);

        /// Writes a constant without its type.
        void literal(Expr.Const constant);

        void type(int type, int typmod);

        boolean isString(int type);

        void orderBy(List<Expr.SortKey> keys);

        void window(Expr.WindowCall call);

        /// Begins a line, after changing the indentation by so many levels.
        void line(int levels);
    }

    private final Output out;
    private final Expr.FunctionCall call;
    private final SqlJsonForm form;
    private final JsonOptions options;
    private final List<Expr> arguments;

    private SqlJsonSyntax(Output out, Expr.FunctionCall call) {
        this.out = out;
        this.call = call;
        form = Objects.requireNonNull(SqlJsonCalls.form(call));
        options = SqlJsonCalls.options(call);
        arguments = call.arguments();
    }

    /// Writes a call for which [SqlJsonCalls#form] is not null.
    public static void write(Output out, Expr call) {
        new SqlJsonSyntax(out, (Expr.FunctionCall) call).write();
    }

    private void write() {
        switch (form) {
            case IS_JSON -> {
                var kind =
                        word(Flag.IS_SCALAR, " SCALAR")
                                + word(Flag.IS_ARRAY, " ARRAY")
                                + word(Flag.IS_OBJECT, " OBJECT");
                out.predicate(arguments.get(1), " IS JSON" + kind + uniqueKeys(), call);
            }
            case FORMAT -> {
                out.expression(arguments.get(1), false);
                out.add(" FORMAT JSON" + word(Flag.ENCODING, " ENCODING UTF8"));
            }
            case EXISTS, VALUE, QUERY -> query();
            case OBJECT, ARRAY, PARSE, SCALAR, SERIALIZE ->
                    constructor(arguments.subList(1, arguments.size()), List.of());
            case OBJECTAGG, ARRAYAGG -> aggregate(arguments.get(1));
            case TABLE -> table();
            case TABLE_PATH -> {
                out.add("NESTED PATH ");
                namedPath();
                columns(0);
            }
            case TABLE_COLUMN -> column();
        }
    }

    private String word(Flag flag, String text) {
        return options.has(flag) ? text : "";
    }

    private String uniqueKeys() {
        return word(Flag.UNIQUE_KEYS, " WITH UNIQUE KEYS");
    }

    private String name(int index) {
        return IdentifierQuoting.quote((String) SqlJsonCalls.constant(call, index));
    }

    private void constructor(List<Expr> values, List<Expr.SortKey> order) {
        boolean isObject = form == SqlJsonForm.OBJECT || form == SqlJsonForm.OBJECTAGG;
        boolean isArray = form == SqlJsonForm.ARRAY || form == SqlJsonForm.ARRAYAGG;
        out.add(form.keyword() + "(");
        for (int i = 0; i < values.size(); i++) {
            out.add(i == 0 ? "" : isObject && i % 2 == 1 ? " : " : ", ");
            out.expression(values.get(i), true);
        }
        if (!order.isEmpty()) {
            out.add(" ORDER BY ");
            out.orderBy(order);
        }
        boolean isAbsent = options.has(Flag.ABSENT_ON_NULL);
        out.add(isObject && isAbsent ? " ABSENT ON NULL" : "");
        out.add(isArray && !isAbsent ? " NULL ON NULL" : "");
        out.add(uniqueKeys());
        if (form != SqlJsonForm.PARSE && form != SqlJsonForm.SCALAR) {
            returning();
        }
        out.add(")");
    }

    private void returning() {
        out.add(" RETURNING ");
        out.type(call.type(), call.typmod());
    }

    private void aggregate(Expr inner) {
        switch (inner) {
            case Expr.AggregateCall plain -> {
                constructor(plain.arguments(), plain.order());
                filter(plain.filter());
            }
            case Expr.WindowCall windowed -> {
                constructor(windowed.arguments(), List.of());
                filter(windowed.filter());
                out.add(" OVER ");
                out.window(windowed);
            }
            // In a plan, another step has computed the aggregate.
            default -> out.expression(inner, false);
        }
    }

    private void filter(@Nullable Expr condition) {
        if (condition != null) {
            out.add(" FILTER (WHERE ");
            out.expression(condition, false);
            out.add(")");
        }
    }

    private void query() {
        out.add(form.keyword() + "(");
        out.expression(arguments.get(1), true);
        out.add(", ");
        path(2);
        for (int i = SqlJsonForm.AFTER_DEFAULTS; i < arguments.size(); i += 2) {
            out.add(i == SqlJsonForm.AFTER_DEFAULTS ? " PASSING " : ", ");
            variable(i);
        }
        if (form != SqlJsonForm.EXISTS) {
            returning();
        }
        queryClauses(form);
        out.add(")");
    }

    private void variable(int index) {
        out.expression(arguments.get(index + 1), true);
        out.add(" AS " + name(index));
    }

    private void path(int index) {
        if (arguments.get(index) instanceof Expr.Const constant) {
            out.literal(constant);
        } else {
            out.expression(arguments.get(index), false);
        }
    }

    private void queryClauses(SqlJsonForm kind) {
        if (kind == SqlJsonForm.QUERY) {
            var wrapper =
                    options.has(Flag.CONDITIONAL_WRAPPER)
                            ? " WITH CONDITIONAL"
                            : " WITH UNCONDITIONAL";
            out.add((options.has(Flag.WRAPPER) ? wrapper : " WITHOUT") + " WRAPPER");
            out.add(options.has(Flag.OMIT_QUOTES) ? " OMIT QUOTES" : " KEEP QUOTES");
        }
        var usual = kind == SqlJsonForm.EXISTS ? Behavior.FALSE : Behavior.NULL;
        if (options.onEmpty() != usual) {
            behavior(options.onEmpty(), SqlJsonForm.ON_EMPTY);
        }
        if (options.onError() != usual) {
            behavior(options.onError(), SqlJsonForm.ON_ERROR);
        }
    }

    private void behavior(Behavior behavior, int index) {
        out.add(" " + behavior.keywords());
        if (behavior == Behavior.DEFAULT) {
            out.add(" ");
            out.expression(arguments.get(index), true);
        }
        out.add(index == SqlJsonForm.ON_EMPTY ? " ON EMPTY" : " ON ERROR");
    }

    private void table() {
        var rows = new SqlJsonSyntax(out, (Expr.FunctionCall) arguments.get(2));
        out.add("JSON_TABLE(");
        out.line(1);
        out.expression(arguments.get(1), true);
        out.add(", ");
        rows.namedPath();
        boolean hasVariables = arguments.size() > 3;
        if (hasVariables) {
            out.add(" ");
            out.line(0);
            out.add("PASSING ");
        }
        for (int i = 3; i < arguments.size(); i += 2) {
            out.add(i == 3 ? "" : ", ");
            out.line(i == 3 ? 1 : 0);
            variable(i);
        }
        rows.columns(hasVariables ? -1 : 0);
        out.add(options.onError() == Behavior.ERROR ? " ERROR ON ERROR" : "");
        out.line(-1);
        out.add(")");
    }

    private void namedPath() {
        path(1);
        out.add(" AS " + name(2));
    }

    /// @param levels the change of indentation before the word COLUMNS
    private void columns(int levels) {
        out.add(" ");
        out.line(levels);
        out.add("COLUMNS (");
        for (int i = 3; i < arguments.size(); i++) {
            out.add(i == 3 ? "" : ", ");
            out.line(i == 3 ? 1 : 0);
            write(out, arguments.get(i));
        }
        out.line(-1);
        out.add(")");
    }

    private void column() {
        out.add(name(SqlJsonForm.AFTER_DEFAULTS) + " ");
        if (options.has(Flag.ORDINALITY_COLUMN)) {
            out.add("FOR ORDINALITY");
            return;
        }
        int type = arguments.get(1).type();
        var kind = options.columnForm();
        out.type(type, options.typmod());
        out.add(word(Flag.EXISTS_COLUMN, " EXISTS"));
        out.add(kind == SqlJsonForm.QUERY && out.isString(type) ? " FORMAT JSON PATH " : " PATH ");
        path(2);
        queryClauses(kind);
    }
}
