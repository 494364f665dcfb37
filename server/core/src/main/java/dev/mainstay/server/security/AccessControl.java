package dev.mainstay.server.security;

import com.google.common.net.InetAddresses;
import dev.mainstay.server.security.Credentials.Source;
import dev.mainstay.server.security.hba.HbaFile;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.security.hba.HbaRules;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides who a caller is and what it may do, for all ports of a node. It reads only this node's
/// state, so it needs no majority. Any thread.
///
/// - On a node that other machines can reach, an address gives no right, except by a `trust` rule
///   that the operator has written, which counts for SQL alone.
/// - A browser gives the pages of other hosts no right that its user's address has.
/// - No right includes a greater one: metrics do not open the keys, and neither the keys nor etcd's
///   role `root` open SQL's data. Nor does a login to SQL open the keys.
/// - A superuser whom `pg_hba.conf` keeps from SQL gets SQL's data by no other port.
public final class AccessControl {

    /// The name of the etcd role that may do everything with keys, and of the administrator's
    /// certificate.
    static final String ROOT = "root";

    private static final String MONITOR = "monitor";
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";
    private static final List<String> PROXY_HEADERS =
            List.of("Forwarded", "X-Forwarded-For", "X-Real-IP");
    private static final HbaRules PASSWORDS_ONLY = HbaRules.parse("host all all all scram-sha-256");

    private final Authenticators node;
    private final AccountDirectory accounts;
    private final LoginThrottle throttle;

    public AccessControl(Authenticators node, AccountDirectory accounts, LoginThrottle throttle) {
        this.node = node;
        this.accounts = accounts;
        this.throttle = throttle;
    }

    /// Returns the access control of a node that has no accounts in the etcd API.
    public static AccessControl of(Authenticators node) {
        return new AccessControl(node, AccountDirectory.EMPTY, new LoginThrottle());
    }

    public LoginThrottle throttle() {
        return throttle;
    }

    public @Nullable Tls tls() {
        return node.tls();
    }

    public @Nullable HbaFile hbaFile() {
        return node.hbaFile();
    }

    /// Returns the key that the SQL port takes as the password of any role.
    public @Nullable OperatorKey operatorKey() {
        return node.operator();
    }

    /// Reads the sender of an HTTP request from its headers.
    public Source source(Function<String, @Nullable String> headers) {
        var site = headers.apply("Sec-Fetch-Site");
        if (site != null && !site.equals("same-origin") && !site.equals("none")) {
            return Source.CROSS_SITE;
        }
        var host = headers.apply("Host");
        var origin = headers.apply("Origin");
        var agent = headers.apply("User-Agent");
        boolean isForeignHost = host != null && !namesThisNode(host);
        // A browser sends no origin with a page's GET to the page's own host.
        boolean isBrowser = origin != null || (agent != null && agent.startsWith("Mozilla/"));
        if ((isForeignHost && isBrowser) || (origin != null && !origin.endsWith("//" + host))) {
            return Source.FOREIGN_PAGE;
        }
        boolean isProxied = PROXY_HEADERS.stream().anyMatch(name -> headers.apply(name) != null);
        return isForeignHost || isProxied ? Source.INDIRECT : Source.DIRECT;
    }

    private boolean namesThisNode(String hostAndPort) {
        var host = hostAndPort.replaceFirst(":[0-9]+$", "");
        return InetAddresses.isUriInetAddress(host)
                || host.equalsIgnoreCase("localhost")
                || host.equalsIgnoreCase(node.host());
    }

    /// Finds out who a caller is. A token takes precedence over a client certificate. Never blocks.
    public Caller identify(Credentials credentials) {
        var chain = credentials.chain();
        var tls = node.tls();
        var operator = node.operator();
        var token = credentials.authorization();
        if (operator != null && operator.matches(credentials.operatorKey())) {
            return new Caller.Operator(credentials);
        }
        if (JoinToken.isToken(chain)) {
            return new Caller.JoiningNode(credentials);
        }
        if (chain != null && tls != null && tls.isMember(chain)) {
            return new Caller.Member(credentials);
        }
        if (token != null) {
            var user =
                    accounts.userOf(
                            token.startsWith(BEARER) ? token.substring(BEARER.length()) : token);
            return user == null
                    ? new Caller.Unproven(credentials)
                    : new Caller.User(credentials, user, false);
        }
        return chain == null
                ? new Caller.Anonymous(credentials)
                : new Caller.User(credentials, credentials.certificateName(), true);
    }

