package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.AuthDisableRequest;
import dev.mainstay.client.proto.AuthDisableResponse;
import dev.mainstay.client.proto.AuthEnableRequest;
import dev.mainstay.client.proto.AuthEnableResponse;
import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthRoleAddRequest;
import dev.mainstay.client.proto.AuthRoleAddResponse;
import dev.mainstay.client.proto.AuthRoleDeleteRequest;
import dev.mainstay.client.proto.AuthRoleDeleteResponse;
import dev.mainstay.client.proto.AuthRoleGetRequest;
import dev.mainstay.client.proto.AuthRoleGetResponse;
import dev.mainstay.client.proto.AuthRoleGrantPermissionRequest;
import dev.mainstay.client.proto.AuthRoleGrantPermissionResponse;
import dev.mainstay.client.proto.AuthRoleListRequest;
import dev.mainstay.client.proto.AuthRoleListResponse;
import dev.mainstay.client.proto.AuthRoleRevokePermissionRequest;
import dev.mainstay.client.proto.AuthRoleRevokePermissionResponse;
import dev.mainstay.client.proto.AuthStatusRequest;
import dev.mainstay.client.proto.AuthStatusResponse;
import dev.mainstay.client.proto.AuthUserAddRequest;
import dev.mainstay.client.proto.AuthUserAddResponse;
import dev.mainstay.client.proto.AuthUserChangePasswordRequest;
import dev.mainstay.client.proto.AuthUserChangePasswordResponse;
import dev.mainstay.client.proto.AuthUserDeleteRequest;
import dev.mainstay.client.proto.AuthUserDeleteResponse;
import dev.mainstay.client.proto.AuthUserGetRequest;
import dev.mainstay.client.proto.AuthUserGetResponse;
import dev.mainstay.client.proto.AuthUserGrantRoleRequest;
import dev.mainstay.client.proto.AuthUserGrantRoleResponse;
import dev.mainstay.client.proto.AuthUserListRequest;
import dev.mainstay.client.proto.AuthUserListResponse;
import dev.mainstay.client.proto.AuthUserRevokeRoleRequest;
import dev.mainstay.client.proto.AuthUserRevokeRoleResponse;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.AuthenticateResponse;
import dev.mainstay.client.proto.Permission;
import dev.mainstay.client.proto.User;
import dev.mainstay.sql.access.ScramSecret;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/// etcd's Auth service: shows and changes the [Accounts], and authenticates users. [AccessGuard]
/// has already checked the caller's permission.
///
/// It is called on the event loop, and does its work on virtual threads.
final class AuthService extends AuthGrpc.AuthImplBase {

    private final ResponseHeaders headers;
    private final AccountStore accountStore;
    private final UserChanges users;
    private final PasswordChecks passwordChecks;

    AuthService(
            ResponseHeaders headers,
            AccountStore accountStore,
            UserChanges users,
            PasswordChecks passwordChecks) {
        this.headers = headers;
        this.accountStore = accountStore;
        this.users = users;
        this.passwordChecks = passwordChecks;
    }

