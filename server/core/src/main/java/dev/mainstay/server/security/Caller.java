package dev.mainstay.server.security;

/// Who has sent a request, as [AccessControl#identify] has found.
public sealed interface Caller {

    Credentials credentials();

    /// Has named no user.
    record Anonymous(Credentials credentials) implements Caller {}

    /// Has sent a wrong password, or a token that is not valid.
    record Unproven(Credentials credentials) implements Caller {}

    /// Has proven a name.
    ///
    /// @param isCertified true if a client certificate is the proof, and false for a password
    record User(Credentials credentials, String name, boolean isCertified) implements Caller {}

    /// Can read this node's data directory.
    record Operator(Credentials credentials) implements Caller {}

    /// Is a node of this cluster, or of another site.
    record Member(Credentials credentials) implements Caller {}

    /// Has a [JoinToken].
    record JoiningNode(Credentials credentials) implements Caller {}

    /// Returns the name for the audit log; empty if the caller has none.
    default String name() {
        return this instanceof Operator ? AccessControl.ROOT : credentials().certificateName();
    }
}
