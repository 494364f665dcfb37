package dev.mainstay.server.security;

/// Why a caller does not have a [Right].
public enum Refusal {
    UNDECLARED("nobody is permitted to call this method"),
    FOREIGN_HOST("requests from other sites, through a proxy or for another host are refused"),
    NEEDS_TLS(
            "not without TLS: set security.tls.http = true and use https, or connect through an"
                    + " SSH tunnel. The gRPC port has /metrics by https"),
    NEEDS_CERTIFICATE("this needs a client certificate, or --config on the node"),
    NEEDS_ACCOUNT(
            "keys need the certificate of an etcd user: run etcdctl user add NAME --no-password, or"
                    + " etcdctl user grant-role with another role than monitor"),
    NEEDS_USER("user name is empty"),
    INVALID_LOGIN("wrong password, or invalid auth token"),
    NEEDS_MONITOR("for users with the role root or monitor"),
    /// etcd would refuse the call too.
    NOT_PERMITTED("permission denied"),
    NEEDS_ADMINISTRATOR(
            "this needs an administrator, such as a superuser of SQL (--user) or a certificate for"
                    + " root"),
    REJECTED_BY_RULES("pg_hba.conf does not let this superuser log in to the database postgres"),
    NEEDS_JOIN_TOKEN("this needs a token from mainstay token"),
    ONLY_JOINING("a token is for joining only"),
    NOT_A_MEMBER("only for members with a certificate, by security.tls.member_ca or member_hosts");

    private final String message;

    Refusal(String message) {
        this.message = message;
    }

    public String message() {
        return message;
    }

    /// Returns whether an HTTP client should log in and ask again.
    public boolean asksForLogin() {
        return this == NEEDS_USER || this == INVALID_LOGIN || this == NEEDS_MONITOR;
    }
}
