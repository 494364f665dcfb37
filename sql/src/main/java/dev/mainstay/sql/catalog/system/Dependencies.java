package dev.mainstay.sql.catalog.system;

import dev.mainstay.sql.catalog.BuiltIn;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Column;
import dev.mainstay.sql.catalog.Relation.Constraint;
import dev.mainstay.sql.catalog.Relation.Index;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.function.Extensions;
import java.util.ArrayList;
import java.util.List;

/// What depends on what, as `pg_depend` lists it, computed from the descriptors. DROP goes by it
/// too.
public final class Dependencies {

    /// The catalogs of defaults and of views' rules.
    public static final int CLASS_DEFAULT = 2604;

    public static final int CLASS_RULE = 2618;

    /// An object or, with `column`, a column of it.
    public record Node(int catalog, int object, int column) {}

    /// `type` is PostgreSQL's: n normal, a automatic (goes with the other), i internal (a part of
    /// it), e part of an extension.
    public record Edge(Node dependent, Node on, char type) {}

    private final CatalogView catalog;
    private final List<Edge> edges = new ArrayList<>();

    private Dependencies(CatalogView catalog) {
        this.catalog = catalog;
    }

    /// All of them but those of built-in objects, which nobody can drop.
    public static List<Edge> of(CatalogView catalog) {
        var found = new Dependencies(catalog);
        catalog.objects().forEach(found::addObject);
        return found.edges;
    }

    /// Those that begin at one object or its parts.
    public static List<Edge> of(CatalogObject object, CatalogView catalog) {
        var found = new Dependencies(catalog);
        found.addObject(object);
        return found.edges;
    }

    private void addObject(CatalogObject object) {
        switch (object) {
            case Relation relation -> add(relation);
            case UserType type -> add(type);
            case Routine routine -> add(routine);
            case Extension extension -> add(extension);
            default -> {}
        }
    }

    public static Node relation(int oid, int column) {
        return new Node(BuiltIn.CLASS_RELATION, oid, column);
    }

    private static Node type(int oid) {
        return new Node(BuiltIn.CLASS_TYPE, oid, 0);
    }

    private static boolean isUsers(int oid) {
        return Integer.compareUnsigned(oid, CatalogKeys.FIRST_OID) >= 0;
    }

    private void add(Node dependent, Node on, char type) {
        edges.add(new Edge(dependent, on, type));
    }

    private void inNamespace(Node dependent, int namespace) {
        add(dependent, new Node(BuiltIn.CLASS_NAMESPACE, namespace, 0), 'n');
    }

    private void onType(Node dependent, int type) {
        var used = catalog.type(type);
        if (used == null || !isUsers(type)) {
            return;
        }
        // An array depends on its element; users know only that one.
        add(dependent, type(used.isArray() ? used.element() : type), 'n');
    }

    private void add(Extension extension) {
        var self = new Node(BuiltIn.CLASS_EXTENSION, extension.oid(), 0);
        inNamespace(self, extension.namespace());
        for (int function : Extensions.functions(extension.oid())) {
            add(new Node(BuiltIn.CLASS_PROCEDURE, function, 0), self, 'e');
        }
    }

    private void add(Routine routine) {
        var self = procedure(routine.oid());
        inNamespace(self, routine.namespace());
        for (var reference : routine.references()) {
            add(self, new Node(reference.catalog(), reference.object(), reference.column()), 'n');
        }
    }

    public static Node procedure(int oid) {
        return new Node(BuiltIn.CLASS_PROCEDURE, oid, 0);
    }

    private void add(UserType type) {
        var self = type(type.oid());
        inNamespace(self, type.namespace());
        add(type(type.array()), self, 'i');
        if (type.kind() == 'd') {
            onType(self, type.base());
        }
        for (var check : type.checks()) {
            add(new Node(BuiltIn.CLASS_CONSTRAINT, check.oid(), 0), self, 'a');
        }
        for (var reference : type.references()) {
            int check = reference.dependent();
            add(
                    check == 0 ? self : new Node(BuiltIn.CLASS_CONSTRAINT, check, 0),
                    new Node(reference.catalog(), reference.object(), reference.column()),
                    'n');
        }
    }

