package dev.mainstay.server.backup;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.Arrays;

/// A lease as etcd stores it: `leasepb.Lease`, which is no part of its API.
record EtcdLease(long id, long ttlSeconds) {

    private static final int ID = 1;
    private static final int TTL = 2;
    private static final int BYTES_MAX = 32;

    byte[] encode() throws IOException {
        var bytes = new byte[BYTES_MAX];
        var out = CodedOutputStream.newInstance(bytes);
        out.writeInt64(ID, id);
        out.writeInt64(TTL, ttlSeconds);
        return Arrays.copyOf(bytes, out.getTotalBytesWritten());
    }

    static EtcdLease decode(byte[] bytes) throws IOException {
        var in = CodedInputStream.newInstance(bytes);
        long id = 0;
        long ttl = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag >>> 3) {
                case ID -> id = in.readInt64();
                case TTL -> ttl = in.readInt64();
                default -> {
                    var _ = in.skipField(tag);
                }
            }
        }
        return new EtcdLease(id, ttl);
    }
}
