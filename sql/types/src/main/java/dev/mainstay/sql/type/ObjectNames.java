package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import org.jspecify.annotations.Nullable;

/// Converts between oids and names for the reg* types, such as regclass. The names come from the
/// catalog, so code that has a catalog puts an implementation into the session's [Formats].
public interface ObjectNames {

    /// Resolves no names, and prints oids as numbers.
    ObjectNames NONE =
            new ObjectNames() {
                @Override
                public long oid(int type, String name) {
                    throw SqlException.unsupported(Types.get(type).name() + " without a catalog");
                }

                @Override
                public String name(int type, long oid) {
                    return Long.toString(oid);
                }
            };

    /// Returns the oid for a name, which may be schema-qualified.
    ///
    /// @param type the reg* type's oid, which selects the kind of object
    long oid(int type, String name);

    /// Returns the name, quoted and qualified so that it resolves to the object again, or the oid's
    /// digits if there is no such object.
    String name(int type, long oid);

    /// Returns the type modifier in a type's name, such as that of `varchar(5)`, or -1.
    default int typmod(String typeName) {
        throw SqlException.unsupported("a type name without a catalog");
    }

    /// Throws if a value violates a domain's constraints. The method is here because it needs the
    /// catalog too.
    default void checkDomain(int domain, @Nullable Object value) {}

    /// Returns the roles for the text of an `aclitem`, or null if the text has their keys.
    default AclItem.@Nullable Roles aclRoles() {
        return null;
    }

    /// See [Formats#readClock].
    default void noteClockRead() {}

    /// Sends the client a warning about its input.
    default void sendNotice(Notice notice) {}
}
