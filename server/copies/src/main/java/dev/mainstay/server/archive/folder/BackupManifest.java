package dev.mainstay.server.archive.folder;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Lists the files of a [BaseBackup]. The encoding is frozen.
///
/// @param member the name of the member that took the backup
public record BackupManifest(StateDigest digest, String member, List<StateFile> files) {
    /// The folder of the files' contents, which base backups share.
    public static final String CONTENTS = "files";

    public BackupManifest {
        files = List.copyOf(files);
    }

    /// One file of RocksDB. The archive stores it by its hash, because RocksDB uses the same names
    /// for other contents on other members.
    public record StateFile(String name, long bytes, String hash) {

        /// Returns the name of the content within its timeline.
        public String storedName() {
            return CONTENTS + "/" + hash;
        }
    }

    void write(DataOutputStream out) throws IOException {
        digest.write(out);
        out.writeUTF(member);
        out.writeInt(files.size());
        for (var file : files) {
            out.writeUTF(file.name);
            out.writeLong(file.bytes);
            out.writeUTF(file.hash);
        }
    }

    static BackupManifest read(DataInputStream in) throws IOException {
        var digest = StateDigest.read(in);
        var member = in.readUTF();
        var files = new ArrayList<StateFile>();
        for (int left = in.readInt(); left > 0; left--) {
            var file = new StateFile(in.readUTF(), in.readLong(), in.readUTF());
            if (!file.name.matches("\\w[\\w.-]*") || !file.hash.matches("[0-9a-f]{64}")) {
                throw new IOException("a base backup lists a file that no state has: " + file.name);
            }
            files.add(file);
        }
        return new BackupManifest(digest, member, files);
    }
}
