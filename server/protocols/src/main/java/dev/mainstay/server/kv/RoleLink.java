package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.mainstay.client.proto.User;
import org.jspecify.annotations.Nullable;

/// Links a stored etcd user to a SQL role. It is stored as two extra fields in etcd's message,
/// which older nodes preserve.
///
/// @param role the role's oid, so that a later role with the same name does not match
/// @param secret the role's secret when the user was stored; the user's own password applies while
///   the role's is unchanged
record RoleLink(int role, ByteString secret) {

    private static final int ROLE = 1_000;
    private static final int SECRET = 1_001;

    /// Returns the user's link, or null if the user has no SQL role.
    static @Nullable RoleLink of(User user) {
        var fields = user.getUnknownFields();
        if (!fields.hasField(ROLE)) {
            return null;
        }
        return new RoleLink(
                fields.getField(ROLE).getFixed32List().getFirst(),
                fields.getField(SECRET).getLengthDelimitedList().getFirst());
    }

    User in(User user) {
        var fields =
                UnknownFieldSet.newBuilder(user.getUnknownFields())
                        .addField(ROLE, UnknownFieldSet.Field.newBuilder().addFixed32(role).build())
                        .addField(
                                SECRET,
                                UnknownFieldSet.Field.newBuilder()
                                        .addLengthDelimited(secret)
                                        .build());
        return user.toBuilder().setUnknownFields(fields.build()).build();
    }

    static User without(User user) {
        return user.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()).build();
    }
}
