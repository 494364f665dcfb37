package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import org.jspecify.annotations.Nullable;

/// A database; a row of `pg_database`.
///
/// @param connectionLimit the most sessions on each node; -1 for no limit
/// @param collate the locale of the default collation, unless there is an `icuLocale`
/// @param ctype LC_CTYPE as it was written, or [BuiltinLocales#UNICODE_FAST]; see
///   [CatalogView#ctypeIn]
/// @param collatorVersion the collator's version when the database was created or refreshed
/// @param hasOtherStems whether text search has other stemmers than the version with which the
///   cluster was founded, see [VersionDefaults#hasStems18]. So the built-in databases need no row
/// @param areStemsChosen whether the owner has set [#STEMMER_VERSION]
/// @param findsBothStems whether a query also looks for the stems of the other version
@Copyable
public record PgDatabase(
        int oid,
        String name,
        int owner,
        boolean isTemplate,
        boolean allowsConnections,
        int connectionLimit,
        String collate,
        String ctype,
        @Nullable String icuLocale,
        @Nullable String collatorVersion,
        boolean hasOtherStems,
        boolean areStemsChosen,
        boolean findsBothStems)
        implements CatalogObject, PgDatabaseBuilder.With {

    /// The setting that shows [VersionDefaults#stemmerVersion].
    public static final String STEMMER_VERSION = "ha.stemmer_version";

    @Override
    public Key key() {
        return key(oid);
    }

    public static Key key(int oid) {
        return CatalogKeys.object(CatalogPrefix.DATABASE, oid);
    }

    public PgDatabase with(String newName, int newOwner) {
        return withName(newName).withOwner(newOwner);
    }

    public PgDatabase withAccess(boolean template, boolean allows, int limit) {
        return withIsTemplate(template).withAllowsConnections(allows).withConnectionLimit(limit);
    }

    /// Returns the rules of the default collation.
    public Collator collator() {
        return icuLocale == null
                ? LibcLocales.collator(collate)
                : Collator.of(Collator.Kind.ICU, icuLocale, true);
    }

    /// Returns the database with the version of this node's ICU.
    public PgDatabase refreshed() {
        var actual = collator().version();
        return withCollatorVersion(actual.isEmpty() ? null : actual);
    }

    /// Returns the LC_CTYPE that the database uses.
    public String ctypeInUse(CatalogView catalog) {
        return catalog.ctypeIn(oid, ctype);
    }

    /// Returns whether the database has the builtin locale PG_UNICODE_FAST, which no locale of the
    /// C library can stand for.
    public boolean hasFullCase() {
        return ctype.equals(BuiltinLocales.UNICODE_FAST);
    }

    /// Returns the LC_CTYPE that users see.
    public String shownCtype(CatalogView catalog) {
        return hasFullCase() ? BuiltinLocales.UTF8 : ctypeInUse(catalog);
    }

    /// Returns the error for a session whose database is gone.
    public static SqlException dropped() {
        return new SqlException(SqlState.DATABASE_DROPPED, "the current database does not exist")
                .withDetail("It has been dropped.");
    }
}