    /// Like [#identify], and also checks the password of HTTP's basic authentication. Blocks.
    public Caller identifyWithPassword(Credentials credentials) throws InterruptedException {
        var caller = identify(credentials);
        var header = credentials.authorization();
        if (!(caller instanceof Caller.Unproven) || header == null || !header.startsWith(BASIC)) {
            return caller;
        }
        try {
            var bytes = Base64.getDecoder().decode(header.substring(BASIC.length()));
            var parts = new String(bytes, StandardCharsets.UTF_8).split(":", 2);
            return parts.length == 2 && accounts.isPassword(parts[0], parts[1], credentials.host())
                    ? new Caller.User(credentials, parts[0], false)
                    : caller;
        } catch (IllegalArgumentException _) {
            return caller;
        }
    }

    /// Returns whether [#refusal] may wait for the name service, because it asks `pg_hba.conf`.
    public boolean mayBlock(Caller caller, Right right) {
        return right.isAudited()
                && node.hbaFile() != null
                && (isOpen() || caller instanceof Caller.User);
    }

    /// Returns why a caller does not have a right; null if it has the right.
    ///
    /// @param right null for a method or page that declares none
    public @Nullable Refusal refusal(Caller caller, @Nullable Right right) {
        if (right == null) {
            return Refusal.UNDECLARED;
        }
        var credentials = caller.credentials();
        if (caller instanceof Caller.JoiningNode && right != Right.HEALTH) {
            return right == Right.JOIN ? null : Refusal.ONLY_JOINING;
        }
        if (right != Right.HEALTH && isFromOtherSite(credentials, right)) {
            return Refusal.FOREIGN_HOST;
        }
        if (right != Right.HEALTH && !credentials.isEncrypted() && needsTls(credentials)) {
            return Refusal.NEEDS_TLS;
        }
        return switch (right) {
            case HEALTH, LOG_IN, CONSOLE -> null;
            case STATUS, METRICS, KEYS -> clientRefusal(caller, right);
            case MANAGE_KEYS, MANAGE_CLUSTER, ADMINISTER -> administratorRefusal(caller, right);
            case JOIN -> Refusal.NEEDS_JOIN_TOKEN;
            case MEMBER ->
                    caller instanceof Caller.Member || !checksMembers()
                            ? null
                            : Refusal.NOT_A_MEMBER;
            case AUTHORITY -> caller instanceof Caller.Member ? null : Refusal.NOT_A_MEMBER;
        };
    }

    /// A reverse proxy may serve the console under another name, because the console then asks for
    /// a password.
    private static boolean isFromOtherSite(Credentials credentials, Right right) {
        return credentials.source() == Source.CROSS_SITE
                || (credentials.source() == Source.FOREIGN_PAGE && right != Right.CONSOLE);
    }

    private boolean needsTls(Credentials credentials) {
        var address = credentials.address();
        return checksMembers() && address != null && !address.isLoopbackAddress();
    }

    private @Nullable Refusal clientRefusal(Caller caller, Right right) {
        if (!accounts.isAuthEnabled()) {
            return refusalWithoutAuth(caller, right);
        }
        if (isAdministrator(caller)) {
            return null;
        }
        if (!(caller instanceof Caller.User user)) {
            return caller instanceof Caller.Unproven ? Refusal.INVALID_LOGIN : Refusal.NEEDS_USER;
        }
        if (right == Right.METRICS) {
            return hasRole(user, ROOT) || hasRole(user, MONITOR) ? null : Refusal.NEEDS_MONITOR;
        }
        boolean isPermitted =
                right == Right.KEYS ? mayUseKeys(user.name()) : accounts.find(user.name()) != null;
        return isPermitted ? null : Refusal.NOT_PERMITTED;
    }

