/**
 * etcd's Auth service. Changes go through the log; reads wait until this member is up to date.
 *
 * Passwords are hashed and checked before anything is proposed. So the log contains no password, and requests
 * are fast to apply.
 */
import { randomBytes } from "node:crypto";
import { etcdserverpb, EtcdError, GrpcCode } from "@lattice/etcd-proto";
import type { CallContext, Method } from "@lattice/grpc-front";
import { utf8 } from "@lattice/model";
import type { IMessageType } from "@protobuf-ts/runtime";
import { RequestKind, type RequestUser } from "../machine/request.ts";
import type { MemberPort, ServiceMethods } from "../services/member-port.ts";
import { unaryMethodsOf } from "../services/unary-method.ts";
import type { AuthGate } from "./auth-gate.ts";
import type { AuthAnswer, AuthState } from "./auth-state.ts";
import type { JwtTokens } from "./jwt-tokens.ts";
import { GIVEN_BCRYPT_COST_MAX, TOKEN_LETTERS } from "./limits.ts";
import { isOldRevision } from "./old-revision.ts";
import { BCRYPT_HASH, type Passwords } from "./passwords.ts";
import { isGrantable } from "./permissions.ts";

const method = unaryMethodsOf("etcdserverpb.Auth");

export interface AuthServiceOptions {
  readonly auth: AuthState;
  readonly gate: AuthGate;
  readonly member: MemberPort;
  readonly passwords: Passwords;
  readonly jwt?: JwtTokens | undefined;
}

export function authService(options: AuthServiceOptions): ServiceMethods {
  return new AuthService(options).methods();
}

type Headed = { header?: etcdserverpb.ResponseHeader };
type Secret = Pick<etcdserverpb.AuthUserAddRequest, "password" | "hashedPassword">;

class AuthService {
  readonly #auth: AuthState;
  readonly #gate: AuthGate;
  readonly #member: MemberPort;
  readonly #passwords: Passwords;
  readonly #jwt: JwtTokens | undefined;

  constructor({ auth, gate, member, passwords, jwt }: AuthServiceOptions) {
    this.#jwt = jwt;
    this.#auth = auth;
    this.#gate = gate;
    this.#member = member;
    this.#passwords = passwords;
  }

  *methods(): ServiceMethods {
    yield* this.#changes();
    yield* this.#checkedChanges();
    yield* this.#questions();
  }

