package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A NOT NULL constraint as PostgreSQL 18 shows it: a row of `pg_constraint` with `contype` n.
///
/// A descriptor stores no oid for it, and a name only if that is not the default. **The name yields
/// to every other constraint of the table**, and then gets a number. So a statement of PostgreSQL
/// 15, which knows no such names, never fails because of one.
///
/// @param column for a domain, a column of number 0 that stands for the value
public record NotNullConstraint(int oid, String name, Column column) {

    public static final String LABEL = "not_null";

    private static final Pattern GENERATED =
            Pattern.compile(".*_" + LABEL + "\\d*", Pattern.DOTALL);

    /// Returns the constraints of a relation, in the order of its columns.
    public static List<NotNullConstraint> of(Relation table) {
        if (!table.kind().isTable() || !CatalogKeys.isUserDefined(table.oid())) {
            return List.of();
        }
        var taken = new HashSet<String>();
        table.constraints().forEach(constraint -> taken.add(constraint.name()));
        table.triggers().stream()
                .filter(Trigger::isConstraint)
                .forEach(trigger -> taken.add(trigger.name()));
        var columns =
                table.columns().stream()
                        .filter(column -> column.rejectsNull() && !column.isDropped())
                        .toList();
        var names = new HashMap<Integer, String>();
        for (var column : columns) {
            var stored = column.notNull().name();
            if (!stored.isEmpty() && taken.add(stored)) {
                names.put(column.number(), stored);
            }
        }
        var found = new ArrayList<NotNullConstraint>();
        for (var column : columns) {
            var name =
                    names.computeIfAbsent(
                            column.number(), _ -> freeName(table.name(), column.name(), taken));
            found.add(
                    new NotNullConstraint(
                            DerivedOids.notNull(table.oid(), column.number()), name, column));
        }
        return found;
    }

    /// Returns the constraint of a domain, if it has one.
    public static List<NotNullConstraint> of(UserType domain) {
        if (!domain.isNotNull()) {
            return List.of();
        }
        var taken = new HashSet<String>();
        domain.checks().forEach(check -> taken.add(check.name()));
        var stored = domain.notNull().name();
        var name =
                stored.isEmpty() || taken.contains(stored)
                        ? freeName(domain.name(), null, taken)
                        : stored;
        var value =
                Column.of(0, "", domain.base()).withIsNotNull(true).withNotNull(domain.notNull());
        return List.of(new NotNullConstraint(DerivedOids.notNull(domain.oid(), 0), name, value));
    }

    /// Returns all constraints of a database that have a stored name or comment, and some others.
    public static Stream<NotNullConstraint> withDetails(CatalogView catalog) {
        var ofTables =
                catalog.relations().stream()
                        .filter(table ->
                                table.columns().stream()
                                        .anyMatch(
                                                column -> !column.notNull().equals(NotNull.PLAIN)))
                        .map(NotNullConstraint::of);
        var ofDomains =
                catalog.objects(CatalogPrefix.TYPE).stream()
                        .filter(UserType.class::isInstance)
                        .map(type -> of((UserType) type));
        return Stream.concat(ofTables, ofDomains).flatMap(List::stream);
    }

    private static String freeName(String owner, @Nullable String column, Set<String> taken) {
        var name = DefaultNames.join(owner, column, LABEL);
        for (int pass = 1; !taken.add(name); pass++) {
            name = DefaultNames.join(owner, column, LABEL + pass);
        }
        return name;
    }

    public static @Nullable NotNullConstraint named(List<NotNullConstraint> among, String name) {
        return among.stream().filter(one -> one.name.equals(name)).findAny().orElse(null);
    }

    /// Returns the constraint with an oid, or null.
    public static @Nullable NotNullConstraint find(CatalogView catalog, int oid) {
        return DerivedOids.owners(oid)
                .mapToObj(owner -> ofOwner(catalog, owner))
                .flatMap(List::stream)
                .filter(one -> one.oid == oid)
                .findFirst()
                .orElse(null);
    }

    /// Returns the column or the domain of a constraint that exists.
    public static ObjectAddress owner(CatalogView catalog, int oid) {
        for (int owner : DerivedOids.owners(oid).toArray()) {
            for (var one : ofOwner(catalog, owner)) {
                if (one.oid == oid) {
                    return one.on(owner);
                }
            }
        }
        throw new IllegalArgumentException("no NOT NULL constraint " + oid);
    }

    /// Returns the constrained column or domain, given the oid of the table or domain.
    public ObjectAddress on(int owner) {
        int kind = column.number() == 0 ? BuiltInObjects.CLASS_TYPE : BuiltInObjects.CLASS_RELATION;
        return new ObjectAddress(kind, owner, column.number());
    }

    /// Returns the constraints of the table or domain with this oid.
    public static List<NotNullConstraint> ofOwner(CatalogView catalog, int owner) {
        var table = catalog.relation(owner);
        var domain = table == null ? catalog.userType(owner) : null;
        return table != null ? of(table) : domain != null ? of(domain) : List.of();
    }

    /// Returns how many parents of a table pass down a NOT NULL for the column of this name.
    public static int sources(CatalogView catalog, Relation table, String column) {
        return (int)
                InheritanceTree.parents(catalog, table).stream()
                        .map(parent -> parent.column(column))
                        .filter(inherited -> inherited != null && inherited.passesNotNullDown())
                        .count();
    }

    /// Returns whether the table would keep the constraint if its parents dropped theirs.
    public boolean isLocal(CatalogView catalog, Relation table) {
        return !details().isInheritedOnly(table.inheritance().isPartition())
                || sources(catalog, table, column.name()) == 0;
    }

    public NotNull details() {
        return column.notNull();
    }

    /// Returns whether the name has the form of a default, perhaps that of a parent or from before
    /// a rename.
    public boolean hasGeneratedName() {
        return GENERATED.matcher(name).matches();
    }

    /// Returns the text of `pg_get_constraintdef`.
    public String definition() {
        return "NOT NULL"
                + (column.number() == 0 ? "" : " " + IdentifierQuoting.quote(column.name()))
                + (details().isNoInherit() ? " NO INHERIT" : "")
                + (details().isNotValid() ? " NOT VALID" : "");
    }
}