    /// Returns whether a name is that of an account which is more than a monitor.
    private boolean mayUseKeys(String name) {
        var account = accounts.find(name);
        return account != null
                && (account.hasPermissions() || !account.roles().equals(List.of(MONITOR)));
    }

    /// Returns whether an administrator has meant an account for keys, and not only for SQL.
    private boolean isMeantForKeys(String name) {
        var account = accounts.find(name);
        return account != null
                && (account.isCertificateUser() || !account.roles().isEmpty())
                && mayUseKeys(name);
    }

    /// Decides before `auth enable`. As in etcd, a token that is not valid then does no harm.
    private @Nullable Refusal refusalWithoutAuth(Caller caller, Right right) {
        var credentials = caller.credentials();
        if (admitsAnonymous(credentials)) {
            return null;
        }
        if (credentials.chain() != null
                && (right != Right.KEYS || isMeantForKeys(credentials.certificateName()))) {
            return null;
        }
        if (isAdministrator(caller)
                || hasRole(caller, ROOT)
                || (right == Right.METRICS && hasRole(caller, MONITOR))
                || (right == Right.STATUS && caller instanceof Caller.User)) {
            return null;
        }
        if (credentials.chain() != null) {
            return Refusal.NEEDS_ACCOUNT;
        }
        return isOpen() ? Refusal.FOREIGN_HOST : Refusal.NEEDS_CERTIFICATE;
    }

    private @Nullable Refusal administratorRefusal(Caller caller, Right right) {
        if (isAdministrator(caller)) {
            return right == Right.MANAGE_KEYS || passesSqlRules(caller)
                    ? null
                    : Refusal.REJECTED_BY_RULES;
        }
        if (caller instanceof Caller.Unproven) {
            return Refusal.INVALID_LOGIN;
        }
        var credentials = caller.credentials();
        boolean isRoot = hasRole(caller, ROOT);
        boolean isAuthEnabled = accounts.isAuthEnabled();
        if (isAuthEnabled && !isRoot) {
            return caller instanceof Caller.User ? Refusal.NOT_PERMITTED : Refusal.NEEDS_USER;
        }
        // In a cluster with neither TLS nor passwords, nobody could prove to be root.
        boolean managesKeys =
                isRoot
                        || (node.tls() == null
                                && admitsAnonymous(credentials)
                                && !accounts.hasPasswords());
        // Where nodes show no certificates, whoever reaches a port can act as a member anyway.
        boolean isEnough =
                right == Right.MANAGE_KEYS || (right == Right.MANAGE_CLUSTER && !checksMembers());
        if ((managesKeys && isEnough)
                || ((isRoot || caller instanceof Caller.Anonymous)
                        && isSuperuserHere(credentials))) {
            return null;
        }
        return Refusal.NEEDS_ADMINISTRATOR;
    }

    /// Returns whether a caller has all rights of a client. A role with CREATEROLE can make an
    /// account called root, so with a password that name proves nothing.
    private boolean isAdministrator(Caller caller) {
        return switch (caller) {
            case Caller.Operator _, Caller.Member _ -> true;
            case Caller.Anonymous _, Caller.Unproven _, Caller.JoiningNode _ -> false;
            case Caller.User(_, var name, var isCertified) -> {
                var account = accounts.find(name);
                boolean isSuperuser = account != null && account.isSuperuser();
                yield isCertified
                        ? isSuperuser || name.equals(ROOT)
                        : account != null && isSuperuser && account.hasSqlPassword();
            }
        };
    }

    /// Returns false for a superuser whom `pg_hba.conf` refuses, or asks for more proof. The other
    /// administrators are no roles of SQL.
    private boolean passesSqlRules(Caller administrator) {
        var credentials = administrator.credentials();
        var from = credentials.address();
        if (!(administrator instanceof Caller.User(_, var name, var isCertified))
                || (isCertified && name.equals(ROOT))
                || from == null) {
            return true;
        }
        var rule = sqlRule(sqlClient(name, from, credentials));
        if (rule == null || rule.method().equals("reject")) {
            return false;
        }
        boolean lacksPassword = isCertified && !List.of("trust", "cert").contains(rule.method());
        return rule.certificate() == HbaRule.Certificate.NONE
                || (credentials.chain() != null
                        && !lacksPassword
                        && (rule.certificate() != HbaRule.Certificate.OWN_NAME
                                || name.equals(credentials.certificateName())));
    }

