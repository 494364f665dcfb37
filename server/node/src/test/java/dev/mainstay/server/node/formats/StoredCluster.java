package dev.mainstay.server.node.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.CodedInputStream;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// Unpacks the three members that `/formats/clusters/make` has stored, and moves them to free
/// ports.
final class StoredCluster {

    private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d{3}(\\d\\d)");
    private static final Pattern HAS_ADDRESSES =
            Pattern.compile("founders|configuration|raft-meta\\.conf|log_.*");
    private static final int SEGMENT_HEADER_BYTES = 8;

    private StoredCluster() {}

    static List<InProcessNode> unpack(int format, Path folder) throws Exception {
        OldData.unpack("/formats/clusters/" + format + ".zip", folder);
        int basePort = FreePorts.block(24);
        try (var files = Files.walk(folder)) {
            for (var file : files.toList()) {
                if (HAS_ADDRESSES.matcher(file.getFileName().toString()).matches()) {
                    movePorts(file, basePort);
                }
            }
        }
        var nodes = new ArrayList<InProcessNode>();
        for (int n = 0; n < 3; n++) {
            var lines =
                    List.of(
                            "node.name = n" + n,
                            "node.directory = data",
                            "disk.reserve = 0",
                            "listen.sql_port = " + (basePort + 10 * n));
            var file = Files.write(folder.resolve("n" + n + "/node.conf"), lines);
            nodes.add(new InProcessNode(file, ConfigLoader.load(file)));
        }
        return nodes;
    }

    private static void movePorts(Path file, int basePort) throws IOException {
        var bytes =
                PORT.matcher(Files.readString(file, ISO_8859_1))
                        .replaceAll(port ->
                                Integer.toString(basePort + Integer.parseInt(port.group(1))))
                        .getBytes(ISO_8859_1);
        if (file.getFileName().toString().startsWith("log_")) {
            correctChecksums(bytes);
        }
        Files.write(file, bytes);
    }

    private static void correctChecksums(byte[] segment) throws IOException {
        for (int at = SEGMENT_HEADER_BYTES; at < segment.length && segment[at] != 0; ) {
            var in = CodedInputStream.newInstance(segment, at, segment.length - at);
            int length = in.readRawVarint32() + in.getTotalBytesRead();
            var crc = new CRC32C();
            crc.update(segment, at, length);
            ByteBuffer.wrap(segment).putInt(at + length, (int) crc.getValue());
            at += length + Integer.BYTES;
        }
    }
}
