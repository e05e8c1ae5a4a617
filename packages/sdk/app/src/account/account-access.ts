/**
 * How the calls of `app.account` reach the node. They belong to no open team, so each finds the app's device again, and
 * starts its node if that is not running.
 *
 * Every app has these calls, but only one with the option `account` may use them. That is checked here, on the way to
 * the device.
 *
 * All tabs of a page share one node, which runs in one of them. That tab may close at any time.
 */
import type { Argument, CallName, Device, Operations, Reply } from "@lattice/handle";
import { invalid } from "../schema/table-schema.ts";
import type { TeamOptions } from "../team-options.ts";
import type { AccountSchema, AppSchema } from "../team.ts";
import { withCalls } from "./device-calls.ts";

/** What an account needs from `defineApp`. */
export interface AccountHost {
  readonly schema: AppSchema;
  /** Finds the app's default device, and returns it with the checked schema. */
  readonly teamOptions: () => Promise<TeamOptions>;
  /** Makes the app's further calls wait for the end of a sign-out, and returns that. */
  readonly holdCallsDuring: (signOut: Promise<void>) => Promise<void>;
}

/** All functions throw `invalid-argument` if the app has no accounts. They need no `this`. */
export interface AccountAccess {
  readonly accountSchema: () => AccountSchema;
  readonly teamOptions: () => Promise<TeamOptions>;
  readonly device: () => Promise<Device>;
  readonly holdCallsDuring: AccountHost["holdCallsDuring"];
  /** Sends one of the node's named calls. */
  readonly request: <Name extends CallName>(
    name: Name,
    argument: Argument<Name>,
    signal?: AbortSignal,
  ) => Promise<Reply<Name>>;
  /** Runs an entry of the node's table of operations, which has options that the named calls lack. */
  readonly operate: <Name extends keyof Operations>(
    name: Name,
    argument: Parameters<Operations[Name]>[0],
    signal?: AbortSignal,
  ) => Promise<Awaited<ReturnType<Operations[Name]>>>;
}

/** An operation of the account names no store. */
export const NO_STORE = "";

export function accountAccess(host: AccountHost): AccountAccess {
  const accountSchema = (): AccountSchema => {
    if (host.schema.account !== undefined) return host.schema.account;
    throw invalid("the app has no accounts: give defineApp the option account");
  };

  const teamOptions = (): Promise<TeamOptions> => {
    // This throws if the app has no accounts.
    accountSchema();
    return host.teamOptions();
  };

  const device = async (): Promise<Device> => (await teamOptions()).device;

  const request = async <Name extends CallName>(
    name: Name,
    argument: Argument<Name>,
    signal?: AbortSignal,
  ): Promise<Reply<Name>> => {
    // If another tab takes over the node during a call, that tab runs the call again. But it refuses a write that has
    // begun already, which must not run twice. All calls here count as writes, even the few short reads. The exception
    // is `awaitLink`, which waits until another device has used a link, and must go on waiting.
    const isWrite = name !== "awaitLink";
    return await withCalls(await device(), (calls) => calls.request(name, argument, { signal, isWrite }));
  };

  // One named call carries all operations, so its types cannot follow `name`. The type of `operate` does that.
  const operate: AccountAccess["operate"] = async (name, argument, signal) =>
    (await request("operate", { name, store: NO_STORE, request: argument! }, signal)) as never;

  return { accountSchema, teamOptions, device, holdCallsDuring: host.holdCallsDuring, request, operate };
}
