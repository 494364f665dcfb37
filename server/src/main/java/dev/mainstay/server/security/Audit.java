package dev.mainstay.server.security;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes logins, refusals and administrative changes to the logger `mainstay.audit`. Text from a
/// client is quoted, and secrets are never logged.
public final class Audit {

    private static final Logger LOG = LoggerFactory.getLogger("mainstay.audit");
    private static final int SAID_CHARS_MAX = 200;

    private Audit() {}

    /// @param api `sql`, `etcd` or `http`
    public static void signedOn(String door, String user, String from, String method) {
        LOG.info("signed on: user={} door={} from={} by={}", quoted(user), door, from, method);
    }

    public static void refused(String door, String user, String from, String why) {
        LOG.warn("refused: user={} door={} from={} why={}", quoted(user), door, from, quoted(why));
    }

    /// @param user who made the change; null if the caller needed no user name
    public static void change(@Nullable String user, String from, String what) {
        LOG.info("change: {} user={} from={}", what, user == null ? "-" : quoted(user), from);
    }

    static void leavesOut(int lines) {
        LOG.warn("left out: what follows {} lines of one kind within a minute", lines);
    }

    /// Quotes, escapes and truncates a client's text, so that it cannot forge log lines.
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
