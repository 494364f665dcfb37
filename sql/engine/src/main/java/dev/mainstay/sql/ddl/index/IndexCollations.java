package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;

/// Chooses the collator by which an index orders a key column.
public final class IndexCollations {

    private IndexCollations() {}

    /// Returns the type of a key. An operator class of `text` compares a `citext` as text.
    public static int keyType(int type, int operatorClass, CatalogView catalog) {
        return isCitext(type, catalog)
                        && !OperatorClass.of(operatorClass).name().startsWith("citext")
                ? Oids.TEXT
                : type;
    }

    private static boolean isCitext(int oid, CatalogView catalog) {
        var domain = catalog.userType(oid);
        return domain == null ? oid == Oids.CITEXT : isCitext(domain.base(), catalog);
    }

    /// Throws 42P22 if the key needs a collation and has none.
    public static Collator collator(
            int type, int collation, int operatorClass, CatalogView catalog) {
        var collator = CollationCatalog.of(catalog).collator(type, collation);
        if (collator.equals(Collator.INDETERMINATE)) {
            throw Collator.indeterminate(
                    "could not determine which collation to use for index expression");
        }
        var known = OperatorClass.of(operatorClass);
        var name = known.name();
        if (name.endsWith("_trgm_ops")) {
            return catalog.hasAsciiCtype() ? Collator.ASCII : Collator.C;
        }
        if (collator.isDeterministic() && !known.sortsByCollation()) {
            return Collator.C;
        }

        if (isCitext(type, catalog) && !collator.isDeterministic()) {
            throw SqlException.unsupported("an index on citext with a nondeterministic collation");
        }

        if (!name.endsWith("_pattern_ops")) {
            return collator;
        }
        if (!collator.isDeterministic()) {
            throw SqlErrors.notSupported(
                    "nondeterministic collations are not supported for operator class \"%s\""
                            .formatted(name));
        }
        return Collator.C;
    }
}
