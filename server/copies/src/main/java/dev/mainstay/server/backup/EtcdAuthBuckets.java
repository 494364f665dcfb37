package dev.mainstay.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.mainstay.client.proto.Role;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.kv.EtcdAccounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// Reads and writes the buckets in which etcd keeps its users and roles.
final class EtcdAuthBuckets {

    static final String AUTH = "auth";
    static final String USERS = "authUsers";
    static final String ROLES = "authRoles";

    private static final byte[] ENABLED = "authEnabled".getBytes(UTF_8);
    private static final byte[] REVISION = "authRevision".getBytes(UTF_8);
    private static final byte[] ON = {1};

    /// A user of this name would be the same account as the superuser that every cluster has.
    private static final String SUPERUSER = "postgres";

    private EtcdAuthBuckets() {}

    /// @throws IOException also if a cluster cannot have these accounts
    static EtcdAccounts read(BoltReader from) throws IOException {
        boolean isOn = false;
        var found = from.bucket(AUTH);
        while (found.isPresent() && found.get().next()) {
            isOn |=
                    Arrays.equals(found.get().key(), ENABLED)
                            && Arrays.equals(found.get().value(), ON);
        }
        var users = messages(from, USERS, User.parser());
        if (users.stream().anyMatch(user -> user.getName().toStringUtf8().equals(SUPERUSER))) {
            throw new IOException(
                    "its user %s would be SQL's superuser: replace the user by one of another name, and take a new snapshot"
                            .formatted(SUPERUSER));
        }
        return new EtcdAccounts(isOn, users, messages(from, ROLES, Role.parser()));
    }

    private static <M> List<M> messages(BoltReader from, String bucket, Parser<M> parser)
            throws IOException {
        var messages = new ArrayList<M>();
        var found = from.bucket(bucket);
        while (found.isPresent() && found.get().next()) {
            if (!ByteString.copyFrom(found.get().key()).isValidUtf8()) {
                throw new IOException("the name of a user or role in it is not UTF-8");
            }
            try {
                messages.add(parser.parseFrom(found.get().value()));
            } catch (InvalidProtocolBufferException e) {
                throw new IOException("a user or role in it is damaged", e);
            }
        }
        return messages;
    }

    static void write(EtcdAccounts accounts, BoltWriter out) throws IOException {
        out.bucket(
                AUTH,
                bucket -> {
                    bucket.put(ENABLED, accounts.isOn() ? ON : new byte[1]);
                    bucket.put(REVISION, EtcdSnapshot.number(1));
                });
        out.bucket(USERS, bucket -> put(accounts.users(), User::getName, bucket));
        out.bucket(ROLES, bucket -> put(accounts.roles(), Role::getName, bucket));
    }

    private static <M extends MessageLite> void put(
            List<M> messages, Function<M, ByteString> name, BoltWriter.Bucket bucket)
            throws IOException {
        var order = Comparator.comparing(name, ByteString.unsignedLexicographicalComparator());
        for (var message : messages.stream().sorted(order).toList()) {
            bucket.put(name.apply(message).toByteArray(), message.toByteArray());
        }
    }
}
