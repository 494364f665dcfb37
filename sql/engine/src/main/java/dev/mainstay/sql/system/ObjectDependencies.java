package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.DerivedOids;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.RangeTypes;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.function.NewerCast;
import dev.mainstay.sql.kind.DependencyType;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Computes the dependencies between objects from their descriptors. `pg_depend` shows them, and
/// DROP follows them.
public final class ObjectDependencies {

    /// The oids of `pg_attrdef` and, below, `pg_rewrite`.
    public static final int CLASS_DEFAULT = 2604;

    public static final int CLASS_RULE = 2618;

    public record Edge(ObjectAddress dependent, ObjectAddress on, DependencyType type) {}

    private final CatalogView catalog;
    private final List<Edge> edges = new ArrayList<>();

    private ObjectDependencies(CatalogView catalog) {
        this.catalog = catalog;
    }

    /// Returns all dependencies, except those of built-in objects, which cannot be dropped.
    public static List<Edge> of(CatalogView catalog) {
        var found = new ObjectDependencies(catalog);
        catalog.objects().forEach(found::addObject);
        return found.edges;
    }

    /// Returns some dependencies, among them all from and to the object with this oid.
    public static List<Edge> around(int oid, CatalogView catalog) {
        var objects = new LinkedHashSet<>(catalog.mentioning(oid));
        var extension = ExtensionMembers.owner(oid, catalog);
        if (extension != null) {
            objects.add(extension);
            var type = catalog.type(oid);
            objects.addAll(catalog.mentioning(type == null ? 0 : type.array()));
        }
        // A use of an array type depends on the element type.
        for (var object : List.copyOf(objects)) {
            if (object instanceof UserType type && type.oid() == oid) {
                objects.addAll(catalog.mentioning(type.array()));
            } else if (object instanceof Relation relation && relation.rowType() == oid) {
                objects.addAll(catalog.mentioning(relation.rowArrayType()));
            }
        }
        var found = new ObjectDependencies(catalog);
        objects.forEach(found::addObject);
        return found.edges.stream()
                .filter(edge -> edge.on().object() == oid || edge.dependent().object() == oid)
                .toList();
    }

    /// Returns the dependencies of one object and its parts.
    public static List<Edge> of(CatalogObject object, CatalogView catalog) {
        var found = new ObjectDependencies(catalog);
        found.addObject(object);
        return found.edges;
    }

    private void addObject(CatalogObject object) {
        switch (object) {
            case Relation relation -> add(relation);
            case UserType type -> add(type);
            case Routine routine -> add(routine);
            case Extension extension -> add(extension);
            case ExtensionMembership membership ->
                    add(
                            membership.member(),
                            extension(membership.extension()),
                            DependencyType.EXTENSION);
            case UserOperator operator -> {
                inNamespace(operator.address(), operator.namespace());
                onSignature(
                        operator.address(),
                        operator.function(),
                        operator.left(),
                        operator.right(),
                        operator.result());
            }
            case UserCast cast -> add(cast);

            case Collation collation -> inNamespace(collation.address(), collation.namespace());
            case TextSearchObject search -> add(search);
            case PublicationMember member -> add(member);
            case ExtendedStatistics statistics -> add(statistics);
            default -> {}
        }
    }

    public static ObjectAddress relation(int oid, int column) {
        return new ObjectAddress(BuiltInObjects.CLASS_RELATION, oid, column);
    }

    private static ObjectAddress type(int oid) {
        return new ObjectAddress(BuiltInObjects.CLASS_TYPE, oid, 0);
    }

    private void add(ObjectAddress dependent, ObjectAddress on, DependencyType type) {
        if (!NewerCast.isAt(on)) {
            edges.add(new Edge(dependent, on, type));
        }
    }

    private void inNamespace(ObjectAddress dependent, int namespace) {
        add(
                dependent,
                new ObjectAddress(BuiltInObjects.CLASS_NAMESPACE, namespace, 0),
                DependencyType.NORMAL);
    }

    private void onType(ObjectAddress dependent, int type) {
        var used = catalog.type(type);
        if (used == null || !CatalogKeys.isUserDefined(type)) {
            return;
        }
        // A use of an array type depends on the element type, which is the one that users know.
        add(dependent, type(used.isArray() ? used.element() : type), DependencyType.NORMAL);
    }

    private void onSignature(ObjectAddress dependent, int function, int... types) {
        Arrays.stream(types).distinct().forEach(type -> onType(dependent, type));
        if (CatalogKeys.isUserDefined(function) || ExtensionMembers.find(function) != null) {
            add(dependent, procedure(function), DependencyType.NORMAL);
        }
    }

