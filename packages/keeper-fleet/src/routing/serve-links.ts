/** Answers the requests of other processes. */
import type { ProcessParts } from "@lattice/keeper/internal";
import { fromHex, LatticeError, type PubKey } from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import type { Lease } from "../owners/lease.ts";
import type { SharedAccounts } from "../owners/shared-accounts.ts";
import type { OwnedTeams } from "../owners/owned-teams.ts";
import type { Links } from "./links.ts";
import type { Owners } from "./owners.ts";
import { errorAnswer, readJson, sendJson, type Answer, type Envelope } from "./requests.ts";
import { asClient, type Router } from "./router.ts";

interface Parts extends ProcessParts {
  readonly transport: Transport;
  readonly links: Links;
  readonly lease: Lease;
  readonly ownedTeams: OwnedTeams;
  readonly accounts: SharedAccounts;
  readonly owners: Owners;
  readonly router: Router;
}

/** With `use`, the link goes on after the answer. */
type Reply = Answer & { readonly use?: (rest: Channel) => unknown };

const MOVED = { hasMoved: true } as const;

export function serveLinks(parts: Parts): void {
  // The other process sees the link end.
  parts.links.handle((link) => void serve(link, parts).catch(() => link.abort()));
}

async function serve(link: Channel, parts: Parts): Promise<void> {
  const asked = await readJson<Envelope>(link);
  // An earlier process may have had this address, or one on another machine may have given the same.
  if (asked === undefined || asked.value.to !== parts.lease.id) return link.abort();
  const { use, ...answer }: Reply = await reply(asked.value, parts).catch(errorAnswer);
  // `use` finds out that the link has ended, and ends the client's channel.
  await sendJson(link, answer).catch(() => undefined);
  await (use ? use(asked.rest) : link.close());
}

async function reply(
  request: Envelope,
  { transport, ownedTeams, teams, accounts, owners, router }: Parts,
): Promise<Reply> {
  switch (request.kind) {
    case "serve": {
      const owned = teams.signal.aborted ? undefined : await ownedTeams.take(request.team);
      return owned
        ? { use: (rest) => router.deliver(asClient(rest, request.client), owned, request.from) }
        : MOVED;
    }
    case "call": {
      const owned = teams.signal.aborted
        ? undefined
        : await ownedTeams.take(request.request.id, { creates: request.name === "add" });
      return (owned && (await owners.callHere(request.name, request.request, owned))) ?? MOVED;
    }
    case "relay":
      return { result: router.relayingTeam(fromHex(request.peer) as PubKey, fromHex(request.first)!) };
    case "open": {
      const channel = await transport.open(fromHex(request.client.peer) as PubKey, request.client.protocol, {
        isDirect: true,
      });
      return { result: channel.route, use: (rest) => router.forward(channel, rest, request.from) };
    }
    case "hello":
      if (request.accounts.length > 0) await accounts.learn(request.accounts).then(() => teams.noteLimits());
      return { result: transport.addresses() };
    default:
      throw new LatticeError("unimplemented", "a process of the keeper is older than this one: update it");
  }
}
