package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the catalog for a reader of the past: the objects of that time, with today's roles,
/// owners and privileges.
///
/// Nobody can revoke a privilege on an object that no longer exists. So only its last owner may use
/// a dropped relation, or a view that was defined differently. `pg_catalog` still shows the grants
/// that such an object had, so that a dump brings them back.
public final class PastCatalog {

    private static final String DROPPED = "dropped tables";

    private final CatalogSnapshot then;
    private final CatalogSnapshot today;
    private final ReadView view;

    /// The objects that replace those of `then`; null for none.
    private final Map<Key, @Nullable CatalogObject> shown = new HashMap<>();

    /// The grants that privilege checks use instead of the shown ones.
    private final Map<Key, @Nullable CatalogObject> enforced = new HashMap<>();

    /// The views and functions that are defined differently today, or use one that is.
    private final Set<Integer> redefined = new HashSet<>();

    /// The last descriptor of each relation that has been dropped since.
    private final Map<Integer, Relation> dropped = new HashMap<>();

    private record Dropped(Map<Integer, Relation> relations) {}

    private PastCatalog(CatalogSnapshot then, CatalogSnapshot today, ReadView view) {
        this.then = then;
        this.today = today;
        this.view = view;
    }

    /// Returns the catalog of a past state, with the default search path.
    ///
    /// @param current the statement's catalog, which may be a past one itself
    public static CatalogSnapshot of(PastState state, CatalogView current, CatalogHistory history) {
        var today = ((CatalogSnapshot) current).present();
        var then = (CatalogSnapshot) history.at(state.view(), state.revision(), today);
        if (then.database(then.databaseOid()) == null) {
            throw new SqlException(
                    SqlState.INVALID_CATALOG_NAME,
                    "database \""
                            + today.currentDatabase().name()
                            + "\" did not exist at that time");
        }
        return history.merged(then, today, () -> new PastCatalog(then, today, state.view()).build())
                .asOf(state.revision(), today);
    }

    /// Returns the last revision at which a schema had a relation of a name that is free now, or 0.
    public static long lastRevisionWith(ReadView view, int database, int namespace, String name) {
        var key =
                CatalogKeys.stored(
                        database, CatalogKeys.name(CatalogPrefix.RELATION, namespace, name));
        long deletion = view.history().deletionOf(key);
        return deletion > view.historyFloor() ? deletion - 1 : 0;
    }

    /// Returns the schema to which a relation of a past catalog has been moved since, or null.
    public static @Nullable Namespace movedTo(CatalogView catalog, int relation) {
        if (catalog.pastRevision() == 0) {
            return null;
        }
        var today = ((CatalogSnapshot) catalog).present();
        var old = catalog.relation(relation);
        var now = today.relation(relation);
        return old == null || now == null || old.namespace() == now.namespace()
                ? null
                : today.namespace(now.namespace());
    }

    /// Returns the descriptor whose policies guard a table of any catalog: today's, or the last one
    /// of a dropped table.
    public static Relation latest(CatalogView catalog, Relation table) {
        if (catalog.pastRevision() == 0) {
            return table;
        }
        var now = present(catalog).relation(table.oid());
        return now != null
                ? now
                : Objects.requireNonNull(
                        ((Dropped) Objects.requireNonNull(catalog.derived().get(DROPPED)))
                                .relations.get(table.oid()));
    }

    /// Returns the catalog whose roles and rights a past catalog has.
    public static CatalogView present(CatalogView catalog) {
        return ((CatalogSnapshot) catalog).present();
    }

    private CatalogSnapshot build() {
        for (var key : then.differences(today)) {
            Interrupts.check();
            var old = then.object(key);
            var now = today.object(key);
            if (!Objects.equals(old, now)) {
                shown.put(key, CatalogKeys.isShared(key) ? now : merge(old, now));
            }
        }
        var seen = then.with(shown.keySet(), shown::get, SessionCatalog.newEpoch());
        var built = seen.with(enforced.keySet(), enforced::get, SessionCatalog.newEpoch());
        built.derived().put(DROPPED, new Dropped(Map.copyOf(dropped)));
        return built.over(seen, seen);
    }