    private void onCollation(ObjectAddress dependent, int collation) {
        if (Collation.isNew(collation)) {
            add(dependent, new ObjectAddress(Collation.CLASS, collation, 0), DependencyType.NORMAL);
        }
    }

    private static ObjectAddress extension(int oid) {
        return new ObjectAddress(BuiltInObjects.CLASS_EXTENSION, oid, 0);
    }

    private void add(Extension extension) {
        var self = extension(extension.oid());
        extension.requires().forEach(oid -> add(self, extension(oid), DependencyType.NORMAL));
        inNamespace(self, extension.namespace());
        for (var member : ExtensionMembers.of(extension.oid())) {
            int element = member.row().has("typelem") ? member.row().oid("typelem") : 0;
            if (element == 0) {
                add(member.address(), self, DependencyType.EXTENSION);
            } else {
                add(member.address(), type(element), DependencyType.INTERNAL);
            }
        }
    }

    private void add(TextSearchObject object) {
        inNamespace(object.address(), object.namespace());
        boolean isDictionary = object.kind() == TextSearchObject.Kind.DICTIONARY;
        var kind = isDictionary ? TextSearchObject.Kind.TEMPLATE : TextSearchObject.Kind.DICTIONARY;
        for (int oid : isDictionary ? List.of(object.parent()) : object.dictionaries()) {
            if (oid >= CatalogKeys.FIRST_OID) {
                add(
                        object.address(),
                        new ObjectAddress(kind.catalog(), oid, 0),
                        DependencyType.NORMAL);
            }
        }
    }

    private void add(PublicationMember member) {
        var self = member.address();
        int kind =
                member.isSchema() ? BuiltInObjects.CLASS_NAMESPACE : BuiltInObjects.CLASS_RELATION;
        add(
                self,
                new ObjectAddress(BuiltInObjects.CLASS_PUBLICATION, member.publication(), 0),
                DependencyType.AUTO);
        add(self, new ObjectAddress(kind, member.object(), 0), DependencyType.AUTO);
        for (var used : member.references()) {
            add(self, used.target(), DependencyType.NORMAL);
        }
        for (int column : member.columns()) {
            add(self, relation(member.object(), column), DependencyType.NORMAL);
        }
    }

    private void add(ExtendedStatistics statistics) {
        var self = statistics.address();
        inNamespace(self, statistics.namespace());
        for (int column : statistics.columns().isEmpty() ? List.of(0) : statistics.columns()) {
            add(self, relation(statistics.table(), column), DependencyType.AUTO);
        }
        for (var used : statistics.references()) {
            boolean isOwn = used.object() == statistics.table();
            add(self, used.target(), isOwn ? DependencyType.AUTO : DependencyType.NORMAL);
        }
    }

    private void add(UserCast cast) {
        if (RangeTypes.rangeOf(cast.target(), catalog) != cast.source()) {
            onSignature(cast.address(), cast.function(), cast.source(), cast.target());
            return;
        }
        for (var whole :
                List.of(procedure(cast.function()), type(cast.source()), type(cast.target()))) {
            add(cast.address(), whole, DependencyType.INTERNAL);
        }
    }

    private void add(Routine routine) {
        var self = procedure(routine.oid());
        inNamespace(self, routine.namespace());
        if (routine.isRangeConstructor()) {
            add(self, type(routine.returnType()), DependencyType.INTERNAL);
        }
        for (var reference : routine.references()) {
            add(self, reference.target(), DependencyType.NORMAL);
        }
    }

    public static ObjectAddress procedure(int oid) {
        return new ObjectAddress(BuiltInObjects.CLASS_PROCEDURE, oid, 0);
    }

