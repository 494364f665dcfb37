package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.List;

/// What CREATE, ALTER and DROP SUBSCRIPTION ask of a subscription's publisher. The server
/// implements it, because the engine has no network code. Each call connects anew, blocks, and can
/// be cancelled.
public interface Publishers {
    /// For an engine without a server.
    Publishers NONE =
            new Publishers() {
                @Override
                public Published describe(Subscription subscription) {
                    throw refusal();
                }

                @Override
                public Slot createSlot(Subscription subscription) {
                    throw refusal();
                }

                @Override
                public void dropSlot(Subscription subscription) {
                    throw refusal();
                }

                @Override
                public void alterSlot(Subscription subscription) {
                    throw refusal();
                }

                @Override
                public boolean republishes(Subscription subscription) {
                    throw refusal();
                }

                private SqlException refusal() {
                    return new SqlException(
                            SqlState.CONNECTION_FAILURE,
                            "could not connect to the publisher: this engine has no network");
                }
            };

    record TableName(String schema, String name) {}

    /// The tables of a subscription's publications.
    ///
    /// @param missing the publications that the publisher does not have
    record Published(List<TableName> tables, List<String> missing) {}

    Published describe(Subscription subscription);

    /// A new replication slot.
    ///
    /// @param systemId the publisher's system identifier
    /// @param lsn where the slot's changes begin
    record Slot(String systemId, long lsn) {}

    Slot createSlot(Subscription subscription);

    /// Gives the subscription's slot the subscription's value of `failover`.
    void alterSlot(Subscription subscription);

    /// Returns whether the publisher itself subscribes to one of the published tables.
    boolean republishes(Subscription subscription);

    /// Drops the subscription's slot, after waiting until no connection uses it.
    void dropSlot(Subscription subscription);
}