    private @Nullable CatalogObject merge(
            @Nullable CatalogObject old, @Nullable CatalogObject now) {
        var any = old == null ? now : old;
        if (any instanceof Grants grants) {
            // Of the built-in objects, only a schema can be dropped.
            if ((CatalogKeys.isBuiltIn(grants.object())
                            || ExtensionMembers.owner(grants.object(), today) != null)
                    && grants.catalog() != BuiltInObjects.CLASS_NAMESPACE) {
                return now;
            }
            var object = objectOf(grants, then);
            return object == null
                    ? null
                    : objectOf(grants, today) != null ? now : ofDropped(grants, object);
        }
        if (any instanceof DefaultGrants grants) {
            if (grants.namespace() == 0 || today.namespace(grants.namespace()) != null) {
                return grants.namespace() == 0 || then.namespace(grants.namespace()) != null
                        ? now
                        : null;
            }
            return ofDroppedSchema(grants);
        }
        return switch (old) {
            case Relation relation -> merge(relation, now instanceof Relation kept ? kept : null);
            case Namespace schema ->
                    new Namespace(schema.oid(), schema.name(), todaysOwner(schema));
            case UserType type -> type.withOwner(todaysOwner(type));
            case UserOperator operator ->
                    operator.with(operator.namespace(), todaysOwner(operator));
            case UserCast _ -> old;
            case Routine routine -> merge(routine, now instanceof Routine kept ? kept : null);
            case Collation c -> c.with(c.namespace(), c.name(), todaysOwner(c));
            case ExtendedStatistics s -> s.withOwner(todaysOwner(s));
            case TextSearchObject s -> s.with(s.namespace(), s.name(), todaysOwner(s));
            case Publication publication ->
                    publication.with(publication.name(), todaysOwner(publication));
            case Extension e -> e.with(e.namespace(), todaysOwner(e));
            // Without a default, a new kind of object must say here whether it names a role.
            case Comment _, ExtensionMembership _, PublicationMember _, TableStatistics _ -> old;
            case null -> null;
            case Grants _, DefaultGrants _ -> throw new AssertionError(old);
            case CatalogView.Role _,
                    CtypeMark _,
                    RoleKey _,
                    RoleMembership _,
                    RoleSettings _,
                    PgDatabase _,
                    Subscription _ ->
                    now;
        };
    }

    private Relation merge(Relation old, @Nullable Relation now) {
        if (now == null) {
            keepForOwner(old);
            dropped.put(old.oid(), ((Relation) last(old)).withOwner(todaysOwner(old)));
        } else if (old.kind() == RelationKind.VIEW
                && !(Objects.equals(old.definition(), now.definition())
                        && old.options().equals(now.options()))) {
            keepForOwner(old);
            noteRedefined(old.oid());
        }
        return old.withOwner(todaysOwner(old));
    }

    private Routine merge(Routine old, @Nullable Routine now) {
        if (now != null
                && !(old.source().equals(now.source())
                        && Objects.equals(old.aggregate(), now.aggregate())
                        && old.settings().equals(now.settings()))) {
            noteRedefined(old.oid());
        }
        return old.withOwner(todaysOwner(old));
    }

    /// An older definition may show what today's grants were never meant for. So may each view that
    /// is built on it, directly or through other views and functions.
    private void noteRedefined(int oid) {
        var open = new ArrayDeque<>(List.of(oid));
        while (!open.isEmpty()) {
            Interrupts.check();
            int used = open.remove();
            for (var user : redefined.add(used) ? then.mentioning(used) : List.of()) {
                if (user instanceof Relation outer && outer.kind() == RelationKind.VIEW) {
                    keepForOwner(outer);
                    open.add(outer.oid());
                } else if (user instanceof Routine routine) {
                    open.add(routine.oid());
                } else if (user instanceof UserOperator operator) {
                    open.add(operator.oid());
                }
            }
        }
    }

