package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.TypeKind;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes what an extension's script creates a member of the extension, and records the privileges
/// that the script grants. Does nothing while no script runs.
public final class ScriptMembers {

    private final DdlStatement ddl;
    private final int extension;

    public ScriptMembers(DdlStatement ddl) {
        this.ddl = ddl;
        this.extension = ddl.scriptExtension();
    }

    void afterPut(CatalogObject object, boolean isNew) {
        if (object instanceof Grants grants) {
            record(grants, true);
        } else if (extension != 0 && isNew && !isExempt(object)) {
            var address = ExtensionMembership.addressOf(object);
            if (address != null) {
                ddl.put(new ExtensionMembership(address, extension, List.of()));
            }
        }
    }

    void afterDrop(CatalogObject object) {
        if (object instanceof Grants grants) {
            record(grants, false);
        }
    }

    /// Temporary objects end with the session, and a multirange is a part of its range.
    private boolean isExempt(CatalogObject object) {
        return switch (object) {
            case Relation relation -> ddl.session(relation.namespace()) != 0;
            case Routine routine -> ddl.session(routine.namespace()) != 0;
            case UserType type ->
                    type.kind() == TypeKind.MULTIRANGE || ddl.session(type.namespace()) != 0;
            case CatalogView.Namespace schema -> schema.name().startsWith("pg_");
            default -> false;
        };
    }

    private void record(Grants grants, boolean isKept) {
        if (extension == 0) {
            return;
        }
        var membership =
                ExtensionMembership.find(
                        ddl.view(), new ObjectAddress(grants.catalog(), grants.object(), 0));
        if (membership != null) {
            ddl.put(membership.with(grants, isKept));
        }
    }

    /// Refuses CREATE OR REPLACE of a foreign object, whose owner could change it afterwards.
    public void checkReplace(CatalogObject known) {
        checkMember(
                known, "An extension is not allowed to replace an object that it does not own.");
    }

    /// Refuses to take a foreign object for the one that CREATE … IF NOT EXISTS would make.
    public void checkSkip(@Nullable CatalogObject known) {
        if (known != null) {
            checkMember(
                    known,
                    "An extension may only use CREATE ... IF NOT EXISTS to skip object creation if"
                            + " the conflicting object is one that it already owns.");
        }
    }

    private void checkMember(CatalogObject known, String detail) {
        var address =
                extension == 0 || isExempt(known) ? null : ExtensionMembership.addressOf(known);
        if (address == null) {
            return;
        }
        var membership = ExtensionMembership.find(ddl.view(), address);
        if (membership == null || membership.extension() != extension) {
            var name = Objects.requireNonNull(ddl.view().extension(extension)).name();
            throw SqlErrors.wrongState(
                            "%s is not a member of extension \"%s\""
                                    .formatted(
                                            new ObjectDescriptions(ddl.view()).of(address), name))
                    .withDetail(detail);
        }
    }
}
