package dev.mainstay.sql.largeobject;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.txn.LargeObjectDescriptors;
import dev.mainstay.sql.txn.LargeObjectDescriptors.Descriptor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Bytes;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The SQL functions of large objects, except those on the server's files. All are strict.
public final class LargeObjectFunctions {
    /// The functions that read with the calling statement's snapshot, although they are volatile.
    public static final Set<String> USING_SNAPSHOT =
            Set.of("be_lo_open", "be_lo_get", "be_lo_get_fragment");

    private static final int INV_WRITE = 0x2_0000;
    private static final int INV_READ = 0x4_0000;

    private final Env env;
    private final Transaction transaction;
    private final LargeObjectDescriptors descriptors;

    private LargeObjectFunctions(Env env) {
        this.env = env;
        transaction = env.session().current().transaction();
        descriptors = transaction.snapshots().largeObjects();
    }

    public static void register(Builtins builtins) {
        builtins.one("be_lo_creat", (call, _) -> of(call).create(0, "lo_creat"))
                .one("be_lo_create", (call, oid) -> of(call).create(int4(oid), "lo_create"))
                .two(
                        "be_lo_from_bytea",
                        (call, oid, data) -> of(call).fromBytes(int4(oid), bytes(data)))
                .one("be_lo_unlink", (call, oid) -> of(call).unlink(int4(oid)))
                .one("be_lo_get", (call, oid) -> of(call).get(int4(oid), 0, Long.MAX_VALUE))
                .many(
                        "be_lo_get_fragment",
                        (call, a) ->
                                of(call).get(
                                                int4(a[0]),
                                                StrictArguments.integer(a[1]),
                                                StrictArguments.integer(a[2])))
                .many(
                        "be_lo_put",
                        (call, a) ->
                                of(call).put(
                                                int4(a[0]),
                                                StrictArguments.integer(a[1]),
                                                bytes(a[2])))
                .two("be_lo_open", (call, oid, mode) -> of(call).open(int4(oid), int4(mode)))
                .one("be_lo_close", (call, fd) -> of(call).close(int4(fd)))
                .two("be_loread", (call, fd, length) -> of(call).read(int4(fd), int4(length)))
                .two("be_lowrite", (call, fd, data) -> of(call).write(int4(fd), bytes(data)))
                .many(
                        "be_lo_lseek",
                        (call, a) ->
                                narrow(
                                        of(call).seek(
                                                        int4(a[0]),
                                                        StrictArguments.integer(a[1]),
                                                        int4(a[2])),
                                        "lo_lseek",
                                        a[0]))
                .many(
                        "be_lo_lseek64",
                        (call, a) ->
                                of(call).seek(
                                                int4(a[0]),
                                                StrictArguments.integer(a[1]),
                                                int4(a[2])))
                .one("be_lo_tell", (call, fd) -> narrow(of(call).tell(int4(fd)), "lo_tell", fd))
                .one("be_lo_tell64", (call, fd) -> of(call).tell(int4(fd)))
                .two(
                        "be_lo_truncate",
                        (call, fd, size) ->
                                of(call).truncate(int4(fd), StrictArguments.integer(size)))
                .two(
                        "be_lo_truncate64",
                        (call, fd, size) ->
                                of(call).truncate(int4(fd), StrictArguments.integer(size)));
    }

    private static LargeObjectFunctions of(CallSite call) {
        return new LargeObjectFunctions(call.env());
    }

    private static int int4(@Nullable Object value) {
        return (int) StrictArguments.integer(value);
    }

    private static byte[] bytes(@Nullable Object value) {
        return ((Bytes) Objects.requireNonNull(value)).bytes();
    }

    private static int narrow(long position, String function, @Nullable Object descriptor) {
        if (position > Integer.MAX_VALUE) {
            throw SqlErrors.numberOutOfRange(
                    function + " result out of range for large-object descriptor " + descriptor);
        }
        return (int) position;
    }

    private LargeObjectWriter writer(String function) {
        env.session().largeObjects().checkWritable(function + "()");
        return new LargeObjectWriter(transaction);
    }

    private LargeObjectReader newest() {
        return LargeObjectReader.ofNewest(transaction, transaction.databaseOid());
    }

