package dev.mainstay.server.pgwire;

import dev.mainstay.sql.decode.ReplicationParser;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Encoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the first packets of a connection, before authentication: SSLRequest, GSSENCRequest,
/// CancelRequest and StartupMessage.
sealed interface StartupPackets {

    /// @param parameters by name, in the client's order; without those of the protocol itself
    /// @param isReplication whether the client asks for logical replication
    /// @param takesLongKey whether the protocol, from 3.2 on, allows a cancel key of any length
    record Open(
            String user,
            String database,
            Map<String, String> parameters,
            boolean isReplication,
            boolean takesLongKey)
            implements StartupPackets {}

    record Cancel(int processId, CancelKey key) implements StartupPackets {}

    int PACKET_MAX = 10_000;
    int VERSION = 3 << 16 | 2;
    String SUPPORTED = ": server supports 3.0 to 3.2";
    int CANCEL = 80_877_102;
    int SSL = 80_877_103;
    int GSSENC = 80_877_104;

    /// Negotiates encryption and returns the client's request; null for a malformed CancelRequest.
    static @Nullable StartupPackets read(MessageReader in, MessageWriter out, PgTls encryption)
            throws IOException {
        if (encryption.canBegin() && in.beginsWith(PgTls.HANDSHAKE)) {
            encryption.beginDirect();
        }
        while (true) {
            int length = in.readStartupPacket(PACKET_MAX);
            int code = in.getInt();
            switch (code) {
                case SSL, GSSENC -> {
                    if (in.hasMore()) {
                        throw new ProtocolViolation("received unencrypted data after SSL request");
                    }
                    boolean isSecured = code == SSL && encryption.canBegin();
                    out.raw(isSecured ? 'S' : 'N');
                    out.flush();
                    if (isSecured) {
                        encryption.begin();
                    }
                }
                case CANCEL -> {
                    int keyBytes = length - 2 * Integer.BYTES;
                    return keyBytes > 0 && keyBytes <= CancelKey.BYTES_MAX
                            ? new Cancel(in.getInt(), new CancelKey(in.rest()))
                            : null;
                }
                default -> {
                    return open(code, in, out);
                }
            }
        }
    }

    private static StartupPackets open(int version, MessageReader in, MessageWriter out)
            throws IOException {
        if (version >>> 16 < VERSION >>> 16) {
            refuseOld(out, version);
        }
        if (version >>> 16 != VERSION >>> 16) {
            throw SqlErrors.notSupported(
                    "unsupported frontend protocol "
                            + (version >>> 16)
                            + "."
                            + (version & 0xFFFF)
                            + SUPPORTED);
        }
        var parameters = parameters(in);
        var unknown = new ArrayList<String>();
        for (var name : List.copyOf(parameters.keySet())) {
            if (name.startsWith("_pq_.")) {
                unknown.add(name);
                parameters.remove(name);
            }
        }
        if (version > VERSION || !unknown.isEmpty()) {
            negotiate(out, Math.min(version, VERSION), unknown);
        }
        var user = parameters.remove("user");
        if (user == null || user.isEmpty()) {
            throw new SqlException(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "no PostgreSQL user name specified in startup packet");
        }
        var database = parameters.remove("database");
        boolean isReplication = isLogicalReplication(parameters.remove("replication"));
        return new Open(
                user,
                database == null || database.isEmpty() ? user : database,
                parameters,
                isReplication,
                version >= VERSION);
    }

    /// Refuses a client of protocol 2, which expects an error as a single string.
    private static void refuseOld(MessageWriter out, int version) throws IOException {
        var text =
                "EFATAL:  unsupported frontend protocol "
                        + (version >>> 16)
                        + "."
                        + (version & 0xFFFF)
                        + SUPPORTED
                        + "\n\0";
        out.put(text.getBytes(StandardCharsets.US_ASCII)).flush();
        throw new ProtocolViolation("unsupported protocol");
    }

    private static boolean isLogicalReplication(@Nullable String value) {
        return switch (value == null ? "off" : value.toLowerCase(Locale.ROOT)) {
            case "database" -> true;
            case "false", "off", "no", "0" -> false;
            case "true", "on", "yes", "1" -> throw ReplicationParser.physicalReplication();
            default ->
                    throw SqlErrors.invalidParameter(
                                    "invalid value for parameter \"replication\": \""
                                            + value
                                            + "\"")
                            .withHint("Valid values are: \"false\", 0, \"true\", 1, \"database\".");
        };
    }

    private static Map<String, String> parameters(MessageReader in) {
        var parameters = new LinkedHashMap<String, String>();
        try {
            while (true) {
                var name = in.getText(Encoding.UTF8);
                if (name.isEmpty()) {
                    in.finish();
                    break;
                }
                parameters.put(name, in.getText(Encoding.UTF8));
            }
        } catch (SqlException e) {
            throw e.state() == SqlState.PROTOCOL_VIOLATION
                    ? SqlErrors.protocolViolation(
                            "invalid startup packet layout: expected terminator as last byte")
                    : e;
        }
        var options = parameters.remove("options");
        if (options != null) {
            parameters.putAll(options(options));
        }
        return parameters;
    }

    /// Parses `options`: `-c name=value` and `--name=value`, separated by blanks that a backslash
    /// can escape.
    static Map<String, String> options(String text) {
        var found = new LinkedHashMap<String, String>();
        var words = words(text);
        for (int i = 0; i < words.size(); i++) {
            var word = words.get(i);
            String setting;
            if (word.equals("-c") && i + 1 < words.size()) {
                setting = words.get(++i);
            } else if (word.startsWith("--") || word.startsWith("-c")) {
                setting = word.substring(2);
            } else {
                throw SqlErrors.syntax("invalid command-line argument for server process: " + word);
            }
            int equals = setting.indexOf('=');
            if (equals <= 0) {
                throw SqlErrors.syntax(
                        (word.startsWith("--") ? "--" : "-c ") + setting + " requires a value");
            }
            found.put(
                    setting.substring(0, equals).replace('-', '_'), setting.substring(equals + 1));
        }
        return found;
    }

    private static List<String> words(String text) {
        var words = new ArrayList<String>();
        var word = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && i + 1 < text.length()) {
                word.append(text.charAt(++i));
            } else if (!Character.isWhitespace(c)) {
                word.append(c);
            } else if (!word.isEmpty()) {
                words.add(word.toString());
                word.setLength(0);
            }
        }
        if (!word.isEmpty()) {
            words.add(word.toString());
        }
        return words;
    }

    /// Sends NegotiateProtocolVersion with the version that will be spoken and the unknown options.
    private static void negotiate(MessageWriter out, int version, List<String> unknown)
            throws IOException {
        out.begin('v').putInt(version).putInt(unknown.size());
        for (var name : unknown) {
            out.put(name.getBytes(StandardCharsets.UTF_8)).put(0);
        }
        out.finish();
    }
}