    private void keepForOwner(Relation relation) {
        for (int column = 0; column <= relation.columns().size(); column++) {
            var grants =
                    new Grants(BuiltInObjects.CLASS_RELATION, relation.oid(), column, List.of());
            enforced.put(grants.key(), null);
        }
    }

    private static @Nullable CatalogObject objectOf(Grants grants, CatalogView catalog) {
        int oid = grants.object();
        return switch (grants.catalog()) {
            case BuiltInObjects.CLASS_RELATION -> catalog.relation(oid);
            case BuiltInObjects.CLASS_NAMESPACE -> catalog.namespace(oid);
            case BuiltInObjects.CLASS_PROCEDURE -> catalog.routine(oid);
            default -> {
                var type = catalog.type(oid);
                yield type == null || type.relation() == 0
                        ? catalog.userType(oid)
                        : catalog.relation(type.relation());
            }
        };
    }

    /// Gives the old owner's privileges to the last owner, and omits roles that were dropped.
    private Grants ofDropped(Grants old, CatalogObject object) {
        int before = owner(object);
        int after = todaysOwner(object);
        var list = new ArrayList<Grants.Grant>();
        for (var grant : old.list()) {
            int grantee = grant.grantee() == before ? after : grant.grantee();
            int grantor =
                    grant.grantor() == before || today.role(grant.grantor()) == null
                            ? after
                            : grant.grantor();
            if (grantee == 0 || today.role(grantee) != null) {
                list.add(new Grants.Grant(grantee, grantor, grant.privileges(), grant.options()));
            }
        }
        return new Grants(old.catalog(), old.object(), old.column(), List.copyOf(list));
    }

    /// Omits roles that were dropped, and returns null if nothing is left.
    private @Nullable DefaultGrants ofDroppedSchema(DefaultGrants old) {
        var list =
                old.list().stream()
                        .filter(grant ->
                                grant.grantee() == 0 || today.role(grant.grantee()) != null)
                        .toList();
        return list.isEmpty() || today.role(old.role()) == null
                ? null
                : new DefaultGrants(old.role(), old.namespace(), old.kind(), list);
    }

    /// Returns the owner of an object's last version, or the first superuser in place of a dropped
    /// role.
    private int todaysOwner(CatalogObject old) {
        var now = today.object(old.key());
        int role = owner(now == null ? last(old) : now);
        return today.role(role) == null ? BuiltInObjects.SUPERUSER : role;
    }

    private static int owner(CatalogObject object) {
        return switch (object) {
            case Relation relation -> relation.owner();
            case Namespace schema -> schema.owner();
            case UserType type -> type.owner();
            case Routine routine -> routine.owner();
            case UserOperator operator -> operator.owner();

            case Collation collation -> collation.owner();
            case ExtendedStatistics statistics -> statistics.owner();
            case TextSearchObject search -> search.owner();
            case Publication publication -> publication.owner();
            case Extension extension -> extension.owner();
            default -> throw new AssertionError(object);
        };
    }

    /// Returns the descriptor that an object had when it was dropped.
    private CatalogObject last(CatalogObject dropped) {
        return last(view, today.databaseOid(), dropped);
    }

    /// Does the same for any reader of the store's history.
    public static CatalogObject last(ReadView view, int database, CatalogObject dropped) {
        var key = CatalogKeys.stored(database, dropped.key());
        // The view still has an object that the running transaction has dropped.
        var version = view.get(key);
        if (version == null) {
            version = view.history().ended(key, view.history().deletionOf(key));
        }
        var last =
                version == null
                        ? null
                        : CatalogCodec.decode(dropped.key().bytes(), version.value(), 0);
        return last == null ? dropped : last;
    }
}
