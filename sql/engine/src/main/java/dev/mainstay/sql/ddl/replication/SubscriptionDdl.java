package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterSubscriptionAction;
import dev.mainstay.sql.ast.ObjectStmt.AlterSubscriptionStmt;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.sql.subscription.SubscriptionStore;
import dev.mainstay.sql.subscription.TableApplier;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.support.LsnText;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// CREATE, ALTER and DROP SUBSCRIPTION, like PostgreSQL's `subscriptioncmds.c`. A statement changes
/// the publisher's slot last, because no rollback undoes that.
public final class SubscriptionDdl {
    private final DdlStatement ddl;
    private final SubscriptionPermissions permissions;

    public SubscriptionDdl(DdlStatement ddl) {
        this.ddl = ddl;
        permissions = new SubscriptionPermissions(ddl);
    }

    public static ObjectAddress address(Subscription subscription) {
        return new ObjectAddress(BuiltInObjects.CLASS_SUBSCRIPTION, subscription.oid(), 0);
    }

    /// Throws 55006 if a database has subscriptions, whose slots a DROP DATABASE would leave
    /// behind.
    public static void checkNoneIn(PgDatabase database, CatalogView catalog) {
        long count =
                Subscription.all(catalog).stream()
                        .filter(one -> one.database() == database.oid())
                        .count();
        if (count > 0) {
            throw new SqlException(
                            SqlState.OBJECT_IN_USE,
                            "database \""
                                    + database.name()
                                    + "\" is being used by logical replication subscription")
                    .withDetail(
                            count == 1
                                    ? "There is 1 subscription."
                                    : "There are " + count + " subscriptions.");
        }
    }

    private @Nullable Subscription find(String name) {
        return Subscription.all(ddl.view()).stream()
                .filter(one ->
                        one.database() == ddl.view().databaseOid() && one.name().equals(name))
                .findAny()
                .orElse(null);
    }

    /// Returns a subscription that the current role owns. Throws 42704 or 42501.
    public Subscription owned(String name) {
        var subscription = find(name);
        if (subscription == null) {
            throw SqlErrors.undefinedObject("subscription \"" + name + "\" does not exist");
        }
        ddl.permissions().checkOwner(subscription.owner(), "subscription " + name);
        return subscription;
    }

    public void create(ObjectStmt.CreateSubscriptionStmt statement) {
        var options = new SubscriptionOptions(statement.options(), SubscriptionOptions.OF_CREATE);
        options.checkForCreate();
        boolean connects = options.isOn("connect", true);
        boolean createsSlot = options.isOn("create_slot", connects);
        if (createsSlot) {
            ddl.backend().checkOutsideBlock("CREATE SUBSCRIPTION ... WITH (create_slot = true)");
        }
        permissions.checkCreate();
        var name = statement.subname();
        checkFree(name);
        checkDistinct(statement.publications());
        var defaults =
                new Subscription.Options(
                        options.isOn("enabled", connects), false, false, false, "off", false, 0);
        var draft =
                new SubscriptionDraft(
                        new Subscription(
                                ddl.newOid(),
                                ddl.view().databaseOid(),
                                name,
                                ddl.owner(),
                                statement.conninfo(),
                                name,
                                statement.publications(),
                                defaults,
                                clusterId(),
                                0,
                                newerDefaults(options)));
        options.applyTo(draft);
        var subscription = draft.build();
        permissions.checkOptions(subscription);
        permissions.checkConnection(subscription);
        ddl.put(subscription);
        if (!connects) {
            ddl.warn(
                    SqlState.WARNING,
                    "tables were not subscribed, you will have to run ALTER SUBSCRIPTION ..."
                            + " REFRESH PUBLICATION to subscribe the tables");
            return;
        }
        refresh(subscription, subscription.publications(), options);
        if (createsSlot) {
            var slot = publishers().createSlot(subscription.forConnection(ddl.view()));
            store(subscription).putOrigin(slot.lsn());
            store(subscription).putSystemId(slot.systemId());
            ddl.notice("created replication slot \"" + subscription.slot() + "\" on publisher");
        }
    }

    /// At version 15, a statement that PostgreSQL 15 accepts gets that version's `run_as_owner`.
    /// Any other gets the default of later versions.
    private Subscription.NewerOptions newerDefaults(SubscriptionOptions options) {
        boolean isNewer =
                ddl.view().hasShape18() || options.areNewer() || !ddl.permissions().isSuperuser();
        return permissions.forOwner(
                new Subscription.NewerOptions(false, false, false, isNewer, null), ddl.owner());
    }

    private void checkFree(String name) {
        if (find(name) != null
                || ddl.editor.isTaken(CatalogPrefix.SUBSCRIPTION, ddl.view().databaseOid(), name)) {
            throw SqlErrors.duplicateObject("subscription \"" + name + "\" already exists");
        }
    }