  /** Changes that are proposed exactly as they were received. */
  *#changes(): ServiceMethods {
    const pb = etcdserverpb;
    const kind = RequestKind;
    yield this.#change("AuthEnable", kind.AUTH_ENABLE, pb.AuthEnableRequest, pb.AuthEnableResponse);
    yield this.#change("AuthDisable", kind.AUTH_DISABLE, pb.AuthDisableRequest, pb.AuthDisableResponse);
    yield this.#change("UserDelete", kind.USER_DELETE, pb.AuthUserDeleteRequest, pb.AuthUserDeleteResponse);
    yield this.#change(
      "UserGrantRole",
      kind.USER_GRANT_ROLE,
      pb.AuthUserGrantRoleRequest,
      pb.AuthUserGrantRoleResponse,
    );
    yield this.#change(
      "UserRevokeRole",
      kind.USER_REVOKE_ROLE,
      pb.AuthUserRevokeRoleRequest,
      pb.AuthUserRevokeRoleResponse,
    );
    yield this.#change("RoleAdd", kind.ROLE_ADD, pb.AuthRoleAddRequest, pb.AuthRoleAddResponse);
    yield this.#change("RoleDelete", kind.ROLE_DELETE, pb.AuthRoleDeleteRequest, pb.AuthRoleDeleteResponse);
    yield this.#change(
      "RoleRevokePermission",
      kind.ROLE_REVOKE_PERMISSION,
      pb.AuthRoleRevokePermissionRequest,
      pb.AuthRoleRevokePermissionResponse,
    );
  }

  *#checkedChanges(): ServiceMethods {
    const pb = etcdserverpb;
    yield method(
      "RoleGrantPermission",
      pb.AuthRoleGrantPermissionRequest,
      pb.AuthRoleGrantPermissionResponse,
      (request, call) => this.#grantPermission(request, call),
    );
    yield method("UserAdd", pb.AuthUserAddRequest, pb.AuthUserAddResponse, (request, call) =>
      this.#addUser(request, call),
    );
    yield method(
      "UserChangePassword",
      pb.AuthUserChangePasswordRequest,
      pb.AuthUserChangePasswordResponse,
      (request, call) => this.#changePassword(request, call),
    );
    yield method("Authenticate", pb.AuthenticateRequest, pb.AuthenticateResponse, (request, call) =>
      this.#authenticate(request, call),
    );
  }

  *#questions(): ServiceMethods {
    const pb = etcdserverpb;
    yield method("AuthStatus", pb.AuthStatusRequest, pb.AuthStatusResponse, (_, call) => this.#status(call));
    yield method("UserGet", pb.AuthUserGetRequest, pb.AuthUserGetResponse, ({ name }, call) =>
      this.#answer(call, (user) => ({ roles: this.#rolesOf(name, user) })),
    );
    yield method("UserList", pb.AuthUserListRequest, pb.AuthUserListResponse, (_, call) =>
      this.#answer(call, (user) => {
        this.#admitAdministrator(user);
        return { users: this.#auth.userNames() };
      }),
    );
    yield method("RoleGet", pb.AuthRoleGetRequest, pb.AuthRoleGetResponse, ({ role }, call) =>
      this.#answer(call, (user) => ({ perm: this.#permissionsOf(role, user) })),
    );
    yield method("RoleList", pb.AuthRoleListRequest, pb.AuthRoleListResponse, (_, call) =>
      this.#answer(call, (user) => {
        this.#admitAdministrator(user);
        return { roles: this.#auth.roleNames() };
      }),
    );
  }

  #change<Q extends object>(
    name: string,
    kind: RequestKind,
    request: IMessageType<Q>,
    response: IMessageType<Headed>,
  ): [string, Method] {
    return method(name, request, response, async (message, call) => {
      this.#member.admit(call);
      await this.#propose(call, kind, request.toBinary(message));
      return this.#headed();
    });
  }

  async #grantPermission(
    request: etcdserverpb.AuthRoleGrantPermissionRequest,
    call: CallContext,
  ): Promise<etcdserverpb.AuthRoleGrantPermissionResponse> {
    this.#member.admit(call);
    // Old logs have such ranges, which members must still apply. So this check comes before the proposal.
    if (request.perm !== undefined && !isGrantable(request.perm)) {
      await this.#gate.admitAdministrator(call);
      throw EtcdError.of("invalidAuthMgmt");
    }
    const body = etcdserverpb.AuthRoleGrantPermissionRequest.toBinary(request);
    await this.#propose(call, RequestKind.ROLE_GRANT_PERMISSION, body);
    return this.#headed();
  }

  async #addUser(
    { name, options, ...secret }: etcdserverpb.AuthUserAddRequest,
    call: CallContext,
  ): Promise<etcdserverpb.AuthUserAddResponse> {
    this.#member.admit(call);
    await this.#gate.admitAdministrator(call);
    const hashedPassword = options?.noPassword === true ? "" : await this.#hashOf(secret);
    const request = { name, password: "", options, hashedPassword };
    await this.#propose(call, RequestKind.USER_ADD, etcdserverpb.AuthUserAddRequest.toBinary(request));
    return this.#headed();
  }

  async #changePassword(
    { name, ...secret }: etcdserverpb.AuthUserChangePasswordRequest,
    call: CallContext,
  ): Promise<etcdserverpb.AuthUserChangePasswordResponse> {
    this.#member.admit(call);
    await this.#gate.admitAdministrator(call);
    // As in etcd, no password matches after a change to an empty one.
    const isEmpty = secret.password === "" && secret.hashedPassword === "";
    const request = { name, password: "", hashedPassword: isEmpty ? "" : await this.#hashOf(secret) };
    const body = etcdserverpb.AuthUserChangePasswordRequest.toBinary(request);
    await this.#propose(call, RequestKind.USER_CHANGE_PASSWORD, body);
    return this.#headed();
  }

  async #hashOf({ password, hashedPassword }: Secret): Promise<string> {
    return hashedPassword === "" ? await this.#passwords.hash(password) : givenHash(hashedPassword);
  }

  /**
   * Tries again if users changed while the password was checked. Unlike etcd, a learner serves this too,
   * because its status needs a login.
   */
  async #authenticate(
    { name, password }: etcdserverpb.AuthenticateRequest,
    call: CallContext,
  ): Promise<etcdserverpb.AuthenticateResponse> {
    await this.#member.readBarrier(call);
    for (;;) {
      const user = await this.#checkPassword(name, password);
      if (this.#jwt !== undefined) {
        if (user.authRevision !== this.#auth.revision) continue;
        return { ...this.#headed(), token: this.#jwt.sign(user) };
      }
      try {
        const body = utf8(randomLetters(TOKEN_LETTERS));
        const done = await this.#member.propose({ kind: RequestKind.AUTHENTICATE, body, user, call });
        const { token = "" } = done.response as AuthAnswer;
        return { ...this.#headed(), token };
      } catch (error) {
        if (!isOldRevision(error) || call.signal.aborted) throw error;
      }
    }
  }

  async #checkPassword(name: string, password: string): Promise<RequestUser> {
    const auth = this.#auth;
    if (!auth.isEnabled) throw EtcdError.of("authNotEnabled");
    const { revision: authRevision } = auth;
    const user = auth.user(name);
    if (user?.options?.noPassword === true) throw noPasswordUser();
    const kept = user && Buffer.from(user.password).toString("utf8");
    if (!(await this.#passwords.matches(password, kept))) throw EtcdError.of("authFailed");
    return { name, authRevision };
  }

  async #propose(call: CallContext, kind: RequestKind, body: Uint8Array): Promise<void> {
    // `apply` does not compare revisions for these requests, and a member that is behind would miss an outdated token.
    if (this.#jwt !== undefined) await this.#member.readBarrier(call);
    await this.#gate.asCaller(call, (user) => this.#member.propose({ kind, body, user, call }));
  }

  /** As in etcd 3.7, it needs no login: clients ask whether they need one, and issuers of tokens need the revision. */
  async #status(call: CallContext): Promise<etcdserverpb.AuthStatusResponse> {
    this.#member.admit(call);
    await this.#member.readBarrier(call);
    await this.#gate.admitAnybody(call);
    return { ...this.#headed(), enabled: this.#auth.isEnabled, authRevision: BigInt(this.#auth.revision) };
  }

  /** Calls `answer` when this member is up to date. `answer` throws if the caller lacks permission. */
  async #answer<A extends object>(
    call: CallContext,
    answer: (user: RequestUser | undefined) => A,
  ): Promise<A & Headed> {
    this.#member.admit(call);
    await this.#member.readBarrier(call);
    return await this.#gate.asCaller(call, (user) => ({ ...this.#headed(), ...answer(user) }));
  }

  /** Users may see their own roles. */
  #rolesOf(name: string, user: RequestUser | undefined): string[] {
    // As in etcd, an anonymous caller counts as the user with an empty name, which never exists.
    const isOwn = name === (user?.name ?? "");
    if (!isOwn) this.#admitAdministrator(user);
    const found = this.#auth.user(name);
    if (found === undefined) throw EtcdError.of("userNotFound");
    return found.roles;
  }

  /** Users may see the permissions of their own roles. */
  #permissionsOf(name: string, user: RequestUser | undefined): etcdserverpb.AuthRoleGetResponse["perm"] {
    const isOwn = user !== undefined && this.#auth.user(user.name)?.roles.includes(name) === true;
    if (!isOwn) this.#admitAdministrator(user);
    const role = this.#auth.role(name);
    if (role === undefined) throw EtcdError.of("roleNotFound");
    return role.keyPermission;
  }

  #admitAdministrator(user: RequestUser | undefined): void {
    const refusal = this.#auth.refuseAdministrator(user);
    if (refusal !== undefined) throw refusal;
  }

  #headed(): { header: etcdserverpb.ResponseHeader } {
    return { header: this.#member.header() };
  }
}

