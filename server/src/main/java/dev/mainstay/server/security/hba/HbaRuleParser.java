package dev.mainstay.server.security.hba;

import dev.mainstay.server.security.hba.HbaRule.Certificate;
import dev.mainstay.server.security.hba.HbaRule.Word;
import java.net.InetAddress;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the fields of one `pg_hba.conf` line, with PostgreSQL's error messages.
final class HbaRuleParser {

    private static final Set<String> TYPES =
            Set.of("local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc");
    private static final Set<String> METHODS =
            Set.of("trust", "reject", "scram-sha-256", "md5", "password", "cert", "peer");

    /// PostgreSQL's methods that are not supported here.
    private static final Set<String> FOREIGN =
            Set.of("ident", "gss", "sspi", "pam", "bsd", "ldap", "radius");

    private final int line;
    private final Iterator<List<Word>> fields;

    private static final class InvalidRule extends Exception {

        private static final long serialVersionUID = 1;

        InvalidRule(String message) {
            super(message, null, false, false);
        }
    }

    HbaRuleParser(int line, List<List<Word>> fields) {
        this.line = line;
        this.fields = fields.iterator();
    }

    HbaRule read() {
        try {
            return row();
        } catch (InvalidRule e) {
            return HbaRule.invalid(line, String.valueOf(e.getMessage()));
        }
    }

    private HbaRule row() throws InvalidRule {
        var type = one("connection type", "connection type").text();
        if (!TYPES.contains(type)) {
            throw new InvalidRule("invalid connection type \"" + type + "\"");
        }
        var databases = next("database specification");
        var users = next("role specification");
        var network = type.equals("local") ? null : network();
        var method = method(type);
        return new HbaRule(
                line, type, databases, users, network, method, certificate(type, method), null);
    }

    private List<Word> next(String what) throws InvalidRule {
        if (!fields.hasNext()) {
            throw new InvalidRule("end-of-line before " + what);
        }
        return fields.next();
    }

    private Word one(String what, String plural) throws InvalidRule {
        var words = next(what);
        if (words.isEmpty()) {
            throw new InvalidRule("end-of-line before " + what);
        }
        if (words.size() > 1) {
            throw new InvalidRule("multiple values specified for " + plural);
        }
        return words.getFirst();
    }

    private HbaAddress network() throws InvalidRule {
        var word = one("IP address specification", "host address");
        if (word.means("all") || word.means("samehost") || word.means("samenet")) {
            return HbaAddress.named(word.text());
        }
        int slash = word.text().indexOf('/');
        var written = slash < 0 ? word.text() : word.text().substring(0, slash);
        var address = literal(written);
        if (address == null) {
            if (slash >= 0) {
                throw new InvalidRule(
                        "specifying both host name and CIDR mask is invalid: \""
                                + word.text()
                                + "\"");
            }
            return HbaAddress.named(written);
        }
        if (slash >= 0) {
            var network = HbaAddress.of(written, address, word.text().substring(slash + 1));
            if (network == null) {
                throw new InvalidRule("invalid CIDR mask in address \"" + word.text() + "\"");
            }
            return network;
        }
        var text = one("netmask specification", "netmask").text();
        var mask = literal(text);
        if (mask == null) {
            throw new InvalidRule("invalid IP mask \"" + text + "\": Name or service not known");
        }
        if (mask.getAddress().length != address.getAddress().length) {
            throw new InvalidRule("IP address and mask do not match");
        }
        return new HbaAddress(written, address, mask.getAddress());
    }

    /// Parses an IP address; returns null for a host name. Never uses DNS.
    private static @Nullable InetAddress literal(String text) {
        if (!text.matches("[0-9]+(\\.[0-9]+){3}|[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*")) {
            return null;
        }
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private String method(String type) throws InvalidRule {
        var method = one("authentication method", "authentication type").text();
        boolean isLocal = type.equals("local");
        if (isLocal && method.equals("ident")) {
            return "peer";
        }
        if (FOREIGN.contains(method)) {
            throw new InvalidRule(
                    "invalid authentication method \""
                            + method
                            + "\": not supported by this build");
        }
        if (!METHODS.contains(method)) {
            throw new InvalidRule("invalid authentication method \"" + method + "\"");
        }
        if (method.equals("peer") && !isLocal) {
            throw new InvalidRule("peer authentication is only supported on local sockets");
        }
        if (method.equals("cert") && !type.equals("hostssl")) {
            throw new InvalidRule("cert authentication is only supported on hostssl connections");
        }
        return method;
    }

    private Certificate certificate(String type, String method) throws InvalidRule {
        var wanted = method.equals("cert") ? Certificate.OWN_NAME : Certificate.NONE;
        while (fields.hasNext()) {
            for (var option : fields.next()) {
                wanted = option(option.text(), type, method);
            }
        }
        return wanted;
    }

    private static Certificate option(String option, String type, String method)
            throws InvalidRule {
        int equals = option.indexOf('=');
        if (equals < 0) {
            throw new InvalidRule("authentication option not in name=value format: " + option);
        }
        var name = option.substring(0, equals);
        if (name.equals("map")) {
            throw new InvalidRule("maps of user names are not supported: " + option);
        }
        if (!name.equals("clientcert")) {
            throw new InvalidRule("unrecognized authentication option name: \"" + name + "\"");
        }
        if (!type.equals("hostssl")) {
            throw new InvalidRule("clientcert can only be configured for \"hostssl\" rows");
        }
        var value = option.substring(equals + 1);
        if (value.equals("verify-full")) {
            return Certificate.OWN_NAME;
        }
        if (!value.equals("verify-ca")) {
            throw new InvalidRule("invalid value for clientcert: \"" + value + "\"");
        }
        if (method.equals("cert")) {
            throw new InvalidRule(
                    "clientcert only accepts \"verify-full\" when using \"cert\" authentication");
        }
        return Certificate.ANY;
    }
}
