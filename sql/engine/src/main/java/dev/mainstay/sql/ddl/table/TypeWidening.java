package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;

/// Decides whether ALTER COLUMN … TYPE leaves all stored values as they are, so that the table
/// needs no rewrite. PostgreSQL's counterparts are `ATColumnChangeRequiresRewrite` and the support
/// functions of the length coercions.
final class TypeWidening {

    /// The most digits of a second's fraction.
    private static final int PRECISION_MAX = 6;

    /// The low half of a modifier has a numeric's scale, or an interval's precision.
    private static final int LOW_BITS = 0xFFFF;

    private final Column column;
    private final boolean isUtc;

    /// @param isUtc whether timestamps with and without time zone have the same values
    TypeWidening(Column column, boolean isUtc) {
        this.column = column;
        this.isUtc = isUtc;
    }

    /// Returns whether an expression gives the column's own value for every row.
    boolean keepsValues(Expr value) {
        return switch (value) {
            case Expr.Var variable -> variable.attribute() == column.number();
            case Expr.Relabel relabel -> isWidening(relabel.argument(), relabel);
            case Expr.FunctionCall call
                    when call.form() == Expr.Form.IMPLICIT_CAST
                            || call.form() == Expr.Form.EXPLICIT_CAST ->
                    isWidening(call.arguments().getFirst(), call);
            default -> false;
        };
    }

    /// Returns whether PostgreSQL may do without a rewrite. It also stores a domain like its base
    /// type, and binary coercible types alike.
    boolean mayKeepValuesInPostgres(Expr value, CatalogView catalog) {
        return switch (value) {
            case Expr.Relabel relabel -> mayKeepValuesInPostgres(relabel.argument(), catalog);
            case Expr.Collate collate -> mayKeepValuesInPostgres(collate.argument(), catalog);
            case Expr.CoerceToDomain cast ->
                    !isConstrained(cast.type(), catalog)
                            && mayKeepValuesInPostgres(cast.argument(), catalog);
            case Expr.FunctionCall call
                    when call.form() == Expr.Form.IMPLICIT_CAST
                            || call.form() == Expr.Form.EXPLICIT_CAST -> {
                var from = call.arguments().getFirst();
                boolean isAlike =
                        family(from.type()) == family(call.type())
                                || CastCatalog.isBinaryInPostgres(
                                        catalog, from.type(), call.type());
                yield isAlike && isWider(call) && mayKeepValuesInPostgres(from, catalog);
            }
            default -> keepsValues(value);
        };
    }

    /// Returns whether a type is a domain with a constraint, which may be that of its base type.
    static boolean isConstrained(int type, CatalogView catalog) {
        var domain = catalog.userType(type);
        return domain != null
                && domain.kind() == TypeKind.DOMAIN
                && (domain.isNotNull()
                        || !domain.checks().isEmpty()
                        || isConstrained(domain.base(), catalog));
    }

    private boolean isWidening(Expr from, Expr to) {
        return keepsValues(from) && family(from.type()) == family(to.type()) && isWider(to);
    }

    /// Returns the same number for types whose values are stored alike.
    private int family(int type) {
        return switch (type) {
            case Oids.VARCHAR -> Oids.TEXT;
            case Oids.TIMESTAMPTZ -> isUtc ? Oids.TIMESTAMP : type;
            default -> type;
        };
    }

    /// Returns whether a cast's modifier admits all values that the column's modifier does.
    private boolean isWider(Expr cast) {
        int old = column.typmod();
        int now = cast.typmod();
        if (now < 0 || now == old) {
            return true;
        }
        return switch (cast.type()) {
            case Oids.VARCHAR, Oids.VARBIT -> old >= 0 && old <= now;
            case Oids.NUMERIC -> old >= 0 && ((old ^ now) & LOW_BITS) == 0 && old <= now;
            case Oids.TIME, Oids.TIMETZ, Oids.TIMESTAMP, Oids.TIMESTAMPTZ ->
                    now >= (old < 0 ? PRECISION_MAX : old);
            case Oids.INTERVAL -> old >= 0 && ((old ^ now) & ~LOW_BITS) == 0 && old <= now;
            default -> false;
        };
    }
}
