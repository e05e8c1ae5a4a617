/** The role that a method needs, from the option `role` in its `.proto`. */
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import type { AuthorRole } from "./state.ts";

const ROLE_OPTION = "lattice.options.v1.role";

export type MemberRole = "reader" | AuthorRole;

const ROLES: readonly MemberRole[] = ["reader", "writer", "admin", "owner"];

interface Method {
  readonly kind: "command" | "query" | "stream";
  readonly info: MethodInfo;
}

/** Whether a node with this role may call the method. */
export function mayCall(role: MemberRole, method: Method): boolean {
  return ROLES.indexOf(role) >= ROLES.indexOf(neededRole(method));
}

/** An invalid role counts as `owner`, because older copies of `defineStore` do not refuse it. */
export function neededRole(method: Method): MemberRole {
  const named = method.info.options[ROLE_OPTION];
  if (named === undefined) return method.kind === "command" ? "writer" : "reader";
  return roleProblem(method) === undefined ? (named as MemberRole) : "owner";
}

/** Returns undefined if the method names no role or a valid one. */
export function roleProblem({ kind, info }: Method): string | undefined {
  const named = info.options[ROLE_OPTION];
  const valid = kind === "command" ? ROLES.slice(1) : ROLES;
  if (named === undefined || valid.includes(named as MemberRole)) return undefined;
  return `the role of the ${kind} ${info.name} must be one of ${valid.join(", ")}, not ${JSON.stringify(named)}`;
}
