package dev.mainstay.server.security;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes logins, refusals and administrative changes to the logger `mainstay.audit`. Text from a
/// client is quoted, and secrets are never logged.
public final class Audit {

    private static final Logger LOG = LoggerFactory.getLogger("mainstay.audit");
    private static final int QUOTED_CHARS_MAX = 200;

    private Audit() {}

    /// @param api `sql`, `etcd` or `http`
    public static void loggedIn(String api, String user, String from, String method) {
        LOG.info("signed on: user={} door={} from={} by={}", quoted(user), api, from, method);
    }

    public static void refused(String api, String user, String from, String why) {
        LOG.warn("refused: user={} door={} from={} why={}", quoted(user), api, from, quoted(why));
    }

    /// @param user who made the change; null if the caller needed no user name
    public static void change(@Nullable String user, String from, String what) {
        LOG.info("change: {} user={} from={}", what, user == null ? "-" : quoted(user), from);
    }

    static void suppressed(int lines) {
        LOG.warn("left out: what follows {} lines of one kind within a minute", lines);
    }

    /// Quotes, escapes and truncates a client's text, so that it cannot forge log lines.
    public static String quoted(String input) {
        var text = new StringBuilder("\"");
        for (int i = 0; i < Math.min(input.length(), QUOTED_CHARS_MAX); i++) {
            char c = input.charAt(i);
            if (c < ' ' || c == 0x7F || c == '"' || c == '\\' || c == '\u2028' || c == '\u2029') {
                text.append(String.format("\\u%04x", (int) c));
            } else {
                text.append(c);
            }
        }
        return text.append(input.length() > QUOTED_CHARS_MAX ? "…\"" : "\"").toString();
    }
}
