package dev.mainstay.server.security;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who came in, who was turned away, and who changed what others rely on: lines of the journal, by
/// the logger `mainstay.audit`. What a client said of itself is quoted, and never a secret.
public final class Audit {

    private static final Logger LOG = LoggerFactory.getLogger("mainstay.audit");
    private static final int SAID_CHARS_MAX = 200;

    private Audit() {}

    /// @param door `sql`, `etcd` or `http`
    public static void signedOn(String door, String user, String from, String method) {
        LOG.info("signed on: user={} door={} from={} by={}", quoted(user), door, from, method);
    }

    public static void refused(String door, String user, String from, String why) {
        LOG.warn("refused: user={} door={} from={} why={}", quoted(user), door, from, quoted(why));
    }

    /// @param user who asks for it; null for whoever needs no name
    public static void change(@Nullable String user, String from, String what) {
        LOG.info("change: {} user={} from={}", what, user == null ? "-" : quoted(user), from);
    }

    static void leavesOut(int lines) {
        LOG.warn("left out: what follows {} lines of one kind within a minute", lines);
    }

    /// Nobody writes lines of his own into the journal.
    public static String quoted(String said) {
        var text = new StringBuilder("\"");
        for (int i = 0; i < Math.min(said.length(), SAID_CHARS_MAX); i++) {
            char c = said.charAt(i);
            if (c < ' ' || c == 0x7F || c == '"' || c == '\\' || c == '\u2028' || c == '\u2029') {
                text.append(String.format("\\u%04x", (int) c));
            } else {
                text.append(c);
            }
        }
        return text.append(said.length() > SAID_CHARS_MAX ? "…\"" : "\"").toString();
    }
}
