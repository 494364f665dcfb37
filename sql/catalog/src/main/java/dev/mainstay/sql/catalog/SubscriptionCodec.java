package dev.mainstay.sql.catalog;

/// The stored form of a [Subscription]; see [CatalogCodec].
final class SubscriptionCodec {
    private SubscriptionCodec() {}

    static void write(CatalogFieldWriter to, Subscription subscription) {
        var options = subscription.options();
        var newer = subscription.newer();
        to.number(subscription.oid())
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
                .number(subscription.version())
                .section()
                .flag(options.isMirror())
                .section()
                .number(options.uptoLsn())
                .section()
                .flag(newer.isParallel())
                .flag(newer.isLocalOnly())
                .flag(newer.isFailover())
                .flag(newer.runsAsTableOwner())
                .optional(newer.requiresPassword(), CatalogFieldWriter::flag);
    }

    static Subscription read(CatalogFieldReader from) {
        int oid = from.number();
        int database = from.number();
        var name = from.text();
        int owner = from.number();
        var connInfo = from.text();
        var slot = from.optional();
        var publications = from.list(CatalogFieldReader::text);
        boolean isEnabled = from.flag();
        boolean isBinary = from.flag();
        boolean isStreaming = from.flag();
        boolean disablesOnError = from.flag();
        var synchronousCommit = from.text();
        long cluster = from.int64();
        long version = from.int64();
        var options =
                new Subscription.Options(
                        isEnabled,
                        isBinary,
                        isStreaming,
                        disablesOnError,
                        synchronousCommit,
                        from.flag(),
                        from.int64());
        return new Subscription(
                oid,
                database,
                name,
                owner,
                connInfo,
                slot,
                publications,
                options,
                cluster,
                version,
                new Subscription.NewerOptions(
                        from.flag(),
                        from.flag(),
                        from.flag(),
                        from.flag(),
                        from.optional(CatalogFieldReader::flag)));
    }
}
