package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.type.AclItem;
import java.util.ArrayList;
import java.util.List;

/// PostgreSQL's letters for privileges, and which of them each kind of object has.
public final class Privileges {

    public static final String MAINTAIN = "m";
    public static final String HISTORY = "H";

    /// The letters of all privileges, in display order.
    public static final String LETTERS = AclItem.LETTERS + HISTORY;

    private Privileges() {}

    /// Returns the letters of all privileges that can be granted on a kind of object.
    public static String grantable(AclKind kind) {
        return kind == AclKind.RELATION ? all(kind) + MAINTAIN + HISTORY : all(kind);
    }

    /// Returns the letters that ALL stands for. Only a GRANT that names HISTORY opens the past.
    public static String ofKeywordAll(AclKind kind, boolean isGrant) {
        return without(grantable(kind), isGrant ? HISTORY : "");
    }

    /// Returns the letters of the privileges that a kind of object has in PostgreSQL 15, which are
    /// those in the owner's default grant. [MaintainGrants] says when an owner has MAINTAIN.
    public static String all(AclKind kind) {
        return switch (kind) {
            case COLUMN -> "arwx";
            case RELATION -> "arwdDxt";
            case SEQUENCE -> "rwU";
            case DATABASE -> "CTc";
            case FUNCTION -> "X";
            case LANGUAGE, FOREIGN_WRAPPER, FOREIGN_SERVER, TYPE -> "U";
            case LARGE_OBJECT -> "rw";
            case SCHEMA -> "UC";
            case TABLESPACE -> "C";
            case PARAMETER -> "sA";
        };
    }

    /// Returns the default privileges of PUBLIC.
    private static String ofPublic(AclKind kind) {
        return switch (kind) {
            case DATABASE -> "Tc";
            case FUNCTION -> "X";
            case LANGUAGE, TYPE -> "U";
            default -> "";
        };
    }

    /// Returns the ACL of an object that has none stored, like PostgreSQL's `acldefault`.
    public static List<Grant> defaults(AclKind kind, int owner) {
        var grants = new ArrayList<Grant>(2);
        var everybody = ofPublic(kind);
        if (!everybody.isEmpty()) {
            grants.add(new Grant(0, owner, everybody, ""));
        }
        if (kind != AclKind.COLUMN) {
            grants.add(new Grant(owner, owner, all(kind), ""));
        }
        return List.copyOf(grants);
    }

    /// Returns the letters in display order, without duplicates.
    public static String sorted(String letters) {
        var sorted = new StringBuilder();
        for (int i = 0; i < LETTERS.length(); i++) {
            if (letters.indexOf(LETTERS.charAt(i)) >= 0) {
                sorted.append(LETTERS.charAt(i));
            }
        }
        return sorted.toString();
    }

    /// Returns the letters that are also in `others`.
    public static String common(String letters, String others) {
        return without(letters, without(letters, others));
    }

    public static String without(String letters, String others) {
        var left = new StringBuilder();
        for (int i = 0; i < letters.length(); i++) {
            if (others.indexOf(letters.charAt(i)) < 0) {
                left.append(letters.charAt(i));
            }
        }
        return left.toString();
    }
}
