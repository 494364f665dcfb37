package dev.mainstay.server.security.hba;

import dev.mainstay.server.security.hba.HbaAddress.Network;
import dev.mainstay.server.security.hba.HbaRule.Certificate;
import dev.mainstay.server.security.hba.HbaRule.Location;
import dev.mainstay.server.security.hba.HbaRule.Word;
import dev.mainstay.sql.error.SqlException;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/// Parses the fields of one `pg_hba.conf` line, with PostgreSQL's error messages.
final class HbaRuleParser {

    private static final Set<String> TYPES =
            Set.of("local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc");
    private static final Set<String> METHODS =
            Set.of("trust", "reject", "scram-sha-256", "md5", "password", "cert", "peer");

    /// PostgreSQL's methods that are not supported here.
    private static final Set<String> FOREIGN =
            Set.of("ident", "gss", "sspi", "pam", "bsd", "ldap", "radius", "oauth");

    private final Iterator<List<Word>> fields;

    private static final class InvalidRule extends Exception {

        private static final long serialVersionUID = 1;

        InvalidRule(String message) {
            super(message, null, false, false);
        }
    }

    private HbaRuleParser(List<List<Word>> fields) {
        this.fields = fields.iterator();
    }

    static HbaRule parse(HbaTokenizer.Line line) {
        if (line.error() != null) {
            return HbaRule.invalid(line.location(), line.error());
        }
        try {
            return new HbaRuleParser(line.fields()).row(line.location());
        } catch (InvalidRule e) {
            return HbaRule.invalid(line.location(), String.valueOf(e.getMessage()));
        }
    }

    private HbaRule row(Location location) throws InvalidRule {
        var type = one("connection type", "connection type").text();
        if (!TYPES.contains(type)) {
            throw new InvalidRule("invalid connection type \"" + type + "\"");
        }
        var databases = names("database specification");
        var users = names("role specification");
        var network = type.equals("local") ? null : network();
        var method = method(type);
        return new HbaRule(
                location, type, databases, users, network, method, certificate(type, method), null);
    }

    private List<Word> next(String what) throws InvalidRule {
        if (!fields.hasNext()) {
            throw new InvalidRule("end-of-line before " + what);
        }
        return fields.next();
    }

    private List<Word> names(String what) throws InvalidRule {
        var words = next(what);
        for (var word : words) {
            try {
                var _ = word.names();
            } catch (SqlException e) {
                var pattern = " \"" + word.text().substring(1) + "\":";
                throw new InvalidRule(
                        String.valueOf(e.getMessage())
                                .replace("expression:", "expression" + pattern));
            }
        }
        return words;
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
        for (var keyword : HbaAddress.Keyword.values()) {
            if (word.means(keyword.written())) {
                return keyword;
            }
        }
        int slash = word.text().indexOf('/');
        var written = slash < 0 ? word.text() : word.text().substring(0, slash);
        var address = Network.parse(written);
        if (address == null) {
            if (slash >= 0) {
                throw new InvalidRule(
                        "specifying both host name and CIDR mask is invalid: \""
                                + word.text()
                                + "\"");
            }
            return new HbaAddress.HostName(written);
        }
        if (slash >= 0) {
            var prefix = word.text().substring(slash + 1);
            if (!prefix.matches("\\+?0*[0-9]{1,3}")
                    || Integer.parseInt(prefix) > address.getAddress().length * 8) {
                throw new InvalidRule("invalid CIDR mask in address \"" + word.text() + "\"");
            }
            return Network.of(address, Integer.parseInt(prefix));
        }
        var text = one("netmask specification", "netmask").text();
        var mask = Network.parse(text);
        if (mask == null) {
            throw new InvalidRule("invalid IP mask \"" + text + "\": Name or service not known");
        }
        if (mask.getAddress().length != address.getAddress().length) {
            throw new InvalidRule("IP address and mask do not match");
        }
        return new Network(address, mask);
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
            for (var word : fields.next()) {
                var option = word.text().split("=", 2);
                if (option.length < 2) {
                    throw new InvalidRule(
                            "authentication option not in name=value format: " + word.text());
                }
                switch (option[0]) {
                    case "clientcert" -> wanted = clientCertificate(option[1], type, method);
                    case "clientname" -> checkClientName(option[1], type);
                    case "map" ->
                            throw new InvalidRule(
                                    "maps of user names are not supported: " + word.text());
                    default ->
                            throw new InvalidRule(
                                    "unrecognized authentication option name: \""
                                            + option[0]
                                            + "\"");
                }
            }
        }
        return wanted;
    }

    private static void requireSsl(String option, String type) throws InvalidRule {
        if (!type.equals("hostssl")) {
            throw new InvalidRule(option + " can only be configured for \"hostssl\" rows");
        }
    }

    private static void checkClientName(String value, String type) throws InvalidRule {
        requireSsl("clientname", type);
        if (value.equals("DN")) {
            throw new InvalidRule("clientname=DN is not supported by this build");
        }
        if (!value.equals("CN")) {
            throw new InvalidRule("invalid value for clientname: \"" + value + "\"");
        }
    }

    private static Certificate clientCertificate(String value, String type, String method)
            throws InvalidRule {
        requireSsl("clientcert", type);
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
