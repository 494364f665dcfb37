package dev.mainstay.sql.largeobject;

import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata of a large object: a row of `pg_largeobject_metadata`, and the object's length.
///
/// @param acl null if the object has the default privileges
public record LargeObject(int oid, int owner, long size, @Nullable List<Grant> acl) {
    /// The oid of `pg_largeobject`, by which comments and dependencies name this kind of object.
    public static final int CLASS = 2613;

    private static final int FORMAT = 1;

    /// Returns the ACL, or the default privileges.
    public List<Grant> grants() {
        return acl == null ? Privileges.defaults(AclKind.LARGE_OBJECT, owner) : acl;
    }

    public LargeObject withRights(int newOwner, @Nullable List<Grant> newAcl) {
        return new LargeObject(oid, newOwner, size, newAcl);
    }

    LargeObject withSize(long newSize) {
        return new LargeObject(oid, owner, newSize, acl);
    }

    /// Returns the object's name in messages.
    public static String describe(int oid) {
        return "large object " + Integer.toUnsignedString(oid);
    }

    static SqlException missing(int oid) {
        return SqlErrors.undefinedObject(describe(oid) + " does not exist");
    }

    /// Returns the stored form, which is part of the disk format.
    byte[] encode() {
        var out = new ByteSink(16).int8(FORMAT).int32(owner).varint(size).int8(acl == null ? 0 : 1);
        if (acl != null) {
            out.varint(acl.size());
            for (var grant : acl) {
                out.int32(grant.grantee()).int32(grant.grantor());
                out.text(grant.privileges()).text(grant.options());
            }
        }
        return out.toByteArray();
    }

    static LargeObject decode(int oid, byte[] value, int offset) {
        var in = new ByteSource(value);
        in.skip(offset);
        int format = in.int8();
        assert format == FORMAT : "unknown format of large objects: " + format;
        int owner = in.int32();
        long size = in.varint();
        if (!in.flag()) {
            return new LargeObject(oid, owner, size, null);
        }
        var acl = new ArrayList<Grant>();
        for (int left = in.count(1); left > 0; left--) {
            acl.add(new Grant(in.int32(), in.int32(), in.text(), in.text()));
        }
        return new LargeObject(oid, owner, size, List.copyOf(acl));
    }
}
