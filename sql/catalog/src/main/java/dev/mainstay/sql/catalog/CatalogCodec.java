package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes catalog objects. Part of the disk format: a format byte, then the object's
/// fields in a fixed order, new ones last. The key says what kind of object a value is.
public final class CatalogCodec {

    /// The format byte of a tombstone, which marks a dropped built-in object.
    private static final int ABSENT = 0;

    private static final int FIRST = 1;

    private static final byte[] TOMBSTONE = {ABSENT};

    private CatalogCodec() {}

    static byte[] absent() {
        return TOMBSTONE.clone();
    }

    public static byte[] encode(CatalogObject object) {
        var to = new CatalogFieldWriter().letter((char) FIRST);
        switch (object) {
            case Relation relation -> RelationCodec.write(to, relation);
            case Routine routine -> RoutineCodec.write(to, routine);
            case UserOperator operator -> operator.write(to);
            case UserCast cast -> cast.write(to);
            case ExtendedStatistics statistics -> statistics.write(to);
            case Publication publication -> PublicationCodec.write(to, publication);
            case PublicationMember member -> PublicationCodec.write(to, member);
            case Subscription subscription -> SubscriptionCodec.write(to, subscription);
            case Collation collation -> CollationCodec.write(to, collation);
            case TextSearchObject search -> search.write(to);
            case UserType type -> type(to, type);
            case Namespace n -> to.number(n.oid()).text(n.name()).number(n.owner());
            case Role role -> role(to, role);
            case RoleKey k -> to.number(k.role()).text(k.text());
            case CtypeMark mark -> to.number(mark.database());
            case PgDatabase database -> database(to, database);
            case Comment c ->
                    to.number(c.catalog())
                            .number(Comment.toStored(c.catalog(), c.object()))
                            .number(c.column())
                            .text(c.text());
            case Grants g ->
                    to.number(g.catalog())
                            .number(g.object())
                            .number(g.column())
                            .list(g.list(), CatalogCodec::grant)
                            .section()
                            .flag(g.revokesPublic());
            case DefaultGrants g ->
                    to.number(g.role())
                            .number(g.namespace())
                            .letter(g.letter())
                            .list(g.list(), CatalogCodec::grant);
            case RoleMembership membership -> membership.write(to);
            case RoleSettings s -> to.number(s.database()).number(s.role()).texts(s.values());
            case TableStatistics statistics -> StatisticsCodec.write(to, statistics);
            case Extension extension -> extension.write(to);
            case ExtensionMembership membership -> membership.write(to);
        }
        return to.toByteArray();
    }

    /// Returns the object, or null for the tombstone of a built-in object. Of statistics it returns
    /// the [TableStatistics#summary].
    public static @Nullable CatalogObject decode(byte[] key, byte[] value, int offset) {
        return value[offset] == ABSENT
                ? null
                : read(fields(value, offset), (char) DatabaseKeys.kind(key));
    }

    static TableStatistics decodeStatistics(byte[] value, int offset) {
        return StatisticsCodec.read(fields(value, offset), true);
    }

    private static CatalogFieldReader fields(byte[] value, int offset) {
        int format = value[offset];
        if (format != FIRST) {
            throw new IllegalStateException("a newer version wrote the catalog: format " + format);
        }
        return new CatalogFieldReader(
                ByteBuffer.wrap(value, offset + 1, value.length - offset - 1));
    }

    private static CatalogObject read(CatalogFieldReader from, char kind) {
        return switch (kind) {
            case CatalogPrefix.RELATION -> RelationCodec.read(from);
            case CatalogPrefix.ROUTINE -> RoutineCodec.read(from);
            case CatalogPrefix.OPERATOR -> UserOperator.read(from);
            case CatalogPrefix.CAST -> UserCast.read(from);
            case CatalogPrefix.EXTENDED_STATISTICS -> ExtendedStatistics.read(from);
            case CatalogPrefix.TEXT_SEARCH -> TextSearchObject.read(from);
            case CatalogPrefix.PUBLICATION -> PublicationCodec.readPublication(from);
            case CatalogPrefix.PUBLICATION_MEMBER -> PublicationCodec.readMember(from);
            case CatalogPrefix.SUBSCRIPTION -> SubscriptionCodec.read(from);
            case CatalogPrefix.COLLATION -> CollationCodec.read(from);
            case CatalogPrefix.TYPE -> type(from);
            case CatalogPrefix.SCHEMA -> new Namespace(from.number(), from.text(), from.number());
            case CatalogPrefix.ROLE -> role(from);
            case CatalogPrefix.ROLE_KEY -> new RoleKey(from.number(), from.text());
            case CatalogPrefix.CTYPE_MARK -> new CtypeMark(from.number());
            case CatalogPrefix.DATABASE -> database(from);
            case CatalogPrefix.COMMENT ->
                    Comment.fromStored(from.number(), from.number(), from.number(), from.text());
            case CatalogPrefix.GRANTS ->
                    new Grants(
                            from.number(),
                            from.number(),
                            from.number(),
                            from.list(CatalogCodec::grant),
                            from.flag());
            case CatalogPrefix.DEFAULT_GRANTS ->
                    new DefaultGrants(
                            from.number(),
                            from.number(),
                            DefaultGrants.kindOf(from.letter()),
                            from.list(CatalogCodec::grant));
            case CatalogPrefix.ROLE_MEMBERSHIP -> RoleMembership.read(from);
            case CatalogPrefix.ROLE_SETTINGS ->
                    new RoleSettings(from.number(), from.number(), from.texts());
            case CatalogPrefix.STATISTICS -> StatisticsCodec.read(from, false);
            case CatalogPrefix.EXTENSION -> Extension.read(from);
            case CatalogPrefix.EXTENSION_MEMBERSHIP -> ExtensionMembership.read(from);
            default -> throw new IllegalStateException("unknown catalog object " + kind);
        };
    }