    private void add(Relation relation) {
        var self = relation(relation.oid(), 0);
        if (relation.kind() == 'c') {
            add(self, type(relation.rowType()), 'i');
            inNamespace(type(relation.rowType()), relation.namespace());
        } else {
            inNamespace(self, relation.namespace());
            if (relation.rowType() != 0) {
                add(type(relation.rowType()), self, 'i');
            }
        }
        if (relation.rowArrayType() != 0) {
            add(type(relation.rowArrayType()), type(relation.rowType()), 'i');
        }
        var sequence = relation.sequence();
        if (sequence != null && sequence.ownerTable() != 0) {
            var owner = relation(sequence.ownerTable(), sequence.ownerColumn());
            add(self, owner, sequence.isIdentity() ? 'i' : 'a');
        }
        if (relation.definition() != null) {
            add(rule(relation), self, 'i');
        }
        relation.columns().forEach(column -> add(relation, column));
        relation.constraints().forEach(constraint -> add(relation, constraint));
        relation.indexes().forEach(index -> add(relation, index));
        for (var trigger : relation.triggers()) {
            var dependent = new Node(BuiltIn.CLASS_TRIGGER, trigger.oid(), 0);
            add(dependent, self, 'a');
            if (!trigger.isForChanges()) {
                add(dependent, procedure(trigger.function()), 'n');
            }
        }
        relation.references().forEach(reference -> add(relation, reference));
    }

    private void add(Relation relation, Column column) {
        if (column.isDropped()) {
            return;
        }
        onType(relation(relation.oid(), column.number()), column.type());
        if (column.defaultText() != null) {
            add(
                    columnDefault(relation, column.number()),
                    relation(relation.oid(), column.number()),
                    column.isGenerated() ? 'i' : 'a');
        }
    }

    /// The default of a column as an object of its own.
    public static Node columnDefault(Relation relation, int column) {
        int oid = DerivedOids.columnDefault(relation.oid(), column);
        return new Node(CLASS_DEFAULT, oid, 0);
    }

    /// What makes a view one.
    public static Node rule(Relation view) {
        return new Node(CLASS_RULE, DerivedOids.rule(view.oid()), 0);
    }

    private void add(Relation relation, Constraint constraint) {
        var self = new Node(BuiltIn.CLASS_CONSTRAINT, constraint.oid(), 0);
        for (int column : constraint.columns()) {
            add(self, relation(relation.oid(), column), 'a');
        }
        if (constraint.columns().isEmpty()) {
            add(self, relation(relation.oid(), 0), 'a');
        }
        var foreign = constraint.foreign();
        if (foreign != null) {
            for (int column : foreign.columns()) {
                add(self, relation(foreign.table(), column), 'n');
            }
            add(self, relation(constraint.index(), 0), 'n');
        }
    }

    private void add(Relation relation, Index index) {
        var self = relation(index.oid(), 0);
        for (var constraint : relation.constraints()) {
            if (constraint.foreign() == null && constraint.index() == index.oid()) {
                add(self, new Node(BuiltIn.CLASS_CONSTRAINT, constraint.oid(), 0), 'i');
                return;
            }
        }
        boolean hasColumn = false;
        for (var part : index.parts()) {
            if (part.column() != 0) {
                add(self, relation(relation.oid(), part.column()), 'a');
                hasColumn = true;
            }
        }
        for (int column : index.included()) {
            add(self, relation(relation.oid(), column), 'a');
        }
        if (!hasColumn) {
            add(self, relation(relation.oid(), 0), 'a');
        }
    }

    private void add(Relation relation, Reference reference) {
        int dependent = reference.dependent();
        var self =
                dependent == 0
                        ? rule(relation)
                        : dependent <= relation.columns().size()
                                ? columnDefault(relation, dependent)
                                : relation.index(dependent) != null
                                        ? relation(dependent, 0)
                                        : new Node(rule(relation, dependent), dependent, 0);
        // A generated column goes with what it is made of, and says so.
        boolean isOwnColumn =
                reference.object() == relation.oid()
                        && dependent > relation.columns().size()
                        && self.catalog() != BuiltIn.CLASS_TRIGGER;
        add(
                self,
                new Node(reference.catalog(), reference.object(), reference.column()),
                isOwnColumn ? 'a' : 'n');
    }

    /// What a number that is no index's belongs to.
    private static int rule(Relation relation, int oid) {
        return relation.triggers().stream().anyMatch(trigger -> trigger.oid() == oid)
                ? BuiltIn.CLASS_TRIGGER
                : BuiltIn.CLASS_CONSTRAINT;
    }

    static void read(Request request) {
        ExtensionTables.dependencies(request);
        for (var edge : of(request.catalog())) {
            var self = edge.dependent();
            var on = edge.on();
            if (request.wants(2, self.object()) && request.wants(5, on.object())) {
                request.add(
                        new Cells(7)
                                .oid(self.catalog())
                                .oid(self.object())
                                .int4(self.column())
                                .oid(on.catalog())
                                .oid(on.object())
                                .int4(on.column())
                                .letter(edge.type()));
            }
        }
    }
}
