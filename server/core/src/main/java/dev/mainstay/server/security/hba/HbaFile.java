package dev.mainstay.server.security.hba;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `pg_hba.conf` in use, which [#reload] reads again. Any thread.
public final class HbaFile {

    private static final Logger LOG = LoggerFactory.getLogger(HbaFile.class);

    private final Path path;

    /// Written by [#reload].
    private volatile HbaRules rules;

    /// Why the last reload has refused the file. Guarded by this.
    private @Nullable String refusal;

    private HbaFile(Path path, HbaRules rules) {
        this.path = path;
        this.rules = rules;
    }

    /// @throws IOException if the file cannot be read, has an invalid rule, or has no rule
    public static HbaFile open(Path path) throws IOException {
        var rules = HbaRules.read(path);
        var error = rules.firstError();
        if (error != null) {
            throw new IOException(error);
        }
        if (rules.rows().isEmpty()) {
            throw new IOException("configuration file \"" + path + "\" contains no entries");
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

    /// Reads all files again, because no modification time tells that one has been replaced, or has
    /// appeared where a rule includes it. An invalid file leaves the rules as they are.
    public synchronized void reload() {
        try {
            var now = open(path).rules;
            if (refusal != null || !now.equals(rules)) {
                rules = now;
                refusal = null;
                LOG.info("lets users in by the rules that {} has now", path);
            }
        } catch (IOException e) {
            if (!Objects.equals(e.getMessage(), refusal)) {
                refusal = e.getMessage();
                LOG.warn("goes on with the rules it had: {}", refusal);
            }
        }
    }
}
