package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.List;

/// Generates calls of aggregates and window functions whose results do not depend on the order in
/// which a plan delivers the rows.
final class Aggregates {

    private final Dice dice;
    private final Source source;
    private final Expressions expressions;

    /// Whether a window already tells rows apart by their position. Rows that are alike may stand
    /// in another order in a second such window, so the pairs of results would be undefined.
    private boolean hasPositionalWindow;

    Aggregates(Dice dice, Source source) {
        this.dice = dice;
        this.source = source;
        expressions = new Expressions(dice, source.columns());
    }

    Column aggregate() {
        var argument = dice.pick(source.columns());
        var type = argument.type();
        if (dice.percent(70)) {
            return commutative("");
        }
        var order = " order by " + argument.sql() + Grammar.pick(dice, "direction");
        return switch (dice.below(5)) {
            case 0, 1 ->
                    new Column("count(distinct " + argument.sql() + ")" + filter(), SqlType.INT8);
            case 2 ->
                    new Column(
                            "string_agg(%s::text, ','%s)%s"
                                    .formatted(argument.canonical(), order, filter()),
                            SqlType.TEXT);
            case 3 ->
                    new Column(
                            "jsonb_agg(distinct %s)%s::text"
                                    .formatted(argument.canonical(), filter()),
                            SqlType.TEXT);
            default ->
                    new Column(
                            type.canonical(
                                    dice.oneOf(
                                                    "mode()",
                                                    "percentile_disc(0.5)",
                                                    "percentile_disc(0)")
                                            + " within group ("
                                            + order
                                            + ")"),
                            type);
        };
    }

    private String filter() {
        return dice.percent(15)
                ? Marks.optional(" filter (where " + expressions.predicate(0) + ")")
                : "";
    }

    private Column commutative(String over) {
        var argument = dice.pick(source.columns());
        var type = argument.type();
        var rest = filter() + over;
        if (type.hasMinAndMax() && dice.percent(40)) {
            var call = dice.oneOf("min(", "max(") + argument.sql() + ")" + rest;
            return new Column(
                    type.canonical("(" + call + ")"),
                    type == SqlType.VARCHAR ? SqlType.TEXT : type);
        }
        var call = Grammar.typed(dice, "aggregate");
        return new Column("(" + expressions.expand(call.sql(), type, 0) + rest + ")", call.type());
    }

    Column window() {
        var partition = dice.percent(55) ? "partition by " + expressions.any().sql() : "";
        var key = expressions.any();
        var order = partition + " order by " + key.sql() + Grammar.pick(dice, "direction");
        if (dice.percent(50) || (hasPositionalWindow && source.mayHaveRowsAlike())) {
            return switch (dice.below(6)) {
                case 0 -> commutative(" over (" + partition + ")");
                case 1 ->
                        new Column(
                                "(" + dice.oneOf("rank", "dense_rank") + "() over (" + order + "))",
                                SqlType.INT8);
                case 2 ->
                        new Column(
                                "("
                                        + dice.oneOf("cume_dist", "percent_rank")
                                        + "() over ("
                                        + order
                                        + "))",
                                SqlType.FLOAT8);
                case 3 -> commutative(" over (" + order + frame("groups", "{0;1;2}") + ")");
                default ->
                        commutative(
                                " over (" + order + frame("range", rangeOffset(key.type())) + ")");
            };
        }
        hasPositionalWindow = true;
        var total = new ArrayList<>(List.of(order));
        source.identity()
                .forEach(column -> total.add(column.sql() + ", " + column.sql() + "::text"));
        var over =
                " over ("
                        + String.join(", ", total)
                        + (dice.percent(60) ? frame("rows", "{0;1;3}") : "")
                        + ")";
        var argument = dice.pick(source.columns());
        return switch (dice.below(4)) {
            case 0 -> commutative(over);
            case 1 ->
                    new Column(
                            "(" + dice.oneOf("row_number()", "ntile(3)") + over + ")::int8",
                            SqlType.INT8);
            default ->
                    new Column(
                            "("
                                    + Grammar.pick(dice, "window").replace("‹›", argument.sql())
                                    + over
                                    + ")",
                            argument.type());
        };
    }

    private static String rangeOffset(SqlType type) {
        return switch (type) {
            case INT2, INT4, INT8 -> "{0;1;2;32767}";
            case NUMERIC, FLOAT4, FLOAT8 -> "{0;1;0.5;100;'Infinity'}";
            case DATE, TIMESTAMP, TIMESTAMPTZ, TIME, TIMETZ, INTERVAL ->
                    "interval '{0;1 hour;1 day;1 mon}'";
            default -> "";
        };
    }

    /// @param offset empty if the key's type has no offsets
    private String frame(String unit, String offset) {
        var bounds =
                offset.isEmpty()
                        ? "{unbounded preceding;current row} and {current row;unbounded following}"
                        : Grammar.pick(dice, "frame").replace("‹›", offset);
        var exclusion = dice.percent(25) ? " exclude {current row;group;ties}" : "";
        return Marks.optional(Grammar.resolve(dice, " " + unit + " between " + bounds + exclusion));
    }
}
