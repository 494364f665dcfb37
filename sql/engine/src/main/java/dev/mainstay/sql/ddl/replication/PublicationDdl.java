package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt.AlterPublicationAction;
import dev.mainstay.sql.ast.ObjectStmt.AlterPublicationStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreatePublicationStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Publication.Action;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.sql.type.BooleanOption;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER PUBLICATION, as PostgreSQL's `publicationcmds.c`. [PublicationMemberDdl]
/// changes the list of tables and schemas.
public final class PublicationDdl {
    private final DdlStatement ddl;

    public PublicationDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreatePublicationStmt statement) {
        ddl.permissions().checkCreateInDatabase();
        if (statement.forAllTables() && !ddl.permissions().isSuperuser()) {
            throw SqlErrors.denied("must be superuser to create FOR ALL TABLES publication");
        }
        checkFree(statement.pubname());
        var plain =
                new Publication(
                        ddl.newOid(),
                        statement.pubname(),
                        ddl.owner(),
                        statement.forAllTables(),
                        EnumSet.allOf(Action.class),
                        false,
                        false);
        var publication = withOptions(plain, statement.options());
        ddl.put(publication);
        var members = new PublicationMemberDdl(ddl, publication, statement.objects());
        if (!statement.objects().schemas().isEmpty() && !ddl.permissions().isSuperuser()) {
            throw SqlErrors.denied("must be superuser to create FOR TABLES IN SCHEMA publication");
        }
        members.add();
    }

    public void alter(AlterPublicationStmt statement) {
        var publication = owned(statement.pubname());
        ChangeLogSwitch.requireComplete(ddl.context.transaction(), "alter a publication");
        // The rules between members, such as no column list beside a schema, need all of them.
        ddl.locks.lockExclusively(publication);
        var objects = statement.objects();
        var members = new PublicationMemberDdl(ddl, publication, objects);
        if (!objects.schemas().isEmpty()) {
            if (statement.action() != AlterPublicationAction.DROP
                    && !ddl.permissions().isSuperuser()) {
                throw SqlErrors.denied("must be superuser to add or set schemas");
            }
            checkHasMembers(publication, "Schemas");
        }
        if (!objects.tables().isEmpty()) {
            checkHasMembers(publication, "Tables");
        }
        switch (statement.action()) {
            case OPTIONS ->
                    ddl.put(checkRestrictions(withOptions(publication, statement.options())));
            case ADD -> members.add();
            case SET -> members.set();
            case DROP -> members.drop();
        }
    }

    private static void checkHasMembers(Publication publication, String kind) {
        if (publication.isForAllTables()) {
            throw SqlErrors.wrongState(
                            "publication \"%s\" is defined as FOR ALL TABLES"
                                    .formatted(publication.name()))
                    .withDetail(
                            kind
                                    + " cannot be added to or dropped from FOR ALL TABLES"
                                    + " publications.");
        }
    }

    public void rename(String old, String name) {
        var publication = owned(old);
        checkFree(name);
        ddl.put(publication.with(name, publication.owner()));
    }

    public void changeOwner(String name, int owner) {
        var publication = Publication.require(ddl.view(), name);
        if (publication.owner() == owner) {
            return;
        }
        if (!ddl.permissions().isSuperuser()) {
            owned(name);
            ddl.permissions().checkMember(owner);
            ddl.permissions().checkCreateInDatabase(owner);
            boolean hasSchemas =
                    publication.members(ddl.view()).stream().anyMatch(PublicationMember::isSchema);
            if ((publication.isForAllTables() || hasSchemas)
                    && !Objects.requireNonNull(ddl.view().role(owner)).isSuperuser()) {
                throw SqlErrors.denied(
                                "permission denied to change owner of publication \"" + name + "\"")
                        .withHint(
                                "The owner of a FOR %s publication must be a superuser."
                                        .formatted(hasSchemas ? "TABLES IN SCHEMA" : "ALL TABLES"));
            }
        }
        ddl.put(publication.with(name, owner));
    }

    /// Returns a publication that the current role owns.
    public Publication owned(String name) {
        var publication = Publication.require(ddl.view(), name);
        ddl.permissions().checkOwner(publication.owner(), "publication " + name);
        return publication;
    }

    public static ObjectAddress address(Publication publication) {
        return new ObjectAddress(BuiltInObjects.CLASS_PUBLICATION, publication.oid(), 0);
    }

    private void checkFree(String name) {
        if (Publication.find(ddl.view(), name) != null
                || ddl.editor.isTaken(CatalogPrefix.PUBLICATION, 0, name)) {
            throw SqlErrors.duplicateObject("publication \"" + name + "\" already exists");
        }
    }

    private static Publication withOptions(Publication old, List<DefElem> options) {
        var actions = old.actions();
        boolean isViaRoot = old.isViaRoot();
        boolean hasGenerated = old.hasGenerated();
        var seen = new HashSet<String>();
        for (var option : options) {
            if (!seen.add(option.defname())) {
                throw StatementErrors.conflictingOptions().at(option.location() + 1);
            }
            switch (option.defname()) {
                case "publish" -> actions = actions(option.text());
                case "publish_via_partition_root" -> isViaRoot = isOn(option);
                case "publish_generated_columns" -> hasGenerated = hasGenerated(option.text());
                default ->
                        throw SqlErrors.syntax(
                                "unrecognized publication parameter: \"" + option.defname() + "\"");
            }
        }
        return new Publication(
                old.oid(),
                old.name(),
                old.owner(),
                old.isForAllTables(),
                actions,
                isViaRoot,
                hasGenerated);
    }

    private static boolean hasGenerated(@Nullable String value) {
        if (!"stored".equalsIgnoreCase(value) && !"none".equalsIgnoreCase(value)) {
            throw SqlErrors.syntax(
                            "invalid value for publication parameter \"publish_generated_columns\": \"%s\""
                                    .formatted(Objects.requireNonNullElse(value, "")))
                    .withDetail("Valid values are \"none\" and \"stored\".");
        }
        return "stored".equalsIgnoreCase(value);
    }

    private static boolean isOn(DefElem option) {
        return BooleanOption.isOn(option.defname(), option.text());
    }

    private static Set<Action> actions(@Nullable String list) {
        if (list == null) {
            throw SqlErrors.syntax("publish requires a parameter");
        }
        var names = NameList.parse(list);
        if (names == null) {
            throw SqlErrors.syntax("invalid list syntax in parameter \"publish\"");
        }
        var actions = EnumSet.noneOf(Action.class);
        for (var name : names) {
            actions.add(
                    switch (name) {
                        case "insert" -> Action.INSERT;
                        case "update" -> Action.UPDATE;
                        case "delete" -> Action.DELETE;
                        case "truncate" -> Action.TRUNCATE;
                        default ->
                                throw SqlErrors.syntax(
                                        "unrecognized value for publication option \"publish\": \"%s\""
                                                .formatted(name));
                    });
        }
        return actions;
    }

    /// Refuses a row filter or column list of a partitioned table that no longer would apply.
    private Publication checkRestrictions(Publication publication) {
        for (var member : publication.members(ddl.view())) {
            var table = member.isSchema() ? null : ddl.view().relation(member.object());
            if (!publication.isViaRoot()
                    && table != null
                    && table.isPartitioned()
                    && (member.rowFilter() != null || !member.columns().isEmpty())) {
                throw SqlErrors.invalidParameter(
                                "cannot set parameter \"publish_via_partition_root\" to false for publication \"%s\""
                                        .formatted(publication.name()))
                        .withDetail(
                                "The publication contains a %s for partitioned table \"%s\", which is not allowed when \"publish_via_partition_root\" is false."
                                        .formatted(
                                                member.rowFilter() != null
                                                        ? "WHERE clause"
                                                        : "column list",
                                                table.name()));
            }
        }
        return publication;
    }
}
