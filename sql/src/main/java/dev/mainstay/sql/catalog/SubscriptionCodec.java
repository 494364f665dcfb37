package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.Feature;

/// The stored form of a [Subscription]; see [CatalogCodec].
final class SubscriptionCodec {
    private SubscriptionCodec() {}

    static void write(CatalogFieldWriter to, Subscription subscription) {
        var options = subscription.options();
        to.uses(Feature.LOGICAL_REPLICATION, true)
                .number(subscription.oid())
                .number(subscription.database())
                .text(subscription.name())
                .number(subscription.owner())
                .text(subscription.connInfo())
                .optional(subscription.slot())
                .list(subscription.publications(), CatalogFieldWriter::text)
                .flag(options.isEnabled())
                .flag(options.isBinary())
                .flag(options.isStreaming())
                .flag(options.disablesOnError())
                .text(options.synchronousCommit())
                .number(subscription.cluster())
                .number(subscription.version());
    }

    static Subscription read(CatalogFieldReader from) {
        return new Subscription(
                from.number(),
                from.number(),
                from.text(),
                from.number(),
                from.text(),
                from.optional(),
                from.list(CatalogFieldReader::text),
                new Subscription.Options(
                        from.flag(), from.flag(), from.flag(), from.flag(), from.text()),
                from.int64(),
                from.int64());
    }
}
