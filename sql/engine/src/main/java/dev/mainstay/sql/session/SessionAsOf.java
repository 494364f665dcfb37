package dev.mainstay.sql.session;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Formats;

/// Applies `ha.as_of`: gives the session's statements a past catalog, by which their scans read the
/// past too. The transaction's snapshot stays in the present, and supplies the history and today's
/// rights.
public final class SessionAsOf {

    private final SessionContext context;

    /// The setting when the current statement began; empty for the present.
    String point = "";

    /// The last point that was resolved, and its revision. So a session stays at one revision.
    private String resolved = "";

    private long revision;

    /// The last point whose catalog the session was allowed to use.
    private String admitted = "";

    SessionAsOf(SessionContext context) {
        this.context = context;
    }

    void beginStatement() {
        point = context.settings.getCached(AsOfSetting.NAME);
    }

    /// Lets the current statement see the present, for work that the session does by itself.
    void suspend() {
        point = "";
        context.env.forgetCatalog();
    }

    public boolean isPast() {
        return !point.isEmpty();
    }

    /// Returns whether the statements that begin from now on read the past.
    public boolean isSet() {
        return !context.settings.get(AsOfSetting.NAME).isEmpty();
    }

    /// Returns the catalog of the current statement.
    CatalogSnapshot apply(Transaction transaction, CatalogSnapshot present) {
        if (!isPast()) {
            return present;
        }
        checkUnwritten();
        var past = context.catalog.past(transaction, present, resolve(point));
        if (!point.equals(admitted)) {
            AccessControl.checkPastCatalog(past, context.identity.currentRole());
            admitted = point;
        }
        return past;
    }

    /// Checks a new value of the setting.
    void accept(String value) {
        if (value.equals(context.settings.get(AsOfSetting.NAME))) {
            return;
        }
        if (context.isInside()) {
            throw SqlException.unsupported("changing ha.as_of within a function");
        }
        admitted = "";
        if (!value.isEmpty()) {
            checkUnwritten();
            resolve(value);
        }
    }

    /// The checks and triggers of earlier writes must not see the past.
    private void checkUnwritten() {
        if (context.block.hasWritten()) {
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "ha.as_of cannot be used in a transaction that has written");
        }
    }

    /// Throws 25006 while the setting is in effect, also for what a read-only transaction may do.
    public void checkPresent(String tag) {
        if (isSet()) {
            throw AsOfSetting.readOnly(tag);
        }
    }

    private long resolve(String text) {
        if (!text.equals(resolved)) {
            revision =
                    PastState.revisionAt(
                            AsOfSetting.parse(text, Formats.DEFAULT),
                            context.node.transactions().store(),
                            context.databaseOid);
            resolved = text;
        }
        return revision;
    }
}