    private static void checkDistinct(List<String> publications) {
        var seen = new HashSet<String>();
        for (var name : publications) {
            if (!seen.add(name)) {
                throw SqlErrors.duplicateObject(
                        "publication name \"" + name + "\" used more than once");
            }
        }
    }

    /// Makes the subscribed tables those that the publications have now.
    ///
    /// @param named the publications to warn about if they are missing
    private void refresh(
            Subscription subscription, List<String> named, SubscriptionOptions options) {
        var published = publishers().describe(subscription.forConnection(ddl.view()));
        var missing =
                published.missing().stream()
                        .filter(named::contains)
                        .map(name -> '"' + name + '"')
                        .toList();
        if (!missing.isEmpty()) {
            ddl.warn(
                    SqlState.UNDEFINED_OBJECT,
                    (missing.size() == 1 ? "publication " : "publications ")
                            + String.join(", ", missing)
                            + (missing.size() == 1 ? " does" : " do")
                            + " not exist on the publisher");
        }
        var store = store(subscription);
        var unpublished = new HashSet<>(store.tables().keySet());
        for (var name : published.tables()) {
            Interrupts.check();
            var found =
                    ddl.get(
                            new TableRef.RangeVar(
                                    null,
                                    name.schema(),
                                    name.name(),
                                    false,
                                    Persistence.PERMANENT,
                                    null,
                                    -1));
            if (found.index() != null) {
                throw ObjectErrors.wrongKind(found.name(), "a table");
            }
            TableApplier.checkKind(found.relation(), name.schema());
            if (!unpublished.remove(found.relation().oid())) {
                store.putTable(
                        found.relation().oid(),
                        options.isOn("copy_data", true) ? SubscriptionStore.NOT_COPIED : 0);
            }
        }
        unpublished.forEach(store::deleteTable);
        if (subscription.newer().isLocalOnly()
                && options.isOn("copy_data", true)
                && publishers().republishes(subscription.forConnection(ddl.view()))) {
            ddl.warn(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    subscription
                            + " requested copy_data with origin = NONE but might copy data that had"
                            + " a different origin");
        }
    }

    public void alter(AlterSubscriptionStmt statement) {
        var before = owned(statement.subname());
        // The worker disables a subscription as its owner.
        if (statement.action() != AlterSubscriptionAction.DISABLE) {
            permissions.checkOptions(before);
        }
        var draft = new SubscriptionDraft(before);
        var options =
                new SubscriptionOptions(
                        statement.options(),
                        switch (statement.action()) {
                            case OPTIONS -> SubscriptionOptions.OF_SET;
                            case SKIP -> Set.of("lsn");
                            case REFRESH -> Set.of("copy_data");
                            case SET, ADD, DROP -> Set.of("copy_data", "refresh");
                            case CONNECTION, ENABLE, DISABLE -> Set.of();
                        });
        boolean refreshes = false;
        switch (statement.action()) {
            case OPTIONS -> setOptions(before, draft, options);
            case CONNECTION -> {
                draft.connInfo = statement.conninfo();
                permissions.checkConnection(draft.build());
            }
            case ENABLE -> enable(draft);
            case DISABLE -> draft.isEnabled = false;
            case SKIP -> skip(before, options.lsn("lsn"));
            case REFRESH -> refreshes = true;
            case SET, ADD, DROP -> {
                draft.publications = publications(before, statement);
                refreshes = options.isOn("refresh", true);
            }
        }
        if (refreshes) {
            checkMayRefresh(before, statement.action());
        }
        ddl.put(draft.build());
        if (refreshes) {
            refresh(draft.build(), statement.publications(), options);
        } else if (options.has("failover")) {
            publishers().alterSlot(draft.build().forConnection(ddl.view()));
        }
    }

    private void setOptions(
            Subscription before, SubscriptionDraft draft, SubscriptionOptions options) {
        options.applyTo(draft);
        permissions.checkOptions(draft.build());
        if (options.has("failover")) {
            if (before.isEnabledIn(clusterId())) {
                throw SqlErrors.wrongState(
                        "cannot set option \"failover\" for enabled subscription");
            }
            if (draft.slot == null) {
                throw SqlErrors.wrongState(
                        "cannot set option \"failover\" for a subscription that does not have a"
                                + " slot name");
            }
            if (before.cluster() != clusterId()) {
                throw SqlErrors.wrongState(
                        "cannot change the slot of " + before + ": " + Subscription.RESTORED);
            }
            ddl.backend().checkOutsideBlock("ALTER SUBSCRIPTION ... SET (failover)");
        }
        if (draft.slot == null) {
            if (before.isEnabledIn(clusterId())) {
                throw SqlErrors.wrongState("cannot set slot_name = NONE for enabled subscription");
            }
            draft.isEnabled = false;
        }
    }

