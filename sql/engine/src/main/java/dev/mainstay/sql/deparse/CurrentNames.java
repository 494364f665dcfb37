package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.function.Bindings;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import org.jspecify.annotations.Nullable;

/// Looks up the current names of the objects that deparsed SQL refers to.
///
/// @param before the catalog in which the SQL was analyzed; an older one after a rename
/// @param own a relation that is not in the catalog yet, or is there in an older version
/// @param function the function whose body is deparsed, or null
record CurrentNames(
        ObjectNameText objects,
        CatalogView before,
        @Nullable Relation own,
        @Nullable Routine function,
        boolean isForDump) {

    CurrentNames(ObjectNameText objects, CatalogView before) {
        this(objects, before, null, null, false);
    }

    CurrentNames with(@Nullable Relation relation) {
        return new CurrentNames(objects, before, relation, function, isForDump);
    }

    CurrentNames ofFunction(Routine routine) {
        return new CurrentNames(objects, before, own, routine, isForDump);
    }

    CurrentNames forDump() {
        return new CurrentNames(objects, before, own, function, true);
    }

    /// Returns a function's name in a call, with its binding.
    String function(Procedure called) {
        var catalog = objects.catalog();
        return objects.procedure(called)
                + (objects.isForStorage
                        ? Bindings.inStorage(catalog, called)
                        : isForDump ? Bindings.inDump(catalog, called) : "");
    }

    /// Returns an operator in a call, with its binding.
    String operator(int oid) {
        var catalog = objects.catalog();
        var called = OperatorCatalog.get(catalog, oid);
        return objects.operator(
                oid,
                objects.isForStorage
                        ? Bindings.inStorage(catalog, called)
                        : isForDump ? Bindings.inDump(catalog, called) : "");
    }

    /// Returns the name of parameter `number` (from 1) in the function's body.
    ///
    /// @param isQualified whether to qualify it, because a column could have the same name
    String parameter(int number, boolean isQualified) {
        int at = 0;
        if (function != null) {
            for (var parameter : function.parameters()) {
                if (parameter.isInput() && ++at == number && !parameter.name().isEmpty()) {
                    var name = objects.quote(parameter.name());
                    return isQualified ? objects.quote(function.name()) + "." + name : name;
                }
            }
        }
        return "$" + number;
    }

    /// Returns the relation as it was when the SQL was analyzed, or null.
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

    /// @param isHidden whether a WITH item hides the name, so that it needs its schema
    String qualified(Relation relation, boolean isHidden) {
        return isHidden
                ? objects.schema(relation.namespace()) + "." + objects.quote(relation.name())
                : objects.relation(relation);
    }

    String type(int oid, int typmod) {
        return objects.type(oid, typmod);
    }

    @Nullable PgType typeOf(int oid) {
        return objects.catalog().type(oid);
    }

    /// Returns the object name for a value of a reg* type whose renames rewrite stored SQL. Returns
    /// null if there is no such object, and for other types, which stored SQL holds by oid.
    @Nullable String object(int type, long value) {
        int oid = (int) value;
        var catalog = objects.catalog();
        return switch (type) {
            case Oids.REGCLASS ->
                    catalog.relation(oid) == null && catalog.tableOfIndex(oid) == null
                            ? null
                            : objects.relation(oid);
            case Oids.REGTYPE -> catalog.type(oid) == null ? null : type(oid, -1);
            case Oids.REGCONFIG, Oids.REGDICTIONARY -> objects.textSearch(oid);
            default -> null;
        };
    }
}
