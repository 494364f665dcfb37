package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.ArrayList;

/// Describes objects as error messages and `pg_describe_object` do: `column id of table orders`.
public final class ObjectDescriptions {

    private final CatalogView catalog;
    private final ObjectNameText names;

    public ObjectDescriptions(CatalogView catalog) {
        this.catalog = catalog;
        this.names = new ObjectNameText(catalog, false);
    }

    public String of(ObjectAddress node) {
        int oid = node.object();
        return switch (node.catalog()) {
            case BuiltInObjects.CLASS_RELATION ->
                    node.column() == 0 ? relation(oid) : column(oid, node.column());
            case BuiltInObjects.CLASS_TYPE -> "type " + names.type(oid, -1);
            case BuiltInObjects.CLASS_NAMESPACE -> "schema " + names.schema(oid);
            case BuiltInObjects.CLASS_CONSTRAINT -> constraint(oid);
            case BuiltInObjects.CLASS_TRIGGER -> trigger(oid);
            case BuiltInObjects.CLASS_POLICY -> policy(oid);
            case BuiltInObjects.CLASS_ROLE -> {
                var role = catalog.role(oid);
                yield "role " + (role == null ? oid : role.name());
            }
            case BuiltInObjects.CLASS_DATABASE -> {
                var database = catalog.database(oid);
                yield "database " + (database == null ? oid : database.name());
            }
            case ObjectDependencies.CLASS_DEFAULT -> columnDefault(oid);
            case ObjectDependencies.CLASS_RULE -> rule(oid);
            case BuiltInObjects.CLASS_PROCEDURE -> procedure(oid);
            case BuiltInObjects.CLASS_EXTENSION -> "extension " + extension(oid);
            case BuiltInObjects.CLASS_SUBSCRIPTION -> subscription(oid);
            case Collation.CLASS -> "collation " + CollationCatalog.of(catalog).name(oid);
            case ExtendedStatistics.CLASS -> statistics(oid);
            case BuiltInObjects.CLASS_PUBLICATION -> publication(oid);
            case BuiltInObjects.CLASS_PUBLICATION_TABLE, BuiltInObjects.CLASS_PUBLICATION_SCHEMA ->
                    publicationMember(oid);
            case BuiltInObjects.CLASS_OPERATOR -> operator(oid);
            default -> member(oid);
        };
    }

    private String relation(int oid) {
        var relation = catalog.relation(oid);
        return relation == null
                ? "index " + names.relation(oid)
                : kind(relation) + " " + names.relation(relation);
    }

    /// Returns a relation's kind as messages name it.
    public static String kind(Relation relation) {
        return switch (relation.kind()) {
            case VIEW -> "view";
            case MATERIALIZED_VIEW -> "materialized view";
            case SEQUENCE -> "sequence";
            case COMPOSITE_TYPE -> "composite type";
            case TABLE, INDEX, PARTITIONED_TABLE -> "table";
        };
    }

    private String column(int oid, int number) {
        var relation = catalog.relation(oid);
        return relation == null || number > Shape18.seen(relation, catalog).columns().size()
                ? "column " + number + " of " + relation(oid)
                : "column "
                        + Shape18.seen(relation, catalog).column(number).name()
                        + " of "
                        + relation(oid);
    }

    private String constraint(int oid) {
        for (var object : catalog.mentioning(oid)) {
            if (object instanceof Relation relation) {
                for (var constraint : relation.constraints()) {
                    if (constraint.oid() == oid) {
                        return "constraint "
                                + constraint.name()
                                + " on "
                                + relation(relation.oid());
                    }
                }
            } else if (object instanceof UserType type) {
                for (var check : type.checks()) {
                    if (check.oid() == oid) {
                        return "constraint " + check.name();
                    }
                }
            }
        }
        var notNull = NotNullConstraint.find(catalog, oid);
        if (notNull == null) {
            return "constraint " + Integer.toUnsignedString(oid);
        }
        var owner = NotNullConstraint.owner(catalog, oid);
        return "constraint "
                + notNull.name()
                + (owner.column() == 0 ? "" : " on " + relation(owner.object()));
    }

    private String trigger(int oid) {
        for (var relation : catalog.relationsMentioning(oid)) {
            for (var trigger : relation.triggers()) {
                if (trigger.oid() == oid) {
                    return "trigger " + trigger.name() + " on " + relation(relation.oid());
                }
            }
        }
        return "trigger " + Integer.toUnsignedString(oid);
    }

