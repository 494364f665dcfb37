package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.kind.RelationKind;

/// Checks that a relation is of the kind that a statement names.
public final class RelationKinds {

    private RelationKinds() {}

    public static boolean is(RelationKind kind, ObjectType type) {
        return switch (type) {
            case TABLE -> kind.isTable();
            case VIEW -> kind == RelationKind.VIEW;
            case MATVIEW -> kind == RelationKind.MATERIALIZED_VIEW;
            case SEQUENCE -> kind == RelationKind.SEQUENCE;
            case INDEX -> kind == RelationKind.INDEX;
            case FOREIGN_TABLE -> false;
            case TYPE -> kind == RelationKind.COMPOSITE_TYPE;
            default -> true;
        };
    }

    public static void check(DdlStatement.Resolved found, ObjectType type) {
        if (!is(found.kind(), type)) {
            throw ObjectErrors.wrongKind(found.name(), article(type));
        }
    }

    public static String article(ObjectType type) {
        return switch (type) {
            case INDEX -> "an index";
            case MATVIEW -> "a materialized view";
            case TYPE -> "a composite type";
            case FOREIGN_TABLE -> "a foreign table";
            default -> "a " + type.keywords().toLowerCase(java.util.Locale.ROOT);
        };
    }
}
