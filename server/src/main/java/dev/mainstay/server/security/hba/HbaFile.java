package dev.mainstay.server.security.hba;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `pg_hba.conf` in use, which [#reload] reads again when it has changed. Any thread.
public final class HbaFile {

    private static final Logger LOG = LoggerFactory.getLogger(HbaFile.class);

    /// The modification time of a missing file.
    private static final FileTime NEVER = FileTime.fromMillis(0);

    private final Path path;
    private volatile HbaRules rules;
    private List<FileTime> changed;

    private HbaFile(Path path, HbaRules rules) {
        this.path = path;
        this.rules = rules;
        this.changed = times(rules);
    }

    /// Returns the modification times of the file and of the `@` files that it includes.
    private List<FileTime> times(HbaRules of) {
        var times = new ArrayList<FileTime>();
        times.add(time(path));
        of.lists().forEach(list -> times.add(time(list)));
        return times;
    }

    private static FileTime time(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException e) {
            return NEVER;
        }
    }

    /// @throws IOException if the file cannot be read, or has an invalid rule
    public static HbaFile open(Path path) throws IOException {
        var rules = HbaRules.read(path);
        var error = rules.firstError();
        if (error != null) {
            throw new IOException(path + ", " + error);
        }
        return new HbaFile(path, rules);
    }

    /// Returns the rules in force.
    public HbaRules rules() {
        return rules;
    }

    /// Returns the rules that are in the file now, including invalid ones.
    public HbaRules written() {
        try {
            return HbaRules.read(path);
        } catch (IOException e) {
            return rules;
        }
    }

    public synchronized void reload() {
        try {
            var now = times(rules);
            if (now.equals(changed)) {
                return;
            }
            changed = now;
            rules = open(path).rules;
            changed = times(rules);
            LOG.info("lets users in by the rules that {} has now", path);
        } catch (IOException e) {
            LOG.warn("goes on with the rules it had: {}", e.getMessage());
        }
    }
}
