package dev.mainstay.sql.index;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RangeCodec;
import dev.mainstay.sql.type.Types;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A row of `pg_opclass`, built in or of an extension that may not be installed.
///
/// @param input the type that the class accepts
public record OperatorClass(
        int oid, IndexMethod method, String name, int family, int input, boolean isDefault) {

    private static final Map<Integer, OperatorClass> BY_OID = new LinkedHashMap<>();

    /// The operators that each family can search by.
    private static final Map<Integer, Set<Integer>> OPERATORS = new HashMap<>();

    /// The distance operators that each family can order by.
    private static final Map<Integer, Set<Integer>> DISTANCES = new HashMap<>();

    static {
        for (var row : Seed.of("pg_opclass").rows()) {
            BY_OID.put(
                    row.oid("oid"),
                    new OperatorClass(
                            row.oid("oid"),
                            IndexMethod.of(row.oid("opcmethod")),
                            row.text("opcname"),
                            row.oid("opcfamily"),
                            row.oid("opcintype"),
                            row.isTrue("opcdefault")));
        }
        for (var row : Seed.of("pg_amop").rows()) {
            (row.letter("amoppurpose") == 's' ? OPERATORS : DISTANCES)
                    .computeIfAbsent(row.oid("amopfamily"), _ -> new HashSet<>())
                    .add(row.oid("amopopr"));
        }
    }

    public static OperatorClass of(int oid) {
        return Objects.requireNonNull(BY_OID.get(oid), () -> "no operator class " + oid);
    }

    public static Stream<OperatorClass> of(IndexMethod method) {
        return BY_OID.values().stream().filter(one -> one.method == method);
    }

    public static @Nullable OperatorClass find(int oid) {
        return BY_OID.get(oid);
    }

    /// Returns a type's default class, or null. Prefers the type's own class, then that of the type
    /// whose operators it uses.
    public static @Nullable OperatorClass findDefault(
            IndexMethod method, int oid, CatalogView catalog) {
        var type = TokenIndex.base(oid, one -> Objects.requireNonNull(catalog.type(one)));
        return of(method)
                .filter(one -> one.isDefault() && one.namespace(catalog) != 0)
                .filter(one ->
                        one.input() == type.oid()
                                || one.input() == ordered(type)
                                || (one.input() == Oids.TEXT && isRelabeled(type, Oids.TEXT)))
                .min(Comparator.comparing(one -> one.input() != type.oid()))
                .orElse(null);
    }

    /// Returns the class's schema, or 0 if its extension is not installed.
    public int namespace(CatalogView catalog) {
        return ExtensionMembers.namespace(oid, BuiltInObjects.PG_CATALOG, catalog);
    }

    /// Returns whether the class can index a base type.
    public boolean accepts(PgType type) {
        return type.oid() == input || ordered(type) == input || isRelabeled(type, input);
    }

    private static boolean isRelabeled(PgType type, int target) {
        var cast = BuiltInCasts.of(type.oid(), target);
        return cast != null
                && cast.method() == CastMethod.BINARY
                && cast.context() == CastContext.IMPLICIT;
    }

    /// Returns the type whose operators order this one.
    private static int ordered(PgType type) {
        if (type.isArray()) {
            return Oids.ANYARRAY;
        }
        return switch (type.kind()) {
            case ENUM -> Oids.ANYENUM;
            case COMPOSITE -> Oids.RECORD;
            case RANGE -> Oids.ANYRANGE;
            case MULTIRANGE -> Oids.ANYMULTIRANGE;
            case BASE, DOMAIN, PSEUDO ->
                    switch (type.oid()) {
                        case Oids.VARCHAR -> Oids.TEXT;
                        case Oids.REGCLASS,
                                Oids.REGTYPE,
                                Oids.REGPROC,
                                Oids.REGCONFIG,
                                Oids.REGDICTIONARY,
                                Oids.REGROLE,
                                Oids.REGNAMESPACE ->
                                Oids.OID;
                        case Oids.CIDR -> Oids.INET;
                        default -> type.oid();
                    };
        };
    }

    /// Returns whether the class's family has the operator, with the indexed value on its left.
    public boolean supports(int operator) {
        return OPERATORS.getOrDefault(family, Set.of()).contains(operator);
    }

    /// Returns whether the operator is a distance of the class's family.
    public boolean ordersBy(int operator) {
        return DISTANCES.getOrDefault(family, Set.of()).contains(operator);
    }

    /// Returns whether the class searches by an order that a collation decides.
    public boolean sortsByCollation() {
        return method == IndexMethod.BTREE
                || (method != IndexMethod.HASH
                        && method != IndexMethod.SPGIST
                        && input != Oids.ANYARRAY
                        && !name.endsWith("_bloom_ops"));
    }

    /// Returns the tokenizer for a column of a class other than btree's. Throws 0A000 if there is
    /// none.
    ///
    /// @param type the column's base type
    Tokenizer tokenizer(PgType type, Collator collator, IntFunction<PgType> typeOf) {
        if (method.isForVectors()) {
            return new VectorTokenizer(name);
        }
        boolean isInverted = method == IndexMethod.GIN || method == IndexMethod.GIST;
        if (isInverted && input == Oids.ANYARRAY) {
            return new ArrayTokenizer(
                    TokenBytes.encoder(collator.applyTo(TokenIndex.base(type.element(), typeOf))));
        }
        if (isInverted && input == Oids.JSONB) {
            return new JsonbTokenizer(name.equals("jsonb_ops"));
        }
        if (method != IndexMethod.HASH && (input == Oids.ANYRANGE || input == Oids.ANYMULTIRANGE)) {
            return new RangeTokenizer(rangeElement(type));
        }
        if (name.equals("inet_inclusion_ops")
                || (name.equals("inet_ops")
                        && (method == IndexMethod.GIST || method == IndexMethod.SPGIST))) {
            return new InetTokenizer();
        }
        if (isInverted && (name.equals("tsvector_ops") || name.equals("tsquery_ops"))) {
            return new LexemeTokenizer();
        }
        if (name.endsWith("_trgm_ops")) {
            return new TrigramTokenizer(collator.isAscii());
        }
        if (isInverted && input == Oids.CUBE) {
            return new CubeTokenizer();
        }
        if (isInverted && input == Oids.HSTORE) {
            return new HstoreTokenizer();
        }
        if (isInverted && (input == Oids.LTREE || input == Oids.LTREE_ARRAY)) {
            return new LtreeTokenizer(
                    new ScalarTokenizer(TokenBytes.encoder(Types.get(Oids.LTREE))));
        }
        // The class decides how texts compare, as `bpchar_ops` does for a `varchar`.
        return new ScalarTokenizer(
                TokenBytes.encoder(
                        collator.applyTo(
                                input == Oids.BPCHAR || input == Oids.TEXT
                                        ? Types.get(input)
                                        : type)));
    }

    static PgType rangeElement(PgType type) {
        if (type.oid() == Oids.CUBE) {
            return Types.get(Oids.FLOAT8);
        }
        return type.codec() instanceof MultirangeCodec multirange
                ? rangeElement(multirange.range())
                : ((RangeCodec) type.codec()).element();
    }
}