    private void enable(SubscriptionDraft draft) {
        if (draft.slot == null) {
            throw SqlErrors.wrongState("cannot enable subscription that does not have a slot name");
        }
        if (draft.cluster != clusterId()) {
            ddl.warn(
                    SqlState.WARNING,
                    "this cluster takes over the replication slot \""
                            + draft.slot
                            + "\" from the cluster that it was restored from");
        }
        draft.isEnabled = true;
        draft.cluster = clusterId();
    }

    private void skip(Subscription subscription, long lsn) {

        long origin = store(subscription).origin().remoteLsn();
        if (lsn != 0 && Long.compareUnsigned(lsn, origin) < 0) {
            throw SqlErrors.invalidParameter(
                    "skip WAL location (LSN %s) must be greater than origin LSN %s"
                            .formatted(LsnText.of(lsn), LsnText.of(origin)));
        }
        store(subscription).putSkipLsn(lsn);
    }

    private static List<String> publications(Subscription before, AlterSubscriptionStmt statement) {
        checkDistinct(statement.publications());
        if (statement.action() == AlterSubscriptionAction.SET) {
            return statement.publications();
        }
        var names = new LinkedHashSet<>(before.publications());
        for (var name : statement.publications()) {
            if (statement.action() == AlterSubscriptionAction.ADD && !names.add(name)) {
                throw SqlErrors.duplicateObject(
                        "publication \"" + name + "\" is already in " + before);
            }
            if (statement.action() == AlterSubscriptionAction.DROP && !names.remove(name)) {
                throw SqlErrors.invalidObject("publication \"" + name + "\" is not in " + before);
            }
        }
        if (names.isEmpty()) {
            throw SqlErrors.invalidObject("cannot drop all the publications from a subscription");
        }
        return List.copyOf(names);
    }

    private void checkMayRefresh(Subscription subscription, AlterSubscriptionAction action) {
        boolean isPlain = action == AlterSubscriptionAction.REFRESH;
        var what = isPlain ? "ALTER SUBSCRIPTION ... REFRESH" : "ALTER SUBSCRIPTION with refresh";
        if (!subscription.isEnabledIn(clusterId())) {
            throw SqlErrors.wrongState(what + " is not allowed for disabled subscriptions")
                    .withHint(
                            isPlain
                                    ? null
                                    : "Use ALTER SUBSCRIPTION ... "
                                            + action
                                            + " PUBLICATION ... WITH (refresh = false).");
        }
        ddl.backend().checkOutsideBlock(what);
    }

    public void rename(String old, String name) {
        var draft = new SubscriptionDraft(owned(old));
        checkFree(name);
        draft.name = name;
        ddl.put(draft.build());
    }

    public void changeOwner(String name, int owner) {
        var subscription = find(name);
        if (subscription != null && subscription.owner() == owner) {
            return;
        }
        var draft = new SubscriptionDraft(owned(name));
        permissions.checkOptions(draft.build());
        ddl.permissions().checkMember(owner);
        ddl.permissions().checkCreateInDatabase();
        draft.newer = permissions.forOwner(draft.newer, owner);
        draft.owner = owner;
        ddl.put(draft.build());
    }

    public void drop(ObjectStmt.DropSubscriptionStmt statement) {
        if (statement.missingOk() && find(statement.subname()) == null) {
            ddl.notice("subscription \"" + statement.subname() + "\" does not exist, skipping");
            return;
        }
        var subscription = owned(statement.subname());
        var slot = subscription.slot();
        if (slot != null) {
            ddl.backend().checkOutsideBlock("DROP SUBSCRIPTION");
        }
        ddl.drop(subscription);
        ddl.view().mentioning(subscription.oid()).stream()
                .filter(Comment.class::isInstance)
                .forEach(ddl::drop);
        store(subscription).deleteAll();
        ddl.context.env().session().subscriptionWorkers().stop(subscription.oid());
        if (slot != null && subscription.cluster() != clusterId()) {
            ddl.notice(
                    "replication slot \""
                            + slot
                            + "\" stays on the publisher: it belongs to the cluster that this one"
                            + " was restored from");
        } else if (slot != null) {
            publishers().dropSlot(subscription.forConnection(ddl.view()));
            ddl.notice("dropped replication slot \"" + slot + "\" on publisher");
        }
    }

    private SubscriptionStore store(Subscription subscription) {
        return new SubscriptionStore(ddl.context.transaction(), subscription.oid());
    }

    private Publishers publishers() {
        return ddl.context.env().engine().publishers();
    }

    private long clusterId() {
        return ddl.context.env().engine().cluster().id();
    }
}