    private <A> void change(
            StreamObserver<A> observer, AccountStore.Change change, Supplier<A> answer) {
        WaitingCall.start(
                observer,
                () -> {
                    accountStore.change(change);
                    return answer.get();
                });
    }

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> observer) {
        change(
                observer,
                accounts -> accounts.enabled(AuthTokens.newKey()),
                () -> AuthEnableResponse.newBuilder().setHeader(headers.now()).build());
    }

    @Override
    public void authDisable(
            AuthDisableRequest request, StreamObserver<AuthDisableResponse> observer) {
        change(
                observer,
                Accounts::disabled,
                () -> AuthDisableResponse.newBuilder().setHeader(headers.now()).build());
    }

    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    var accounts = accountStore.newest();
                    return AuthStatusResponse.newBuilder()
                            .setHeader(headers.now())
                            .setEnabled(accounts.isOn())
                            .setAuthRevision(accounts.revision())
                            .build();
                });
    }

    @Override
    public void authenticate(
            AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
        var from = AccessGuard.ADDRESS.get();
        WaitingCall.start(
                observer,
                () -> {
                    var token =
                            passwordChecks.authenticate(
                                    request.getName(), request.getPassword(), from);
                    return AuthenticateResponse.newBuilder()
                            .setHeader(headers.now())
                            .setToken(token)
                            .build();
                });
    }

    /// Returns the SCRAM secret that is stored for a password.
    private static String secret(String password) {
        return ScramSecret.of(password).text();
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    var user =
                            User.newBuilder()
                                    .setName(ByteString.copyFromUtf8(request.getName()))
                                    .setOptions(request.getOptions());
                    if (!request.getOptions().getNoPassword()) {
                        user.setPassword(ByteString.copyFromUtf8(secret(request.getPassword())));
                    }
                    users.add(user.build());
                    return AuthUserAddResponse.newBuilder().setHeader(headers.now()).build();
                });
    }

    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> observer) {
        WaitingCall.start(
                observer,
                () ->
                        AuthUserGetResponse.newBuilder()
                                .addAllRoles(
                                        accountStore
                                                .newest()
                                                .user(request.getName())
                                                .getRolesList())
                                .setHeader(headers.now())
                                .build());
    }

    @Override
    public void userList(
            AuthUserListRequest request, StreamObserver<AuthUserListResponse> observer) {
        WaitingCall.start(
                observer,
                () ->
                        AuthUserListResponse.newBuilder()
                                .addAllUsers(accountStore.newest().users().keySet())
                                .setHeader(headers.now())
                                .build());
    }

    @Override
    public void userDelete(
            AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    users.delete(request.getName());
                    return AuthUserDeleteResponse.newBuilder().setHeader(headers.now()).build();
                });
    }

    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request,
            StreamObserver<AuthUserChangePasswordResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    users.setPassword(request.getName(), secret(request.getPassword()));
                    return AuthUserChangePasswordResponse.newBuilder()
                            .setHeader(headers.now())
                            .build();
                });
    }

    @Override
    public void userGrantRole(
            AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> observer) {
        change(
                observer,
                accounts -> accounts.withGranted(request.getUser(), request.getRole()),
                () -> AuthUserGrantRoleResponse.newBuilder().setHeader(headers.now()).build());
    }

    @Override
    public void userRevokeRole(
            AuthUserRevokeRoleRequest request,
            StreamObserver<AuthUserRevokeRoleResponse> observer) {
        change(
                observer,
                accounts -> accounts.withRevoked(request.getName(), request.getRole()),
                () -> AuthUserRevokeRoleResponse.newBuilder().setHeader(headers.now()).build());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> observer) {
        change(
                observer,
                accounts -> accounts.withRole(request.getName()),
                () -> AuthRoleAddResponse.newBuilder().setHeader(headers.now()).build());
    }

    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    var role = accountStore.newest().role(request.getRole());
                    return AuthRoleGetResponse.newBuilder()
                            .addAllPerm(role.getKeyPermissionList())
                            .setHeader(headers.now())
                            .build();
                });
    }

    @Override
    public void roleList(
            AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> observer) {
        WaitingCall.start(
                observer,
                () ->
                        AuthRoleListResponse.newBuilder()
                                .addAllRoles(accountStore.newest().roles().keySet())
                                .setHeader(headers.now())
                                .build());
    }

    @Override
    public void roleDelete(
            AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> observer) {
        change(
                observer,
                accounts -> accounts.withoutRole(request.getRole()),
                () -> AuthRoleDeleteResponse.newBuilder().setHeader(headers.now()).build());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request,
            StreamObserver<AuthRoleGrantPermissionResponse> observer) {
        if (!request.hasPerm()) {
            UnaryReply.to(observer).fail(EtcdError.PERMISSION_NOT_GIVEN);
            return;
        }
        change(
                observer,
                accounts -> accounts.withPermission(request.getName(), request.getPerm()),
                () ->
                        AuthRoleGrantPermissionResponse.newBuilder()
                                .setHeader(headers.now())
                                .build());
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request,
            StreamObserver<AuthRoleRevokePermissionResponse> observer) {
        var permission =
                Permission.newBuilder()
                        .setKey(request.getKey())
                        .setRangeEnd(request.getRangeEnd())
                        .build();
        change(
                observer,
                accounts -> accounts.withoutPermission(request.getRole(), permission),
                () ->
                        AuthRoleRevokePermissionResponse.newBuilder()
                                .setHeader(headers.now())
                                .build());
    }
}
