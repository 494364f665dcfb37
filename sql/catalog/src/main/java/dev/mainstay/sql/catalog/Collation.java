package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import org.jspecify.annotations.Nullable;

/// A collation; a row of `pg_collation`.
///
/// @param provider `d` for the database's default, `c` for libc, `i` for ICU, `b` for builtin
/// @param encoding -1 if the collation suits all encodings
/// @param locale LC_COLLATE for libc, or the other providers' locale
/// @param ctype LC_CTYPE for libc
/// @param version the collator's version when the collation was created or refreshed, or null
@Copyable
public record Collation(
        int oid,
        int namespace,
        String name,
        int owner,
        char provider,
        boolean isDeterministic,
        int encoding,
        String locale,
        String ctype,
        @Nullable String version)
        implements CatalogObject, CollationBuilder.With {

    /// The oid of `pg_collation`.
    public static final int CLASS = 3456;

    public static final int DEFAULT = 100;
    public static final int C = 950;
    private static final int POSIX = 951;

    static final int UNICODE = 963;
    private static final int PG_C_UTF8 = 811;
    private static final int PG_UNICODE_FAST = 6411;

    public static final char BUILTIN = 'b';
    public static final char LIBC = 'c';
    public static final char ICU = 'i';
    public static final int UTF8 = 6;

    /// Returns whether release 0.2 lacks the collation.
    public static boolean isNew(int oid) {
        return oid != 0 && oid != DEFAULT && oid != C && oid != POSIX;
    }

    /// Returns whether PostgreSQL 16 or later has added the predefined collation. A user's
    /// collation of the same name comes first.
    public static boolean isNewer(int oid) {
        return oid == UNICODE || oid == PG_C_UTF8 || oid == PG_UNICODE_FAST;
    }

    /// Returns whether CREATE COLLATION has made the collation.
    public static boolean isUserDefined(int oid) {
        return oid >= CatalogKeys.FIRST_OID && oid < PredefinedCollations.FIRST_LOCALE_OID;
    }

    /// Returns the rules of a collation other than the default.
    public Collator collator() {
        return switch (provider) {
            case ICU -> Collator.of(Collator.Kind.ICU, locale, isDeterministic);
            case BUILTIN -> Collator.C;
            default -> LibcLocales.collator(locale);
        };
    }

    @Override
    public Key key() {
        return key(oid);
    }

    static Key key(int oid) {
        return CatalogKeys.object(CatalogPrefix.COLLATION, oid);
    }

    public ObjectAddress address() {
        return new ObjectAddress(CLASS, oid, 0);
    }

    public Collation with(int newNamespace, String newName, int newOwner) {
        return withNamespace(newNamespace).withName(newName).withOwner(newOwner);
    }

    /// Returns the collation with the version of this node's ICU.
    public Collation refreshed() {
        var actual = provider == BUILTIN ? BuiltinLocales.VERSION : collator().version();
        return withVersion(actual.isEmpty() ? null : actual);
    }
}