    static void grant(CatalogFieldWriter to, Grants.Grant grant) {
        to.number(grant.grantee())
                .number(grant.grantor())
                .text(grant.privileges())
                .text(grant.options());
    }

    static Grants.Grant grant(CatalogFieldReader from) {
        return new Grants.Grant(from.number(), from.number(), from.text(), from.text());
    }

    private static void database(CatalogFieldWriter to, PgDatabase database) {
        to.number(database.oid())
                .text(database.name())
                .number(database.owner())
                .flag(database.isTemplate())
                .flag(database.allowsConnections())
                .number(database.connectionLimit())
                .text(database.collate())
                .text(database.ctype())
                .section()
                .optional(database.icuLocale())
                .optional(database.collatorVersion())
                .section()
                .flag(database.hasOtherStems())
                .flag(database.areStemsChosen())
                .flag(database.findsBothStems());
    }

    private static PgDatabase database(CatalogFieldReader from) {
        return new PgDatabase(
                from.number(),
                from.text(),
                from.number(),
                from.flag(),
                from.flag(),
                from.number(),
                from.text(),
                from.text(),
                from.optional(),
                from.optional(),
                from.flag(),
                from.flag(),
                from.flag());
    }

    private static void role(CatalogFieldWriter to, Role role) {
        to.number(role.oid())
                .text(role.name())
                .flag(role.isSuperuser())
                .flag(role.canLogin())
                .flag(role.inherits())
                .flag(role.createsRoles())
                .flag(role.createsDatabases())
                .flag(role.replicates())
                .flag(role.bypassesRowSecurity())
                .number(role.connectionLimit())
                .optional(role.password())
                .optional(role.validUntil(), CatalogFieldWriter::number);
    }

    private static Role role(CatalogFieldReader from) {
        return new Role(
                from.number(),
                from.text(),
                from.flag(),
                from.flag(),
                from.flag(),
                from.flag(),
                from.flag(),
                from.flag(),
                from.flag(),
                from.number(),
                from.optional(),
                from.optional(CatalogFieldReader::int64));
    }

    private static void type(CatalogFieldWriter to, UserType type) {
        to.number(type.oid())
                .number(type.namespace())
                .text(type.name())
                .letter(type.kind().letter())
                .number(type.owner())
                .number(type.array())
                .list(type.labels(), CatalogCodec::label)
                .number(type.base())
                .number(type.baseTypmod())
                .number(type.dimensions())
                .number(type.collation())
                .flag(type.isNotNull())
                .optional(type.defaultText())
                .list(type.checks(), CatalogCodec::check)
                .section()
                .list(type.references(), RelationCodec::reference);
        NotNull.write(to, type.notNull());
    }

    private static UserType type(CatalogFieldReader from) {
        return new UserType(
                from.number(),
                from.number(),
                from.text(),
                TypeKind.of(from.letter()),
                from.number(),
                from.number(),
                from.list(CatalogCodec::label),
                from.number(),
                from.number(),
                from.number(),
                from.number(),
                from.flag(),
                from.optional(),
                from.list(CatalogCodec::check),
                from.list(RelationCodec::reference),
                NotNull.read(from));
    }

    private static void label(CatalogFieldWriter to, EnumValue label) {
        to.number(label.oid())
                .number(Float.floatToIntBits(label.order()))
                .text(label.label())
                .section()
                .text(label.fraction())
                .section()
                .list(label.formerLabels(), CatalogFieldWriter::text);
    }

    private static EnumValue label(CatalogFieldReader from) {
        int oid = from.number();
        float order = Float.intBitsToFloat(from.number());
        var label = from.text();
        return new EnumValue(oid, order, from.text(), label, from.list(CatalogFieldReader::text));
    }

    private static void check(CatalogFieldWriter to, UserType.Check check) {
        to.number(check.oid())
                .text(check.name())
                .text(check.expression())
                .flag(check.isValidated());
    }

    private static UserType.Check check(CatalogFieldReader from) {
        return new UserType.Check(from.number(), from.text(), from.text(), from.flag());
    }
}
