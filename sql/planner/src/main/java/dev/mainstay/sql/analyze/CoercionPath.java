package dev.mainstay.sql.analyze;

import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.type.Oids;

/// How a value of one type is converted to another type. PostgreSQL: `find_coercion_pathway`.
///
/// @param function the oid of the cast function for FUNCTION, else 0
record CoercionPath(Method method, int function) {

    enum Method {
        NONE,
        /// The value stays as it is.
        RELABEL,
        FUNCTION,
        VIA_TEXT,
        /// Between integer and oid or a reg* type. PostgreSQL relabels these, but here an oid is a
        /// `Long`.
        VIA_OID,
        /// Element by element.
        ARRAY
    }

    /// Which casts are allowed. Each context also allows the casts of the contexts before it.
    enum Context {
        IMPLICIT,
        ASSIGNMENT,
        EXPLICIT
    }

    private static final CoercionPath NONE = new CoercionPath(Method.NONE, 0);
    private static final CoercionPath RELABEL = new CoercionPath(Method.RELABEL, 0);
    private static final CoercionPath VIA_TEXT = new CoercionPath(Method.VIA_TEXT, 0);
    private static final int INT4_OF_INT2 = 313;
    private static final CoercionPath VIA_OID = new CoercionPath(Method.VIA_OID, 0);
    private static final CoercionPath ARRAY = new CoercionPath(Method.ARRAY, 0);

    boolean exists() {
        return method != Method.NONE;
    }

    /// Returns the path from `source` to `target`. A domain counts as its base type.
    static CoercionPath find(TypeCatalog types, int target, int source, Context context) {
        int to = types.base(target);
        int from = types.base(source);
        if (to == from) {
            return RELABEL;
        }
        var cast = CastCatalog.of(types.catalog, from, to);
        if (cast != null) {
            return context.compareTo(needed(cast.context())) < 0
                    ? NONE
                    : switch (cast.method()) {
                        case FUNCTION ->
                                // The function returns an Integer, but an oid is a Long.
                                from == Oids.INT2
                                                && cast.function() == INT4_OF_INT2
                                                && to != Oids.INT4
                                        ? VIA_OID
                                        : new CoercionPath(Method.FUNCTION, cast.function());
                        case INOUT -> VIA_TEXT;
                        case BINARY -> from == Oids.INT4 || to == Oids.INT4 ? VIA_OID : RELABEL;
                    };
        }
        if (to != Oids.OIDVECTOR && to != Oids.INT2VECTOR) {
            int toElement = types.element(to);
            int fromElement = types.element(from);
            if (toElement != 0
                    && fromElement != 0
                    && find(types, toElement, fromElement, context).exists()) {
                return ARRAY;
            }
        }
        boolean isToText = context != Context.IMPLICIT && types.category(to) == TypeCategory.STRING;
        boolean isFromText =
                context == Context.EXPLICIT && types.category(from) == TypeCategory.STRING;
        return isToText || isFromText ? VIA_TEXT : NONE;
    }

    private static Context needed(CastContext castContext) {
        return switch (castContext) {
            case IMPLICIT -> Context.IMPLICIT;
            case ASSIGNMENT -> Context.ASSIGNMENT;
            case EXPLICIT -> Context.EXPLICIT;
        };
    }

    /// Returns the length coercion of a type: the cast from the type to itself.
    static CoercionPath forTypmod(TypeCatalog types, int type) {
        int element = types.element(type);
        int base = element == 0 ? type : element;
        var cast = BuiltInCasts.of(base, base);
        if (cast == null || cast.function() == 0) {
            return NONE;
        }
        return element == 0 ? new CoercionPath(Method.FUNCTION, cast.function()) : ARRAY;
    }
}