/** etcd's error has neither a code nor the usual prefix. */
function noPasswordUser(): EtcdError {
  const text = "auth: authentication failed, password was given for no password user";
  return new EtcdError(GrpcCode.UNKNOWN, text);
}

/** Each letter is equally likely. */
function randomLetters(count: number): string {
  const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  let text = "";
  while (text.length < count) {
    for (const byte of randomBytes(count * 2)) {
      if (byte < 4 * letters.length && text.length < count) text += letters[byte % letters.length];
    }
  }
  return text;
}

/** As in etcd, a client can keep a password to itself and send a bcrypt hash in base64. Throws if that is invalid, or costs too much. */
function givenHash(hashedPassword: string): string {
  const hash = Buffer.from(hashedPassword, "base64").toString("latin1");
  const cost = BCRYPT_HASH.exec(hash)?.[1];
  if (cost === undefined) refuseHash("hashedPassword must be a bcrypt hash in base64");
  if (Number(cost) > GIVEN_BCRYPT_COST_MAX)
    refuseHash(`the cost of hashedPassword is too high; use at most ${GIVEN_BCRYPT_COST_MAX}`);
  return hash;
}

function refuseHash(why: string): never {
  throw new EtcdError(GrpcCode.INVALID_ARGUMENT, `auth: ${why}`);
}
