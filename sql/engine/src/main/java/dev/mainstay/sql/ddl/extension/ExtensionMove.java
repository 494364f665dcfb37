package dev.mainstay.sql.ddl.extension;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Extensions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// ALTER EXTENSION … SET SCHEMA.
public final class ExtensionMove {

    private final DdlStatement ddl;
    private final Extension extension;
    private final int target;

    public ExtensionMove(DdlStatement ddl, String name, int target) {
        this.ddl = ddl;
        this.extension = new ExtensionDdl(ddl).get(name);
        this.target = target;
    }

    public void run() {
        ddl.permissions().checkOwner(extension);
        ddl.permissions().checkCreate(target);
        var memberships = ExtensionMembership.of(ddl.view(), extension.oid());
        if (memberships.stream()
                .anyMatch(one ->
                        one.member()
                                .equals(
                                        new ObjectAddress(
                                                BuiltInObjects.CLASS_NAMESPACE, target, 0)))) {
            throw SqlErrors.wrongState(
                    "cannot move extension \"%s\" into schema \"%s\" because the extension contains the schema"
                            .formatted(extension.name(), schema(target)));
        }
        if (extension.namespace() == target) {
            return;
        }
        if (!Extensions.isRelocatable(extension)) {
            throw notRelocatable();
        }
        checkNotPinnedByOthers();
        // Only the seeds of a built-in extension can be in `pg_catalog`.
        if (target != BuiltInObjects.PG_CATALOG || !memberships.isEmpty()) {
            ddl.checkCreatable(target, extension.name());
        }
        new ExtensionDdl(ddl).checkNamesAreFree(extension.oid(), target);
        var members = members(memberships);
        // One rewrite serves all members, of which there may be thousands.
        var texts =
                StoredSqlRewrite.ofUsers(
                        ddl, members.isEmpty() ? extension.oid() : extension.namespace());
        members.forEach(this::move);
        ddl.put(extension.withNamespace(target));
        texts.finish();
    }

    private void checkNotPinnedByOthers() {
        for (var other : Extensions.installed(ddl.view())) {
            if (other.noRelocate().contains(extension.oid())) {
                throw SqlErrors.notSupported(
                                "cannot SET SCHEMA of extension \"%s\" because other extensions prevent it"
                                        .formatted(extension.name()))
                        .withDetail(
                                "Extension \"%s\" requests no relocation of extension \"%s\"."
                                        .formatted(other.name(), extension.name()));
            }
        }
    }

    /// Returns the members that are in a schema, and the sequences that their columns own.
    private Set<CatalogObject> members(List<ExtensionMembership> memberships) {
        var members = new LinkedHashSet<CatalogObject>();
        var inSchema = Set.copyOf(ddl.view().mentioning(extension.namespace()));
        for (var membership : memberships) {
            var address = membership.member();
            for (var object : ddl.view().mentioning(address.object())) {
                if (address.equals(ExtensionMembership.addressOf(object))
                        && moved(object) != null) {
                    if (!inSchema.contains(object)) {
                        throw notRelocatable()
                                .withDetail(
                                        "%s is not in the extension's schema \"%s\""
                                                .formatted(
                                                        new ObjectDescriptions(ddl.view())
                                                                .of(address),
                                                        schema(extension.namespace())));
                    }
                    members.add(object);
                } else if (object instanceof Relation relation
                        && relation.sequence() != null
                        && relation.sequence().ownerTable() == address.object()) {
                    members.add(object);
                }
            }
        }
        return members;
    }

    /// Returns an object as it is in the new schema; null if its kind has no schema.
    private @Nullable CatalogObject moved(CatalogObject object) {
        return switch (object) {
            case Relation relation -> {
                var draft = new RelationDraft(relation);
                draft.namespace = target;
                yield draft.build();
            }
            case UserType type -> type.withNamespace(target);
            case Routine routine -> routine.withNamespace(target);
            case UserOperator operator -> operator.with(target, operator.owner());
            case Collation collation -> collation.with(target, collation.name(), collation.owner());
            case TextSearchObject search -> search.with(target, search.name(), search.owner());
            default -> null;
        };
    }

    private void move(CatalogObject object) {
        var moved = Objects.requireNonNull(moved(object));
        if (ddl.editor.hasTakenName(moved)) {
            throw duplicate(object);
        }
        ddl.put(moved);
    }

    private SqlException duplicate(CatalogObject object) {
        var exists = " already exists in schema \"" + schema(target) + "\"";
        return switch (object) {
            case Relation relation ->
                    new SqlException(
                            SqlState.DUPLICATE_TABLE,
                            "relation \"" + relation.name() + "\"" + exists);
            case Routine routine ->
                    new SqlException(
                            SqlState.DUPLICATE_FUNCTION,
                            "function " + new RoutineNames(ddl).signature(routine) + exists);
            case UserType type ->
                    SqlErrors.duplicateObject("type \"" + type.name() + "\"" + exists);
            default ->
                    SqlErrors.duplicateObject(
                            new ObjectDescriptions(ddl.view())
                                            .of(
                                                    Objects.requireNonNull(
                                                            ExtensionMembership.addressOf(object)))
                                    + exists);
        };
    }

    private SqlException notRelocatable() {
        return SqlErrors.notSupported(
                "extension \"" + extension.name() + "\" does not support SET SCHEMA");
    }

    private String schema(int oid) {
        return Objects.requireNonNull(ddl.view().namespace(oid)).name();
    }
}
