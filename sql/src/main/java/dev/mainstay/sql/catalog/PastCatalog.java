package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the catalog for a reader of the past: the objects of that time, with today's roles,
/// owners and privileges.
///
/// Nobody can revoke a privilege on an object that no longer exists. So only its last owner may use
/// a dropped relation, or an old version of a SECURITY DEFINER function. `pg_catalog` still shows
/// the grants that such an object had, so that a dump brings them back.
public final class PastCatalog {

    private final CatalogSnapshot then;
    private final CatalogSnapshot today;
    private final ReadView view;

    /// The objects that replace those of `then`; null for none.
    private final Map<Key, @Nullable CatalogObject> shown = new HashMap<>();

    /// The grants that privilege checks use instead of the shown ones.
    private final Map<Key, @Nullable CatalogObject> enforced = new HashMap<>();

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
        return new PastCatalog(then, today, state.view()).build().asOf(state.revision(), today);
    }

    /// Returns the last revision at which a schema had a relation of a name that is free now, or 0.
    public static long lastRevisionWith(ReadView view, int database, int namespace, String name) {
        var key =
                CatalogKeys.stored(
                        database, CatalogKeys.name(CatalogPrefix.RELATION, namespace, name));
        long deletion = view.history().deletionOf(key);
        return deletion > view.historyFloor() ? deletion - 1 : 0;
    }

    private CatalogSnapshot build() {
        for (var key : then.differences(today)) {
            Interrupts.check();
            shown.put(
                    key,
                    CatalogKeys.isShared(key)
                            ? today.object(key)
                            : merge(then.object(key), today.object(key)));
        }
        var seen = then.with(shown.keySet(), shown::get, SessionCatalog.newEpoch());
        return seen.with(enforced.keySet(), enforced::get, SessionCatalog.newEpoch())
                .over(seen, seen);
    }

    private @Nullable CatalogObject merge(
            @Nullable CatalogObject old, @Nullable CatalogObject now) {
        var any = old == null ? now : old;
        if (any instanceof Grants grants) {
            return !exists(grants, then) ? null : exists(grants, today) ? now : ofDropped(grants);
        }
        if (any instanceof DefaultGrants grants) {
            return grants.namespace() == 0 || then.namespace(grants.namespace()) != null
                    ? now
                    : null;
        }
        return switch (old) {
            case Relation relation ->
                    withOwner(
                            relation,
                            owner((now instanceof Relation kept ? kept : last(relation)).owner()));
            case Namespace schema ->
                    new Namespace(
                            schema.oid(),
                            schema.name(),
                            owner((now instanceof Namespace kept ? kept : schema).owner()));
            case UserType type ->
                    withOwner(type, owner((now instanceof UserType kept ? kept : type).owner()));
            case Routine routine ->
                    merge(routine, owner((now instanceof Routine kept ? kept : routine).owner()));
            case null, default -> old;
        };
    }

    private Routine merge(Routine old, int owner) {
        if (old.isSecurityDefiner()) {
            var own =
                    new Grants(
                            BuiltInObjects.CLASS_PROCEDURE,
                            old.oid(),
                            0,
                            List.of(new Grants.Grant(owner, owner, "X", "")));
            enforced.put(own.key(), own);
        }
        return withOwner(old, owner);
    }

    private static boolean exists(Grants grants, CatalogView catalog) {
        int oid = grants.object();
        return Integer.compareUnsigned(oid, CatalogKeys.FIRST_OID) < 0
                || switch (grants.catalog()) {
                    case BuiltInObjects.CLASS_RELATION -> catalog.relation(oid) != null;
                    case BuiltInObjects.CLASS_NAMESPACE -> catalog.namespace(oid) != null;
                    case BuiltInObjects.CLASS_PROCEDURE -> catalog.routine(oid) != null;
                    default -> catalog.type(oid) != null;
                };
    }

    private Grants ofDropped(Grants old) {
        if (old.catalog() == BuiltInObjects.CLASS_RELATION) {
            enforced.put(old.key(), null);
        }
        var list =
                old.list().stream()
                        .filter(grant ->
                                grant.grantee() == 0 || today.role(grant.grantee()) != null)
                        .map(grant ->
                                new Grants.Grant(
                                        grant.grantee(),
                                        owner(grant.grantor()),
                                        grant.privileges(),
                                        grant.options()))
                        .toList();
        return new Grants(old.catalog(), old.object(), old.column(), list);
    }

    /// Returns the role, or the first superuser in place of a dropped role.
    private int owner(int role) {
        return today.role(role) == null ? BuiltInObjects.SUPERUSER : role;
    }

    /// Returns the descriptor that a relation had when it was dropped.
    private Relation last(Relation dropped) {
        var key = CatalogKeys.stored(today.databaseOid(), dropped.key());
        // The view still has a relation that the running transaction has dropped.
        var version = view.get(key);
        if (version == null) {
            version = view.history().ended(key, view.history().deletionOf(key));
        }
        return version != null
                        && CatalogCodec.decode(dropped.key().bytes(), version.value(), 0)
                                instanceof Relation last
                ? last
                : dropped;
    }

    private static Relation withOwner(Relation r, int owner) {
        return new Relation(
                r.oid(),
                r.namespace(),
                r.name(),
                r.kind(),
                owner,
                r.columns(),
                r.indexes(),
                r.constraints(),
                r.storage(),
                r.definition(),
                r.sequence(),
                r.rowType(),
                r.rowArrayType(),
                r.session(),
                r.isUnlogged(),
                r.isPopulated(),
                r.options(),
                r.version(),
                r.references(),
                r.triggers(),
                r.replicaIdentity());
    }

    private static UserType withOwner(UserType t, int owner) {
        return new UserType(
                t.oid(),
                t.namespace(),
                t.name(),
                t.kind(),
                owner,
                t.array(),
                t.labels(),
                t.base(),
                t.baseTypmod(),
                t.dimensions(),
                t.collation(),
                t.isNotNull(),
                t.defaultText(),
                t.checks(),
                t.references());
    }

    private static Routine withOwner(Routine r, int owner) {
        return new Routine(
                r.oid(),
                r.namespace(),
                r.name(),
                r.kind(),
                owner,
                r.language(),
                r.parameters(),
                r.returnType(),
                r.returnsSet(),
                r.volatility(),
                r.isStrict(),
                r.isSecurityDefiner(),
                r.isLeakproof(),
                r.parallel(),
                r.cost(),
                r.rows(),
                r.settings(),
                r.source(),
                r.isStandard(),
                r.references());
    }
}
