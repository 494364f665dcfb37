package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A table as FOR SYSTEM_TIME AS OF reads it within a statement of the present.
///
/// @param descriptor what the planner and the executor get: the columns and the usable indexes of
///   that time, described by types that exist now. It carries its revision as an option, which no
///   stored descriptor can have
/// @param catalog the [PastCatalog], by which privileges are checked
/// @param descendants the like descriptors of its partitions or inheritance children, by oid
public record PastTable(
        Relation descriptor, CatalogView catalog, Map<Integer, Relation> descendants) {

    private static final String REVISION = "ha.revision";

    /// @param current the statement's catalog
    /// @param isKept tests whether an index still has its entries
    public static PastTable of(
            Relation table, CatalogView then, CatalogView current, Predicate<Index> isKept) {
        var descendants =
                InheritanceTree.withDescendants(then, table).stream()
                        .skip(1)
                        .collect(
                                Collectors.toMap(
                                        Relation::oid,
                                        child -> descriptor(child, then, current, isKept)));
        return new PastTable(descriptor(table, then, current, isKept), then, descendants);
    }

    private static Relation descriptor(
            Relation table, CatalogView then, CatalogView current, Predicate<Index> isKept) {
        var columns =
                table.columns().stream().map(column -> column(column, then, current)).toList();
        boolean hasSameTypes = columns.equals(table.columns());
        var indexes = new ArrayList<Index>();
        for (var index : table.indexes()) {
            boolean isUsable =
                    index.isValid()
                            && isKept.test(index)
                            && (NewestCatalog.isPlain(index)
                                    || (hasSameTypes && namesOnlyColumns(index, table)));
            var usable = isUsable ? index(index, then, current) : null;
            if (usable != null) {
                indexes.add(usable);
            }
        }
        return table.with()
                .columns(columns)
                .indexes(List.copyOf(indexes))
                .constraints(
                        table.constraints().stream()
                                .filter(c -> c.kind() == ConstraintKind.PRIMARY_KEY)
                                .toList())
                .definition(null)
                .rowType(
                        isUnchanged(table.rowType(), then, current) ? table.rowType() : Oids.RECORD)
                .rowArrayType(0)
                .session(0)
                .options(Map.of(REVISION, Long.toString(then.pastRevision())))
                .references(List.of())
                .triggers(List.of())
                .inheritance(Inheritance.NONE)
                .build();
    }

    /// Returns the revision as of which a statement with this catalog reads a table, or 0 for the
    /// present.
    public static long revision(Relation table, CatalogView catalog) {
        var revision = table.options().get(REVISION);
        return revision == null ? catalog.pastRevision() : Long.parseLong(revision);
    }

    /// Returns whether this is the descriptor of a [PastTable].
    public static boolean describes(Relation table) {
        return table.options().containsKey(REVISION);
    }

    private static Column column(Column c, CatalogView then, CatalogView current) {
        if (c.isDropped()) {
            return c;
        }
        var type = substitute(c.type(), then, current);
        boolean isSameType = type != null && type.oid() == c.type();
        // The values of a dropped domain keep its collation.
        int collation = isSameType ? c.collation() : CollationCatalog.of(then).collation(c);
        if (Collation.isUserDefined(collation)
                && CollationCatalog.of(current).find(collation) == null) {
            collation = Collation.DEFAULT;
        } else if (isSameType) {
            return c;
        }
        return c.with()
                .type(type == null ? Oids.TEXT : type.oid())
                .typmod(isSameType ? c.typmod() : -1)
                .defaultText(c.isVirtual() ? c.defaultText() : null)
                .isGenerated(c.isVirtual())
                .missing(isSameType ? c.missing() : null)
                .collation(collation)
                .dimensions(0)
                .settings(Map.of())
                .build();
    }

    /// Returns the index with today's types, or null if one of its columns is read as text.
    private static @Nullable Index index(Index i, CatalogView then, CatalogView current) {
        var parts = new ArrayList<Part>();
        for (var p : i.parts()) {
            var type = substitute(p.type(), then, current);
            if (type == null) {
                return null;
            }
            parts.add(p.withType(type.oid()));
        }
        return i.withParts(List.copyOf(parts)).withIsValid(true);
    }

    /// Other objects in an index's SQL may mean something else today.
    private static boolean namesOnlyColumns(Index index, Relation table) {
        return table.references().stream()
                .filter(reference -> reference.dependent() == index.oid())
                .allMatch(reference -> reference.object() == table.oid() && reference.column() > 0);
    }

    /// Returns today's type that holds the values of a past type: the type itself, or the base of a
    /// changed domain. Returns null if only their text can be shown.
    public static @Nullable PgType substitute(int oid, CatalogView then, CatalogView current) {
        if (isUnchanged(oid, then, current)) {
            return current.type(oid);
        }
        var type = then.type(oid);
        return type != null && type.kind() == TypeKind.DOMAIN
                ? substitute(type.base(), then, current)
                : null;
    }

    /// An enum counts as unchanged as long as it exists, since labels are only added or renamed.
    private static boolean isUnchanged(int oid, CatalogView then, CatalogView current) {
        var old = then.type(oid);
        var now = current.type(oid);
        if (old == null || now == null) {
            return false;
        }
        if (CatalogKeys.isBuiltIn(oid)) {
            return true;
        }
        if (old.kind() == TypeKind.DOMAIN) {
            return old.isNotNull() == now.isNotNull()
                    && Objects.requireNonNull(then.userType(oid))
                            .checks()
                            .equals(Objects.requireNonNull(current.userType(oid)).checks())
                    && isUnchanged(old.base(), then, current);
        }
        if (old.kind() == TypeKind.COMPOSITE) {
            var fields = Objects.requireNonNull(then.relation(old.relation())).columns();
            return shape(fields)
                            .equals(
                                    shape(
                                            Objects.requireNonNull(current.relation(now.relation()))
                                                    .columns()))
                    && fields.stream()
                            .allMatch(field ->
                                    field.isDropped() || isUnchanged(field.type(), then, current));
        }
        return !old.isArray() || isUnchanged(old.element(), then, current);
    }

    private static List<List<Object>> shape(List<Column> columns) {
        return columns.stream()
                .map(c -> List.<Object>of(c.name(), c.type(), c.typmod(), c.isDropped()))
                .toList();
    }
}
