/** Finds a member that admits this node, admins first. Dials all that an invite names, but asks one at a time, so that only one admits. */
import {
  advice,
  coded,
  codeIn,
  equalBytes,
  joinReasons,
  LatticeError,
  reason,
  reasonOf,
  type Clock,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { attemptsText, UnreachableError, type Channel } from "@lattice/net";
import { requestJoin, JOIN_PROTOCOL, type JoinGrant, type JoinRequestOptions } from "@lattice/sync";
import type { InviteToken } from "@lattice/systemstore";
import type { Dialler, Named } from "../../../reach/dialler.ts";
import { INVITER_HEAD_START_MS } from "../../../reach/limits.ts";
import { explainRefusal } from "./refusals.ts";

export interface AskOptions {
  readonly self: PubKey;
  readonly dialler: Dialler;
  readonly clock: Clock;
  readonly nodeName: string;
  readonly sparesInvite?: boolean | undefined;
  readonly addresses: readonly string[];
  readonly signal: AbortSignal | undefined;
  /** Returns what to show to a member. */
  readonly credentials: (member: { isAdmin: boolean }) => Credentials;
}

export type Credentials = Pick<
  JoinRequestOptions,
  "secret" | "proof" | "recoveryTag" | "phraseTag" | "passkeyClaim" | "heads" | "enrol"
>;

/** The members to ask. A relay lets a stranger through if it knows the invite. */
export type Contacts = Pick<
  InviteToken,
  "genesisHash" | "inviter" | "addresses" | "helpers" | "membersAdmit" | "isEncrypted"
> & {
  readonly inviteId?: Hash;
};

/** Resolves with the closed channel to the admin, and its answer. */
export async function askAdmins(
  token: Contacts,
  options: AskOptions,
): Promise<{ channel: Channel; grant: JoinGrant }> {
  const over = new AbortController();
  const signal = options.signal === undefined ? over.signal : AbortSignal.any([over.signal, options.signal]);
  const dials = dialAdmins(token, { ...options, signal });
  const failures = new Map<PubKey, LatticeError>();
  try {
    while (dials.size > 0) {
      const [admin, dial] = await Promise.race(
        [...dials].map((entry) =>
          entry[1].then(
            () => entry,
            () => entry,
          ),
        ),
      );
      dials.delete(admin);
      try {
        const channel = await dial;
        const credentials = options.credentials({ isAdmin: isAdmin(token, admin) });
        const request = { ...token, ...options, ...credentials, signal };
        return { channel, grant: await requestJoin(channel, request) };
      } catch (thrown) {
        const error = explainRefusal(thrown, token.inviteId === undefined ? "phrase" : "invite");
        const failure = LatticeError.from(error);
        if (signal.aborted || isFinal(failure, { isInviter: admin === token.inviter })) throw error;
        failures.set(admin, failure);
      }
    }
    throw new LatticeError("unavailable", whyNobodyAdmits(token, failures));
  } finally {
    over.abort();
    for (const dial of dials.values())
      dial.then(
        (late) => late.abort(),
        // The outcome is known, so the other dials no longer matter.
        () => undefined,
      );
  }
}

function isAdmin({ inviter, helpers = [] }: Contacts, peer: PubKey): boolean {
  return peer === inviter || helpers.some((helper) => helper.peer === peer && helper.admits);
}

/** Another admin may not have received the invite yet, may run release 0.1, or may have a wrong clock. */
function isFinal({ code, details }: LatticeError, { isInviter }: { isInviter: boolean }): boolean {
  return isInviter
    ? code !== "unavailable" && code !== "closed"
    : code === "invite-used" || details["invite"] === "withdrawn";
}

function dialAdmins(
  token: Contacts,
  { self, dialler, clock, signal }: AskOptions & { signal: AbortSignal },
): Map<PubKey, Promise<Channel>> {
  const inviter = { peer: token.inviter, addresses: token.addresses, nameScope: "machine" } as const;
  const helpers = token.helpers?.filter(({ peer }) => !equalBytes(peer, self)) ?? [];
  const admins = helpers.filter(({ admits }) => admits);
  const relays = [...helpers.filter(({ admits }) => !admits), ...admins];
  const dial = async (admin: Named): Promise<Channel> =>
    await dialler.openInvited(admin, JOIN_PROTOCOL, {
      relays: relays.filter((relay) => relay !== admin),
      ...(token.inviteId && { secretHash: token.inviteId }),
      signal,
    });
  const first = dial(inviter);
  const dials = new Map([[inviter.peer, first]]);
  const members = token.membersAdmit === true ? helpers.filter(({ admits }) => !admits) : [];
  // An inviter without an address is most likely a page, which only its keeper can stand in for.
  const waitCount = Math.sign(token.addresses.length);
  for (const [round, named] of [admins, members].entries()) {
    const earlier = [...dials.values()];
    const headStart = new Promise<void>((resolve) => {
      const cancel = clock.after((round + waitCount) * INVITER_HEAD_START_MS, resolve);
      // Each dial keeps its own error. Here it only matters that all have failed.
      Promise.any(earlier).catch(() => resolve(cancel()));
      signal.addEventListener("abort", () => resolve(cancel()));
    });
    for (const each of named)
      dials.set(
        each.peer,
        headStart.then(() => dial(each)),
      );
  }
  return dials;
}

function whyNobodyAdmits(token: Contacts, failures: ReadonlyMap<PubKey, LatticeError>): Reason {
  // A member that knows of a readmission says more than one that does not. So does a keeper that names its own fault.
  for (const code of [
    "phrase-needed",
    "awaiting-admin",
    "keeper-damaged",
    "keeper-out-of-service",
    "keeper-restored",
  ]) {
    const said = [...failures.values()].map(reasonOf).find((each) => codeIn(each)?.code === code);
    if (said !== undefined) return said;
  }
  // An invite does not say which of those who admit are keepers. Only an encrypted store can have one.
  const admitter = token.isEncrypted === true ? "keeper or admin" : "admin";
  const reasons = [...failures].map(([admin, failure]) => {
    const why = failure instanceof UnreachableError ? attemptsText(failure.attempts) : reasonOf(failure);
    const role = admin === token.inviter ? "inviter " : isAdmin(token, admin) ? `${admitter} ` : "member ";
    return reason`${token.inviteId === undefined ? "" : role}${shortForm(admin)}: ${why}`;
  });
  const attempts = [...failures.values()].flatMap((each) =>
    each instanceof UnreachableError ? each.attempts : [],
  );
  const [forbidden] = attempts;
  if (forbidden !== undefined && attempts.every(({ failure }) => failure === "no-permission"))
    return coded("cannot-sync", {}, reason`cannot join: ${forbidden.text}. Tried ${forbidden.way as string}`);
  const refusal = [...failures.values()].find(({ code }) => code === "invite-invalid");
  if (refusal !== undefined && token.inviteId === undefined)
    return reason`${reasonOf(refusal)}; if the phrase is new, ${advice("retry", "try again")} when more members are online`;
  const remedy = reason`${advice("retry", "try again")} when one is online; if it is behind a router, forward its port, or ${advice("connect-back", "let it connect to")} the address of this node`;
  const ifGone =
    token.inviteId === undefined
      ? ""
      : reason`; if it is gone for good, ${advice("ask-invite", "ask for a new invite", "for a new invite")}`;
  const text = reason`cannot join, because no ${token.inviteId === undefined ? "member or keeper in the link" : admitter} is available: ${remedy}${ifGone}. Tried ${joinReasons(reasons, "; ")}`;
  // A refusal says more than silence, except from a member that may not have received the invite yet.
  const answer = reasons.map(codeIn).find((each) => each && each.data["cause"] !== "unknown-invite");
  return coded(answer?.code ?? "nobody-reachable", answer?.data ?? {}, text);
}
