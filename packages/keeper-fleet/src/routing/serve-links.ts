/**
 * Answers the requests that other processes of the *fleet*, a keeper on several machines, send to this one.
 *
 * Each request comes on its own *link*, a channel that only the keeper's processes can open, so its content is trusted.
 * One process at a time *owns* a team, but any process may have a client's connection. So most requests either bring
 * work to this process as an owner, or ask it to reach a client that is connected here.
 *
 * The part `ownedTeams` takes teams for this process, `teams` opens them, and `owners` runs *calls* on them, such
 * as adding or deleting one. `accounts` are customers. The `lease` shows that this process lives, and gives it its id.
 */
import type { ProcessParts } from "@lattice/keeper/internal";
import { fromHex, LatticeError, type PubKey } from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import type { Lease } from "../owners/lease.ts";
import type { OwnedTeams } from "../owners/owned-teams.ts";
import type { SharedAccounts } from "../owners/shared-accounts.ts";
import type { Links } from "./links.ts";
import type { Owners } from "./owners.ts";
import { errorAnswer, readJson, sendJson, type Answer, type Envelope } from "./requests.ts";
import { asClient, type Router } from "./router.ts";

interface Parts extends ProcessParts {
  /** Clients connect to this. */
  readonly transport: Transport;
  readonly links: Links;
  readonly lease: Lease;
  readonly ownedTeams: OwnedTeams;
  readonly accounts: SharedAccounts;
  readonly owners: Owners;
  readonly router: Router;
}

interface Reply extends Answer {
  /** Takes over the link once the answer is sent, for a client's frames. Without it, the link is closed. */
  readonly continueWith?: (rest: Channel) => unknown;
}

type RequestOf<Kind> = Extract<Envelope, { kind: Kind }>;

/** This process does not own the team and cannot take it, so the sender must look for the owner again. */
const MOVED = { hasMoved: true } as const;

export function serveLinks(parts: Parts): void {
  // After an error, the other process sees the link end.
  parts.links.handle((link) => void serve(link, parts).catch(() => link.abort()));
}

async function serve(link: Channel, parts: Parts): Promise<void> {
  const received = await readJson<Envelope>(link);
  // The request may be meant for an earlier process at this address, or for one on another machine that gave the same
  // address. A process without a lease has no id, and so answers nothing.
  if (received === undefined || received.value.to !== parts.lease.id) return link.abort();

  const { continueWith, ...answer }: Reply = await replyTo(received.value, parts).catch(errorAnswer);
  // If the link has broken, `continueWith` must still run. It then finds that out, and ends the client's channel.
  await sendJson(link, answer).catch(() => undefined);

  if (continueWith === undefined) await link.close();
  else await continueWith(received.rest);
}

async function replyTo(request: Envelope, parts: Parts): Promise<Reply> {
  switch (request.kind) {
    case "serve":
      return await serveClient(request, parts);
    case "call":
      return await runCall(request, parts);
    case "relay":
      return { result: parts.router.relayingTeam(fromHex(request.peer) as PubKey, fromHex(request.first)!) };
    case "open":
      return await openToClient(request, parts);
    case "hello":
      return await answerHello(request, parts);
    default:
      // A newer release has sent this kind. The text is worded for that process, which shows it.
      throw new LatticeError("unimplemented", "a process of the keeper is older than this one: update it");
  }
}

async function serveClient({ team, client, from }: RequestOf<"serve">, parts: Parts): Promise<Reply> {
  if (isStopping(parts)) return MOVED;
  // A sender that is full also passes on teams that have no owner, so this takes the team if necessary.
  const owned = await parts.ownedTeams.take(team);
  if (owned === undefined) return MOVED;
  return { continueWith: (rest) => parts.router.deliver(asClient(rest, client), owned, from) };
}

async function runCall({ name, request }: RequestOf<"call">, parts: Parts): Promise<Reply> {
  if (isStopping(parts)) return MOVED;
  const owned = await parts.ownedTeams.take(request.id, { creates: name === "add" });
  if (owned === undefined) return MOVED;
  return (await parts.owners.callHere(name, request, owned)) ?? MOVED;
}

async function openToClient(
  { client, from }: RequestOf<"open">,
  { transport, router }: Parts,
): Promise<Reply> {
  // A keeper's teams use only direct connections that exist: they never dial, and never go through a relay. The request
  // carries no options, so this repeats that rule.
  const channel = await transport.open(fromHex(client.peer) as PubKey, client.protocol, { isDirect: true });
  return { result: channel.route, continueWith: (rest) => router.forward(channel, rest, from) };
}

/**
 * A hello names the customers whose limits the operator has just changed. Every few seconds, each process also sends an
 * empty one, to check that this process is reachable and announces the same addresses to clients.
 */
async function answerHello({ accounts: changed }: RequestOf<"hello">, parts: Parts): Promise<Reply> {
  if (changed.length > 0) {
    await parts.accounts.learn(changed);
    parts.teams.noteLimits();
  }
  return { result: parts.transport.addresses() };
}

/** `take` would still return a team that a stopping process holds, although its keeper no longer serves it. */
function isStopping({ teams }: Parts): boolean {
  return teams.signal.aborted;
}