    private String policy(int oid) {
        for (var relation : catalog.relationsMentioning(oid)) {
            var policy = relation.rowSecurity().policy(oid);
            if (policy != null) {
                return "policy " + policy.name() + " on " + relation(relation.oid());
            }
        }
        return "policy " + Integer.toUnsignedString(oid);
    }

    private String columnDefault(int oid) {
        for (var relation : catalog.relationsMentioning(oid)) {
            for (var column : relation.columns()) {
                if (ObjectDependencies.columnDefault(relation, column.number()).object() == oid) {
                    return "default value for " + column(relation.oid(), column.number());
                }
            }
        }
        return "default value";
    }

    private String rule(int oid) {
        for (var relation : catalog.relationsMentioning(oid)) {
            if (ObjectDependencies.rule(relation).object() == oid) {
                return "rule _RETURN on " + relation(relation.oid());
            }
        }
        return "rule";
    }

    private String extension(int oid) {
        for (var object : catalog.mentioning(oid)) {
            if (object instanceof Extension extension && extension.oid() == oid) {
                return extension.name();
            }
        }
        return Integer.toUnsignedString(oid);
    }

    private String statistics(int oid) {
        var object = ExtendedStatistics.find(catalog, oid);
        if (object == null) {
            return "statistics object " + Integer.toUnsignedString(oid);
        }
        var schema = object.isVisible(catalog) ? "" : names.schema(object.namespace()) + ".";
        return "statistics object " + schema + IdentifierQuoting.quote(object.name());
    }

    private String publication(int oid) {
        var publication = Publication.find(catalog, oid);
        return "publication " + (publication == null ? oid : publication.name());
    }

    private String publicationMember(int oid) {
        var member = PublicationMember.find(catalog, oid);
        if (member == null) {
            return "object " + Integer.toUnsignedString(oid);
        }
        return "publication of %s in %s"
                .formatted(
                        member.isSchema()
                                ? "schema " + names.schema(member.object())
                                : relation(member.object()),
                        publication(member.publication()));
    }

    private String subscription(int oid) {
        var subscription = Subscription.find(catalog, oid);
        return "subscription " + (subscription == null ? oid : subscription.name());
    }

    private String procedure(int oid) {
        var procedure = ProcedureCatalog.of(catalog, oid);
        if (procedure == null) {
            return "function " + Integer.toUnsignedString(oid);
        }
        var types = new ArrayList<String>();
        for (int type : procedure.argumentTypes()) {
            types.add(names.type(type, -1));
        }
        return "function " + names.procedure(procedure) + "(" + String.join(",", types) + ")";
    }

    private String operator(int oid) {
        var operator = OperatorCatalog.of(catalog, oid);
        if (operator == null) {
            return "operator " + Integer.toUnsignedString(oid);
        }
        return "operator %s%s(%s,%s)"
                .formatted(
                        OperatorCatalog.isVisible(catalog, operator)
                                ? ""
                                : names.schema(operator.namespace()) + ".",
                        operator.name(),
                        operator.left() == 0 ? "NONE" : names.type(operator.left(), -1),
                        names.type(operator.right(), -1));
    }

    private String cast(int source, int target) {
        return "cast from " + names.type(source, -1) + " to " + names.type(target, -1);
    }

    /// Describes a cast, or an object of a kind that only extensions add.
    private String member(int oid) {
        var cast = UserCast.find(catalog, oid);
        if (cast != null) {
            return cast(cast.source(), cast.target());
        }
        var search = TextSearchObject.find(catalog, oid);
        if (search != null) {
            return search.kind().description() + " " + names.textSearch(oid);
        }
        var member = ExtensionMembers.find(oid);
        if (member == null) {
            return "object " + Integer.toUnsignedString(oid);
        }
        var row = member.row();
        int namespace = ExtensionMembers.namespace(oid, 0, catalog);
        return switch (member.catalog()) {
            case ExtensionMembers.CLASS_ACCESS_METHOD -> "access method " + row.text("amname");
            case BuiltInObjects.CLASS_CAST -> cast(row.oid("castsource"), row.oid("casttarget"));
            case BuiltInObjects.CLASS_OPERATOR_CLASS ->
                    "operator class "
                            + names.procedure(namespace, row.text("opcname"))
                            + forMethod(row.oid("opcmethod"));
            default ->
                    "operator family "
                            + names.procedure(namespace, row.text("opfname"))
                            + forMethod(row.oid("opfmethod"));
        };
    }

    private static String forMethod(int method) {
        return Seed.of("pg_am").rows().stream()
                .filter(row -> row.oid("oid") == method)
                .map(row -> " for access method " + row.text("amname"))
                .findFirst()
                .orElseThrow();
    }
}