    private void add(UserType type) {
        var self = type(type.oid());
        inNamespace(self, type.namespace());
        add(type(type.array()), self, DependencyType.INTERNAL);
        switch (type.kind()) {
            case DOMAIN -> {
                onType(self, type.base());
                onCollation(self, type.collation());
                onCollation(type(type.array()), type.collation());
            }
            case RANGE -> onCollation(self, type.collation());
            case MULTIRANGE -> add(self, type(type.base()), DependencyType.INTERNAL);
            default -> {}
        }
        for (var check : type.checks()) {
            add(
                    new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, check.oid(), 0),
                    self,
                    DependencyType.AUTO);
        }
        for (var reference : type.references()) {
            if (type.kind() == TypeKind.RANGE) {
                onSignature(self, reference.object());
                continue;
            }
            int check = reference.dependent();
            add(
                    check == 0
                            ? self
                            : new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, check, 0),
                    reference.target(),
                    DependencyType.NORMAL);
        }
    }

    private void add(Relation relation) {
        var self = relation(relation.oid(), 0);
        if (relation.kind() == RelationKind.COMPOSITE_TYPE) {
            add(self, type(relation.rowType()), DependencyType.INTERNAL);
            inNamespace(type(relation.rowType()), relation.namespace());
        } else {
            inNamespace(self, relation.namespace());
            if (relation.rowType() != 0) {
                add(type(relation.rowType()), self, DependencyType.INTERNAL);
            }
        }
        if (relation.rowArrayType() != 0) {
            add(type(relation.rowArrayType()), type(relation.rowType()), DependencyType.INTERNAL);
        }
        var sequence = relation.sequence();
        if (sequence != null && sequence.ownerTable() != 0) {
            var owner = relation(sequence.ownerTable(), sequence.ownerColumn());
            add(self, owner, sequence.isIdentity() ? DependencyType.INTERNAL : DependencyType.AUTO);
        }
        if (relation.definition() != null) {
            add(rule(relation), self, DependencyType.INTERNAL);
        }
        var partitioning = relation.inheritance().key();
        if (partitioning != null) {
            partitioning.parts().forEach(part -> onCollation(self, part.collation()));
        }
        relation.columns().forEach(column -> add(relation, column));
        relation.constraints().forEach(constraint -> add(relation, constraint));
        relation.indexes().forEach(index -> add(relation, index));
        for (var trigger : relation.triggers()) {
            var dependent = new ObjectAddress(BuiltInObjects.CLASS_TRIGGER, trigger.oid(), 0);
            add(dependent, self, DependencyType.AUTO);
            if (!trigger.isBuiltIn()) {
                add(dependent, procedure(trigger.function()), DependencyType.NORMAL);
            }
        }
        for (var policy : relation.rowSecurity().policies()) {
            add(
                    new ObjectAddress(BuiltInObjects.CLASS_POLICY, policy.oid(), 0),
                    self,
                    DependencyType.AUTO);
        }
        relation.references().forEach(reference -> add(relation, reference));
        addParents(relation);
    }

    private void addParents(Relation table) {
        var inheritance = table.inheritance();
        inheritance
                .parents()
                .forEach(parent ->
                        add(
                                relation(table.oid(), 0),
                                relation(parent, 0),
                                inheritance.isPartition()
                                        ? DependencyType.AUTO
                                        : DependencyType.NORMAL));
        var own =
                inheritance.parentParts().isEmpty()
                        ? Set.<Integer>of()
                        : table.constraints().stream()
                                .map(Constraint::oid)
                                .collect(Collectors.toSet());
        new TreeMap<>(inheritance.parentParts())
                .forEach((part, parent) -> {
                    int kind =
                            table.index(part) != null
                                    ? BuiltInObjects.CLASS_RELATION
                                    : rule(table, part);
                    // The key for a referenced partition is an internal part of the whole foreign
                    // key.
                    int whole = parent;
                    while (own.contains(whole) && own.contains(inheritance.parentPart(whole))) {
                        whole = inheritance.parentPart(whole);
                    }
                    add(
                            new ObjectAddress(kind, part, 0),
                            new ObjectAddress(kind, whole, 0),
                            own.contains(whole)
                                    ? DependencyType.INTERNAL
                                    : DependencyType.PARTITION_PRIMARY);
                });
    }

    private void add(Relation relation, Column column) {
        if (column.isDropped()) {
            return;
        }
        onType(relation(relation.oid(), column.number()), column.type());
        onCollation(relation(relation.oid(), column.number()), column.collation());
        if (column.defaultText() != null) {
            add(
                    columnDefault(relation, column.number()),
                    relation(relation.oid(), column.number()),
                    column.isGenerated() ? DependencyType.INTERNAL : DependencyType.AUTO);
        }
    }

    /// Returns the address of a column's default.
    public static ObjectAddress columnDefault(Relation relation, int column) {
        int oid = DerivedOids.columnDefault(relation.oid(), column);
        return new ObjectAddress(CLASS_DEFAULT, oid, 0);
    }

    /// Returns the address of a view's `_RETURN` rule.
    public static ObjectAddress rule(Relation view) {
        return new ObjectAddress(CLASS_RULE, DerivedOids.rule(view.oid()), 0);
    }

    private void add(Relation relation, Constraint constraint) {
        var self = new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, constraint.oid(), 0);
        for (int column : constraint.columns()) {
            add(self, relation(relation.oid(), column), DependencyType.AUTO);
        }
        if (constraint.columns().isEmpty()) {
            add(self, relation(relation.oid(), 0), DependencyType.AUTO);
        }
        var foreign = constraint.foreign();
        if (foreign != null) {
            for (int column : foreign.columns()) {
                add(self, relation(foreign.table(), column), DependencyType.NORMAL);
            }
            add(self, relation(constraint.index(), 0), DependencyType.NORMAL);
        }
    }

    private void add(Relation relation, Index index) {
        var self = relation(index.oid(), 0);
        for (var part : index.parts()) {
            onCollation(self, part.collation());
            if (CatalogKeys.isUserDefined(part.operatorClass())) {
                add(
                        self,
                        new ObjectAddress(
                                BuiltInObjects.CLASS_OPERATOR_CLASS, part.operatorClass(), 0),
                        DependencyType.NORMAL);
            }
        }
        for (var constraint : relation.constraints()) {
            if (constraint.foreign() == null && constraint.index() == index.oid()) {
                add(
                        self,
                        new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, constraint.oid(), 0),
                        DependencyType.INTERNAL);
                return;
            }
        }
        boolean hasColumn = false;
        for (var part : index.parts()) {
            if (part.column() != 0) {
                add(self, relation(relation.oid(), part.column()), DependencyType.AUTO);
                hasColumn = true;
            }
        }
        for (int column : index.included()) {
            add(self, relation(relation.oid(), column), DependencyType.AUTO);
        }
        if (!hasColumn) {
            add(self, relation(relation.oid(), 0), DependencyType.AUTO);
        }
    }

    private void add(Relation relation, Reference reference) {
        int dependent = reference.dependent();
        if (dependent == relation.oid()) {
            // The partition key. The table cannot lose one of its columns.
            var used = reference.target();
            if (reference.object() == dependent) {
                add(used, relation(dependent, 0), DependencyType.INTERNAL);
            } else {
                add(relation(dependent, 0), used, DependencyType.NORMAL);
            }
            return;
        }
        var self =
                dependent == 0
                        ? rule(relation)
                        : dependent <= relation.columns().size()
                                ? columnDefault(relation, dependent)
                                : relation.index(dependent) != null
                                        ? relation(dependent, 0)
                                        : new ObjectAddress(
                                                rule(relation, dependent), dependent, 0);
        // An index or check is dropped automatically with a column of its own table. An exclusion
        // constraint is not, if only its expressions name the column.
        var index = relation.index(dependent);
        boolean isOwnColumn =
                reference.object() == relation.oid()
                        && dependent > relation.columns().size()
                        && (index == null || !index.isExclusion())
                        && self.catalog() != BuiltInObjects.CLASS_TRIGGER
                        && self.catalog() != BuiltInObjects.CLASS_POLICY;
        add(self, reference.target(), isOwnColumn ? DependencyType.AUTO : DependencyType.NORMAL);
    }

    /// Returns the catalog of a dependent that is a policy, a trigger or a constraint.
    private static int rule(Relation relation, int oid) {
        if (relation.rowSecurity().policy(oid) != null) {
            return BuiltInObjects.CLASS_POLICY;
        }
        return relation.triggers().stream().anyMatch(trigger -> trigger.oid() == oid)
                ? BuiltInObjects.CLASS_TRIGGER
                : BuiltInObjects.CLASS_CONSTRAINT;
    }

    static void read(SystemScan request) {
        ExtensionTables.dependencies(request);
        var oid = request.oid(2) == null ? request.oid(5) : request.oid(2);
        var edges =
                new ArrayList<>(
                        oid == null ? of(request.catalog()) : around(oid, request.catalog()));
        edges.addAll(NotNullRows.dependencies(request.catalog(), oid));
        for (var edge : edges) {
            var self = edge.dependent();
            var on = edge.on();
            if (request.wants(2, self.object()) && request.wants(5, on.object())) {
                request.add(
                        new SystemRowBuilder(7)
                                .oid(self.catalog())
                                .oid(self.object())
                                .int4(self.column())
                                .oid(on.catalog())
                                .oid(on.object())
                                .int4(on.column())
                                .letter(edge.type().letter()));
            }
        }
    }
}
