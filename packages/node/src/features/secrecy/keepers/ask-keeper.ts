/** Finds the keeper that an admin has chosen, and asks it to take a root store (keepers.md). */
import type { Store } from "@lattice/kernel";
import {
  advice,
  coded,
  isErrorCode,
  LatticeError,
  reason,
  reasonOf,
  withTimeout,
  type Clock,
  type Hash,
} from "@lattice/model";
import { unwrap } from "@lattice/model/internal/pasted";
import { attemptsText, parseAnnounced, UnreachableError, type Channel, type Transport } from "@lattice/net";
import { keepers, sync } from "@lattice/proto";
import { DIAL_WAIT_MS, KEEPER_PORT } from "../../../limits.ts";
import { sourceOf } from "../../../reach/address-book.ts";
import type { Reach } from "../../../reach/reach.ts";
import { readFirst } from "../../../reach/requests.ts";
import type { NamedKeeper } from "../../../stores/keeper-list.ts";
import { decodeKeeperToken, encodeKeeperToken, type KeeperToken } from "./keeper-token.ts";

export const KEEP_PROTOCOL = "/lattice/keep/1";

/** At least one of the two is needed. */
export interface KeeperChoice {
  /** `HOST[:PORT]`, a multiaddr, a `wss://` URL, or a token. Default: the addresses in `token`. */
  readonly address?: string | undefined;
  /** From the operator. Without it, this node must be on the keeper's allow list. */
  readonly token?: string | undefined;
  /** For an account without a token: the genesis hash of a team that this keeper holds. */
  readonly host?: Hash | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface AskPorts {
  readonly clock: Clock;
  readonly transport: Transport;
  readonly reach: Reach;
}

const NOTHING = new Uint8Array(0);

/** Throws `invalid-argument` for a choice that cannot work, so that a caller can find that out before it creates a store. */
export function parseKeeperChoice({
  address = "",
  token = "",
}: KeeperChoice): Partial<KeeperToken> & NamedAddresses {
  const ofAddress = decodeKeeperToken(address);
  const ofToken = decodeKeeperToken(token);
  if (ofToken === undefined && (token !== "" || address === ""))
    throw new LatticeError(
      "invalid-argument",
      'give the token of a keeper, which starts with "latticekeeper1"',
    );
  const typed = ofAddress !== undefined || address === "" ? [] : parseAnnounced(unwrap(address), KEEPER_PORT);
  const given = ofToken ?? ofAddress;
  return { ...given, addresses: [...typed, ...(given?.addresses ?? [])] };
}

interface NamedAddresses {
  readonly addresses: string[];
}

/** Resolves with the addresses to publish, and a token that is enough to ask again. Throws the keeper's reason if it refuses. */
export async function askKeeper(
  root: Store,
  choice: KeeperChoice,
  ports: AskPorts,
): Promise<NamedKeeper & { readonly token: string }> {
  const { grant = NOTHING, signature = NOTHING, addresses, identity } = await findKeeper(choice, ports);
  const channel = await dial({ identity, addresses }, choice, ports);
  try {
    const { intention, signature: genesisSignature } = root.history.genesis;
    const request = {
      genesisBody: intention.body,
      genesisSignature,
      grant,
      signature,
      ...(choice.host && { host: choice.host }),
    };
    await channel.send(keepers.KeepRequest.toBinary(request));
    const { reply } = (await readFirst(channel, sync.Reply, ports.clock)).first;
    if (reply.oneofKind !== "accepted") throw refusal(reply.oneofKind && reply.refused);
    const all = [...new Set([...addresses, ...reply.accepted.split(" ")])].filter((each) => each !== "");
    ports.reach.book.learn(identity, all, sourceOf(channel));
    return {
      identity,
      addresses: all,
      token: encodeKeeperToken({ identity, addresses: all, grant, signature }),
    };
  } finally {
    channel.abort();
  }
}

/** Dials the keeper if no token says who it is. */
export async function findKeeper(
  choice: KeeperChoice,
  { transport }: AskPorts,
): Promise<Partial<KeeperToken> & NamedKeeper> {
  const given = parseKeeperChoice(choice);
  if (given.identity !== undefined) return { ...given, identity: given.identity };
  if (transport.identify === undefined)
    throw new LatticeError("invalid-argument", "this device needs the keeper's token, not only its address");
  const { peer } = await transport.identify(given.addresses, choice.signal).catch(unreachable);
  return { ...given, identity: peer };
}

/** Returns a token that only says where a keeper is. */
export function addressOf({ identity, addresses }: NamedKeeper): string {
  return encodeKeeperToken({ identity, addresses: [...addresses], grant: NOTHING, signature: NOTHING });
}

function dial(
  { identity, addresses }: NamedKeeper,
  { signal }: KeeperChoice,
  ports: AskPorts,
): Promise<Channel> {
  const keeper = { peer: identity, addresses, nameScope: "machine" } as const;
  return withTimeout({ clock: ports.clock, timeoutMs: DIAL_WAIT_MS, signal }, (over) =>
    ports.reach.dialler.openInvited(keeper, KEEP_PROTOCOL, { relays: [], signal: over }),
  ).catch((error: unknown) => (signal?.aborted === true ? Promise.reject(error) : unreachable(error)));
}

function unreachable(cause: unknown): never {
  const why = cause instanceof UnreachableError ? attemptsText(cause.attempts) : reasonOf(cause);
  const text = reason`cannot reach the keeper: ${why}; check that it runs there, and ${advice("retry", "try again")}`;
  throw new LatticeError("unavailable", coded("keeper-unreachable", {}, text), { cause });
}

function refusal({ code = "", message = "" }: Partial<sync.Refused> = {}): LatticeError {
  const text = message.replace(/\p{Cc}/gu, " ").slice(0, 300);
  return new LatticeError(isErrorCode(code) ? code : "unavailable", `the keeper refuses: ${text}`);
}
