package dev.mainstay.server.kv;

import dev.mainstay.client.proto.AuthRoleGetRequest;
import dev.mainstay.client.proto.AuthUserGetRequest;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.NewMember;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.AccessRules.OnDisk;
import dev.mainstay.server.security.Authenticators;

/// Decides who may make the calls that need [Privilege#ADMINISTRATOR]. It asks only this node's own
/// state, so it needs no majority.
///
/// In a cluster with neither TLS nor passwords everybody may. Otherwise the administrators are
/// root, users with the role root, and SQL's superusers. Before `auth enable` a caller on this
/// machine who gives no name counts too, if SQL would let that caller in as a superuser anyway: the
/// first password has to be set by somebody.
record AdministratorCheck(AccountStore book, Gateway gateway, Authenticators doorkeeper) {

    /// @param mayBlock false on the event loop
    /// @throws OnDisk if the check must be repeated on a thread that may block
    void require(Accounts accounts, Caller caller, Object request, boolean mayBlock)
            throws Rejection, OnDisk {

        if (!accounts.isOn() && (!book.isProtected(doorkeeper) || isJoining(caller, request))) {
            return;
        }
        var user = caller.user(accounts);
        boolean isPermitted =
                user == null
                        ? !accounts.isOn() && isTrustedBySql(caller, mayBlock)
                        : isAdministrator(accounts, caller, user)
                                || isAboutSelf(accounts, user, request);
        if (!isPermitted) {
            throw accounts.isOn()
                    ? AccessRules.refusal(user, request)
                    : new Rejection(EtcdError.ADMINISTRATOR_NEEDED);
        }
    }

    /// A role with CREATEROLE can make an account called root, so with a password that name alone
    /// proves nothing.
    private boolean isAdministrator(Accounts accounts, Caller caller, String user) {
        boolean isByPassword = caller.token() != null && !caller.isOperator();
        return accounts.isRoot(user)
                || (!isByPassword
                        && (user.equals(Accounts.ROOT) || book.superusers().contains(user)));
    }

    private static boolean isAboutSelf(Accounts accounts, String user, Object request) {
        return switch (request) {
            case AuthUserGetRequest get ->
                    get.getName().equals(user) && accounts.users().containsKey(user);
            case AuthRoleGetRequest get -> accounts.hasRole(user, get.getRole());
            default -> false;
        };
    }

    private boolean isTrustedBySql(Caller caller, boolean mayBlock) throws OnDisk {
        var origin = caller.origin();
        var from = origin.address();
        if (from == null || !from.isLoopbackAddress() || origin.shown() != null) {
            return false;
        }
        if (doorkeeper.hbaFile() != null && !mayBlock) {
            throw new OnDisk();
        }
        return book.superusers().stream()
                .anyMatch(user -> doorkeeper.isTrustedBySql(user, from, origin.isEncrypted()));
    }

    /// A new node adds itself. It has a node's certificate, or, where nodes show none, an
    /// administrator has announced it.
    private boolean isJoining(Caller caller, Object request) {
        return request instanceof ChangeMembersRequest change
                && change.hasAdd()
                && change.getRemove().isEmpty()
                && (doorkeeper.mayBeMember(caller.origin().shown())
                        || (!doorkeeper.checksMembers() && isAnnounced(change.getAdd())));
    }

    private boolean isAnnounced(NewMember member) {
        return gateway.members().list().stream()
                .filter(known -> known.member() == null && known.number() == member.getId())
                .flatMap(known -> known.peerUrls().stream())
                .anyMatch(url -> url.endsWith("://" + member.getRaftAddress()));
    }
}
