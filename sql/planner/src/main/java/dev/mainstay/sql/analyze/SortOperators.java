package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.function.DefaultOrders;
import dev.mainstay.sql.function.DefaultOrders.Order;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.type.Oids;

/// Finds the operators with which ORDER BY, GROUP BY and DISTINCT compare values of a type.
final class SortOperators {

    private static final Order NONE = new Order(0, 0, 0);

    /// A type without operators borrows those of one of these types, if it is binary-coercible to
    /// it.
    private static final int[] COMPARED_AS = {Oids.TEXT, Oids.INET, Oids.OID};

    private SortOperators() {}

    /// Returns the type's operators, with 0 for each that it lacks.
    static Order of(AnalysisState analysis, int type) {
        var types = analysis.types;
        int base = types.base(type);
        var own = DefaultOrders.of(base);
        if (own != null) {
            return own;
        }
        var details = types.type(base);
        if (types.element(base) != 0) {
            var element = of(analysis, types.element(base));
            var order = get(Oids.ANYARRAY);
            return new Order(
                    element.less() == 0 ? 0 : order.less(),
                    element.equal() == 0 ? 0 : order.equal(),
                    element.less() == 0 ? 0 : order.greater());
        }
        return switch (details.kind()) {
            case ENUM -> get(Oids.ANYENUM);
            case COMPOSITE -> get(Oids.RECORD);
            case RANGE -> get(Oids.ANYRANGE);
            case MULTIRANGE -> get(Oids.ANYMULTIRANGE);
            case BASE, DOMAIN, PSEUDO -> comparedAs(base);
        };
    }

    private static Order comparedAs(int type) {
        for (int other : COMPARED_AS) {
            var cast = BuiltInCasts.of(type, other);
            if (cast != null
                    && cast.method() == CastMethod.BINARY
                    && cast.context() == CastContext.IMPLICIT) {
                return get(other);
            }
        }
        return NONE;
    }

    private static Order get(int type) {
        var order = DefaultOrders.of(type);
        return order == null ? NONE : order;
    }

    static Order sortable(AnalysisState analysis, int type, int location) {
        var order = of(analysis, type);
        if (order.less() == 0) {
            throw SqlErrors.undefinedFunction(
                            "could not identify an ordering operator for type "
                                    + analysis.types.name(type))
                    .withHint("Use an explicit ordering operator or modify the query.")
                    .at(location);
        }
        return order;
    }

    static Order comparable(AnalysisState analysis, int type, int location) {
        var order = of(analysis, type);
        if (order.equal() == 0) {
            throw SqlErrors.undefinedFunction(
                            "could not identify an equality operator for type "
                                    + analysis.types.name(type))
                    .at(location);
        }
        return order;
    }

    /// Checks that GREATEST and LEAST can compare the type.
    static void checkOrdered(AnalysisState analysis, int type) {
        if (of(analysis, type).less() == 0) {
            throw SqlErrors.undefinedFunction(
                    "could not identify a comparison function for type "
                            + analysis.types.name(type));
        }
    }
}
