package dev.mainstay.server.kv;

import dev.mainstay.client.proto.AuthRoleGetRequest;
import dev.mainstay.client.proto.AuthUserGetRequest;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.NewMember;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.AccessRules.WouldBlock;
import dev.mainstay.server.security.Authenticators;

/// Decides who may make the calls that need [Privilege#ADMINISTRATOR]. It reads only this node's
/// state, so it needs no majority.
///
/// In a cluster with neither TLS nor passwords, everybody may. Otherwise the administrators are
/// root, users with the role root, and SQL's superusers. Before `auth enable`, an anonymous caller
/// on this machine also counts if SQL would trust it as a superuser, because somebody has to set
/// the first password.
record AdministratorCheck(
        AccountStore accountStore, Gateway gateway, Authenticators authenticators) {

    /// @param mayBlock false on the event loop
    /// @throws WouldBlock if the check must be repeated on a thread that may block
    void require(Accounts accounts, Caller caller, Object request, boolean mayBlock)
            throws Rejection, WouldBlock {

        if (!accounts.isOn()
                && (!accountStore.isProtected(authenticators) || isJoining(caller, request))) {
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
                        && (user.equals(Accounts.ROOT)
                                || accountStore.superusers().contains(user)));
    }

    private static boolean isAboutSelf(Accounts accounts, String user, Object request) {
        return switch (request) {
            case AuthUserGetRequest get ->
                    get.getName().equals(user) && accounts.users().containsKey(user);
            case AuthRoleGetRequest get -> accounts.hasRole(user, get.getRole());
            default -> false;
        };
    }

    private boolean isTrustedBySql(Caller caller, boolean mayBlock) throws WouldBlock {
        var origin = caller.origin();
        var from = origin.address();
        if (from == null || !from.isLoopbackAddress() || origin.shown() != null) {
            return false;
        }
        if (authenticators.hbaFile() != null && !mayBlock) {
            throw new WouldBlock();
        }
        return accountStore.superusers().stream()
                .anyMatch(user -> authenticators.isTrustedBySql(user, from, origin.isEncrypted()));
    }

    /// Returns whether the request is a new node adding itself. The node must present a node
    /// certificate or, where nodes use none, have been announced by an administrator.
    private boolean isJoining(Caller caller, Object request) {
        return request instanceof ChangeMembersRequest change
                && change.hasAdd()
                && change.getRemove().isEmpty()
                && (authenticators.mayBeMember(caller.origin().shown())
                        || (!authenticators.checksMembers() && isAnnounced(change.getAdd())));
    }

    private boolean isAnnounced(NewMember member) {
        return gateway.members().list().stream()
                .filter(known -> known.member() == null && known.number() == member.getId())
                .flatMap(known -> known.peerUrls().stream())
                .anyMatch(url -> url.endsWith("://" + member.getRaftAddress()));
    }
}
