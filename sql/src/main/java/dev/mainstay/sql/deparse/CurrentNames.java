package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import org.jspecify.annotations.Nullable;

/// What a text names, as it is called now.
///
/// @param before the catalog in which the SQL was analyzed: an older one after a renaming
/// @param function whose body it is, or null
/// @param own a relation that the catalog has not yet, or not so
record CurrentNames(
        ObjectNameText objects,
        CatalogView before,
        @Nullable Relation own,
        @Nullable Routine function) {

    CurrentNames(ObjectNameText objects, CatalogView before) {
        this(objects, before, null, null);
    }

    CurrentNames with(@Nullable Relation relation) {
        return new CurrentNames(objects, before, relation, function);
    }

    CurrentNames ofFunction(Routine routine) {
        return new CurrentNames(objects, before, own, routine);
    }

    /// A parameter, from 1, as the body of its function has it.
    ///
    /// @param isQualified whether a column could have the same name
    String parameter(int number, boolean isQualified) {
        int at = 0;
        if (function != null) {
            for (var parameter : function.parameters()) {
                if (parameter.isInput() && ++at == number && !parameter.name().isEmpty()) {
                    var name = SqlQuoting.quote(parameter.name());
                    return isQualified ? SqlQuoting.quote(function.name()) + "." + name : name;
                }
            }
        }
        return "$" + number;
    }

    /// The relation as it was when the SQL was analyzed; null if there is none.
    @Nullable Relation before(int oid) {
        return own != null && own.oid() == oid ? own : before.relation(oid);
    }

    Relation relation(int oid) {
        var relation = own != null && own.oid() == oid ? own : objects.catalog().relation(oid);
        if (relation == null) {
            throw new IllegalStateException("no relation " + oid);
        }
        return relation;
    }

    /// @param isHidden something nearer has the same name
    String qualified(Relation relation, boolean isHidden) {
        return isHidden
                ? objects.schema(relation.namespace()) + "." + SqlQuoting.quote(relation.name())
                : objects.relation(relation);
    }

    String type(int oid, int typmod) {
        return objects.type(oid, typmod);
    }

    @Nullable PgType typeOf(int oid) {
        return objects.catalog().type(oid);
    }

    /// The name of an object whose oid is a value of this type, as `regclass`; null if it is no
    /// such type, or there is no such object.
    @Nullable String object(int type, long value) {
        int oid = (int) value;
        var catalog = objects.catalog();
        return switch (type) {
            case Oids.REGCLASS ->
                    catalog.relation(oid) == null && catalog.tableOfIndex(oid) == null
                            ? null
                            : objects.relation(oid);
            case Oids.REGTYPE -> catalog.type(oid) == null ? null : type(oid, -1);
            case Oids.REGNAMESPACE -> catalog.namespace(oid) == null ? null : objects.schema(oid);
            case Oids.REGROLE -> {
                var role = catalog.role(oid);
                yield quoted(role == null ? null : role.name());
            }
            case Oids.REGPROC -> {
                var procedure = ProcedureCatalog.of(objects.catalog(), oid);
                yield quoted(procedure == null ? null : procedure.name());
            }
            default -> null;
        };
    }

    private static @Nullable String quoted(@Nullable String name) {
        return name == null ? null : SqlQuoting.quote(name);
    }
}