    /// @param wanted 0 for any free oid
    private long create(int wanted, String function) {
        var writer = writer(function);
        while (true) {
            Interrupts.check();
            int oid = wanted == 0 ? env.session().largeObjects().newOid() : wanted;
            if (writer.create(oid, env.session().identity().currentRole(), env.catalog())) {
                return Integer.toUnsignedLong(oid);
            }
            if (wanted != 0) {
                throw new SqlException(
                                SqlState.UNIQUE_VIOLATION,
                                "duplicate key value violates unique constraint"
                                        + " \"pg_largeobject_metadata_oid_index\"")
                        .withDetail(
                                "Key (oid)=("
                                        + Integer.toUnsignedString(oid)
                                        + ") already exists.");
            }
        }
    }

    private long fromBytes(int wanted, byte[] data) {
        long oid = create(wanted, "lo_from_bytea");
        new LargeObjectWriter(transaction).write((int) oid, 0, data);
        return oid;
    }

    private int unlink(int oid) {
        var writer = writer("lo_unlink");
        // Only the owner may lock the object, and the owner may change during the wait.
        new LargeObjectAccess(env, newest().get(oid)).checkOwnerUnlessCompatible();
        new LargeObjectAccess(env, writer.lock(oid)).checkOwnerUnlessCompatible();
        writer.unlink(oid);
        return 1;
    }

    private Bytes get(int oid, long position, long length) {
        if (length < 0) {
            throw SqlErrors.invalidParameter("requested length cannot be negative");
        }
        var reader = LargeObjectReader.ofStatement(env);
        new LargeObjectAccess(env, reader.get(oid)).check(AclPrivilege.SELECT);
        return Bytes.wrap(reader.read(oid, checked(position), length));
    }

    private String put(int oid, long position, byte[] data) {
        var writer = writer("lo_put");
        checkReadWrite(newest().get(oid));
        writer.write(oid, checked(position), data);
        return "";
    }

    private void checkReadWrite(LargeObject object) {
        var access = new LargeObjectAccess(env, object);
        access.check(AclPrivilege.SELECT);
        access.check(AclPrivilege.UPDATE);
    }

    /// A descriptor that may write sees the newest state, and any other the opening statement's.
    private int open(int oid, int mode) {
        if ((mode & (INV_READ | INV_WRITE)) == 0) {
            throw SqlErrors.invalidParameter("invalid flags for opening a large object: " + mode);
        }
        boolean isWritable = (mode & INV_WRITE) != 0;
        long past = env.catalog().pastRevision();
        var object =
                (isWritable && past == 0 ? newest() : LargeObjectReader.ofStatement(env)).get(oid);
        if (isWritable) {
            checkReadWrite(object);
        } else {
            new LargeObjectAccess(env, object).check(AclPrivilege.SELECT);
        }
        return descriptors.open(oid, isWritable, past);
    }

    private int close(int number) {
        descriptors.close(number);
        return 0;
    }

    private LargeObjectReader reader(Descriptor open) {
        if (open.pastRevision != 0) {
            return LargeObjectReader.ofPast(transaction, open.pastRevision, env.catalog());
        }
        return open.isWritable
                ? newest()
                : LargeObjectReader.ofSnapshot(transaction, open.snapshot);
    }

    private Bytes read(int number, int length) {
        var open = descriptors.get(number);
        var bytes = reader(open).read(open.oid, open.position, length);
        open.position += bytes.length;
        return Bytes.wrap(bytes);
    }

    private Descriptor writable(int number) {
        var open = descriptors.get(number);
        if (!open.isWritable) {
            throw SqlErrors.wrongState(
                    "large object descriptor " + number + " was not opened for writing");
        }
        return open;
    }

    private int write(int number, byte[] data) {
        var open = writable(number);
        writer("lowrite").write(open.oid, open.position, data);
        open.position += data.length;
        return data.length;
    }

    private int truncate(int number, long size) {
        var open = writable(number);
        writer("lo_truncate").truncate(open.oid, size);
        return 0;
    }

    private long tell(int number) {
        return descriptors.get(number).position;
    }

    private long seek(int number, long offset, int whence) {
        var open = descriptors.get(number);
        long start =
                switch (whence) {
                    case 0 -> 0;
                    case 1 -> open.position;
                    case 2 -> reader(open).size(open.oid);
                    default ->
                            throw SqlErrors.invalidParameter("invalid whence setting: " + whence);
                };
        open.position = checked(start + offset);
        return open.position;
    }

    private static long checked(long position) {
        if (position < 0 || position > LargeObjectWriter.BYTES_MAX) {
            throw SqlErrors.invalidParameter("invalid large object seek target: " + position);
        }
        return position;
    }
}