    private boolean hasRole(Caller caller, String role) {
        var account = caller instanceof Caller.User user ? accounts.find(user.name()) : null;
        return account != null && account.roles().contains(role);
    }

    /// Returns the user whose permissions limit a caller that has the right to keys; null if all
    /// keys are open to the caller.
    public @Nullable String limitedUser(Caller caller) {
        return accounts.isAuthEnabled()
                        && caller instanceof Caller.User user
                        && !isAdministrator(user)
                ? user.name()
                : null;
    }

    /// Returns whether a node that an administrator has announced may add itself without proof.
    public boolean admitsAnnouncedNodes() {
        return !checksMembers() && !accounts.isAuthEnabled();
    }

    private boolean checksMembers() {
        return node.tls() != null && node.isTlsRequired();
    }

    /// Returns whether this is a local node, whose ports are open to its machine. A node with both
    /// certificates and rules of its own is not.
    private boolean isOpen() {
        return !node.isReachable() && (node.tls() == null || node.hbaFile() == null);
    }

    /// Returns whether a client needs no proof at all before `auth enable`. A node that other
    /// machines can reach allows this only with `security.insecure`, or while it turns TLS on.
    private boolean admitsAnonymous(Credentials credentials) {
        if (isOpen() && credentials.chain() == null) {
            return credentials.source() == Source.DIRECT;
        }
        var tls = node.tls();
        return tls == null
                || !node.isTlsRequired()
                || (!tls.requiresClientCertificate() && credentials.isEncrypted());
    }

    /// Returns whether this is a local node on which SQL would take the caller for a superuser
    /// without proof, so that the caller has SQL's data anyway.
    private boolean isSuperuserHere(Credentials credentials) {
        var from = credentials.address();
        if (!isOpen()
                || from == null
                || credentials.chain() != null
                || credentials.source() != Source.DIRECT) {
            return false;
        }
        return node.hbaFile() == null
                || accounts.superusers().stream()
                        .anyMatch(
                                user -> needsNoProof(sqlRule(sqlClient(user, from, credentials))));
    }

    private HbaRule.Client sqlClient(String user, InetAddress from, Credentials credentials) {
        return new HbaRule.Client(
                from,
                credentials.isEncrypted(),
                user,
                "postgres",
                group -> accounts.isMember(user, group));
    }

    /// Returns the rules of SQL without a `pg_hba.conf`.
    public HbaRules defaultSqlRules() {
        return node.isReachable() ? PASSWORDS_ONLY : HbaRules.STANDARD;
    }

    /// Returns how a client of the SQL port must log in; null if it may not. Blocks if
    /// `pg_hba.conf` has host names.
    public @Nullable HbaRule sqlRule(HbaRule.Client client) {
        var file = node.hbaFile();
        return (file == null ? defaultSqlRules() : file.rules()).find(client);
    }

    /// Adapts a [#sqlRule] to a login on the HTTP port.
    public @Nullable HbaRule overHttp(@Nullable HbaRule rule, Source source) {
        return source == Source.DIRECT ? rule : withoutTrust(rule);
    }

    /// Adapts a [#sqlRule] to a login on the gRPC port. After `auth enable` that port serves nobody
    /// who has not proven a name, because a trusted superuser could read all keys in `ha.kv`.
    public @Nullable HbaRule overGrpc(
            @Nullable HbaRule rule, String user, @Nullable String certificateName) {
        return !accounts.isAuthEnabled() || user.equals(certificateName)
                ? rule
                : withoutTrust(rule);
    }

    /// Replaces a rule that asks for no proof at all by one that asks for a password.
    public static @Nullable HbaRule withoutTrust(@Nullable HbaRule rule) {
        return needsNoProof(rule) ? HbaRules.PASSWORD : rule;
    }

    private static boolean needsNoProof(@Nullable HbaRule rule) {
        return rule != null
                && rule.method().equals("trust")
                && rule.certificate() == HbaRule.Certificate.NONE;
    }
}
