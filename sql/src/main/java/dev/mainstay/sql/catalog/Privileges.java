package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.kind.AclKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's letters for privileges, which of them each kind of object has, and the text form of
/// grants (`aclitem`).
public final class Privileges {

    /// All privilege letters, in display order.
    public static final String ORDER = "arwdDxtXUCTcsA";

    private Privileges() {}

    /// Returns the letters of all privileges that a kind of object has.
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
        for (int i = 0; i < ORDER.length(); i++) {
            if (letters.indexOf(ORDER.charAt(i)) >= 0) {
                sorted.append(ORDER.charAt(i));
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

    /// Formats a grant as an `aclitem`: `bob=ar*w/postgres`.
    public static String text(Grant grant, CatalogView catalog) {
        var text = new StringBuilder();
        if (grant.grantee() != 0) {
            text.append(role(grant.grantee(), catalog));
        }
        text.append('=');
        for (char letter : sorted(grant.privileges()).toCharArray()) {
            text.append(letter);
            if (grant.options().indexOf(letter) >= 0) {
                text.append('*');
            }
        }
        return text.append('/').append(role(grant.grantor(), catalog)).toString();
    }

    private static String role(int oid, CatalogView catalog) {
        var role = catalog.role(oid);
        if (role == null) {
            return Integer.toUnsignedString(oid);
        }
        boolean isPlain =
                role.name().chars().allMatch(c -> Character.isLetterOrDigit(c) || c == '_');
        return isPlain ? role.name() : '"' + role.name().replace("\"", "\"\"") + '"';
    }

    /// Formats an object's grants, or returns null if it has no ACL stored.
    public static @Nullable List<String> texts(@Nullable Grants grants, CatalogView catalog) {
        return grants == null
                ? null
                : grants.list().stream().map(grant -> text(grant, catalog)).toList();
    }
}
