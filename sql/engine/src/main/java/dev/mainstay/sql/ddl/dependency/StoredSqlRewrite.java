package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredText;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Keeps stored SQL valid across a change of the catalog, such as a rename. The SQL is analyzed in
/// the catalog before the change, and [#finish] writes it for the catalog after the change.
public final class StoredSqlRewrite {

    private final DdlStatement ddl;
    private final CatalogSnapshot before;
    private final Set<Key> objects = new LinkedHashSet<>();
    private final Map<StoredText.Place, StoredText.Analyzed> texts = new HashMap<>();

    /// Prepares for the texts that are then [added][#add].
    StoredSqlRewrite(DdlStatement ddl, CatalogSnapshot before) {
        this.ddl = ddl;
        this.before = before;
    }

    /// @param renamed the relation whose name or columns change
    public StoredSqlRewrite(DdlStatement ddl, int renamed) {
        this(ddl, renamed, false, mentioning(renamed, ddl.view()));
    }

    /// Prepares for a schema, type or routine that gets another name, or for an object that moves
    /// to another schema. The names of what belongs to the object change too.
    public static StoredSqlRewrite ofUsers(DdlStatement ddl, int oid) {
        var catalog = ddl.view();
        var named = new TreeSet<>(List.of(oid, Oids.REGTYPE));
        for (var object : catalog.mentioning(oid)) {
            switch (object) {
                case Relation relation -> {
                    named.addAll(
                            List.of(relation.oid(), relation.rowType(), relation.rowArrayType()));
                    relation.indexes().forEach(index -> named.add(index.oid()));
                }
                case UserType type -> named.addAll(List.of(type.oid(), type.array()));
                case Routine routine -> named.add(routine.oid());
                case UserOperator operator -> named.add(operator.oid());

                case Collation collation -> named.add(collation.oid());
                case Extension extension ->
                        ExtensionMembers.of(extension.oid())
                                .forEach(member -> named.add(member.oid()));
                default -> {}
            }
        }
        // Types and routines of older builds do not list all that they use.
        var users = new LinkedHashSet<>(catalog.objects(CatalogPrefix.TYPE));
        users.addAll(catalog.routines());
        users.addAll(ExtendedStatistics.all(catalog));
        users.addAll(catalog.objects(CatalogPrefix.PUBLICATION_MEMBER));
        named.forEach(each -> users.addAll(catalog.relationsMentioning(each)));
        return new StoredSqlRewrite(ddl, 0, false, users);
    }

    /// Prepares for a table that gains or loses columns, since views may list all its columns.
    public static StoredSqlRewrite ofViews(DdlStatement ddl, int table) {
        return new StoredSqlRewrite(ddl, table, true, mentioning(table, ddl.view()));
    }

    /// @param renamed 0 to rewrite all SQL of the candidates
    private StoredSqlRewrite(
            DdlStatement ddl,
            int renamed,
            boolean isOfViews,
            Collection<CatalogObject> candidates) {
        this(ddl, ddl.view());
        for (var object : candidates) {
            boolean isConcerned = isConcerned(object, renamed, isOfViews);
            for (var text : StoredText.of(object)) {
                if (isConcerned || text.isOfPolicy()) {
                    add(object, text, text.analyze(ddl.analyzer()));
                }
            }
        }
    }

    void add(CatalogObject object, StoredText text, StoredText.Analyzed analyzed) {
        objects.add(object.key());
        texts.put(text.place(), analyzed);
    }

    private boolean isConcerned(CatalogObject object, int renamed, boolean isOfViews) {
        return switch (object) {
            case UserType type -> renamed == 0 || names(type.references(), renamed);
            case Routine routine -> !isOfViews || names(routine.references(), renamed);
            case ExtendedStatistics one -> !isOfViews || namesRowType(one.references(), renamed);
            case Relation relation when renamed == 0 -> !relation.references().isEmpty();
            case Relation relation when relation.oid() == renamed ->
                    !isOfViews && namesRelation(relation.references(), renamed);
            case Relation relation when isOfViews && relation.definition() == null ->
                    namesRowType(relation.references(), renamed);
            case Relation relation -> names(relation.references(), renamed);
            default -> true;
        };
    }

    private boolean names(List<Relation.Reference> references, int table) {
        return namesRelation(references, table) || namesRowType(references, table);
    }

    /// Returns the objects that may name a relation or its row type.
    private static Collection<CatalogObject> mentioning(int oid, CatalogSnapshot before) {
        var relation = Objects.requireNonNull(before.relation(oid));
        var found = new LinkedHashSet<>(before.mentioning(oid));
        found.addAll(before.mentioning(relation.rowType()));
        found.addAll(before.mentioning(relation.rowArrayType()));
        return found;
    }

    private static boolean namesRelation(List<Relation.Reference> references, int oid) {
        return references.stream()
                .anyMatch(used ->
                        used.object() == oid && used.catalog() == BuiltInObjects.CLASS_RELATION);
    }

    /// Returns whether the references include a table's row type. A cast to it spells out the
    /// table's name, and a value for each column.
    private boolean namesRowType(List<Relation.Reference> references, int table) {
        for (var reference : references) {
            var type =
                    reference.catalog() == BuiltInObjects.CLASS_TYPE
                            ? before.type(reference.object())
                            : null;
            var element = type != null && type.isArray() ? before.type(type.element()) : type;
            if (element != null && table != 0 && element.relation() == table) {
                return true;
            }
        }
        return false;
    }

    /// Stores the SQL as the present catalog needs it.
    public void finish() {
        for (var key : objects) {
            var object = ddl.view().object(key);
            var written = object == null ? null : StoredText.map(object, this::write);
            if (written != null) {
                if (object instanceof Relation relation) {
                    // The SQL keeps its meaning, so readers and writers need not wait.
                    ddl.locks.lock(relation, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
                }
                ddl.put(written);
            }
        }
    }

    private String write(StoredText text) {
        var analyzed = texts.get(text.place());
        return analyzed == null
                ? text.sql()
                : text.write(analyzed, ddl.deparser(before), ddl.view());
    }
}
