/** Reads the first frame of each channel, and passes the channel to the team that it names. Strangers cannot tell which teams are here. */
import { FILES_PROTOCOL } from "@lattice/files";
import { LatticeError, storeIdOf, toHex, type Clock, type Hash } from "@lattice/model";
import { continueChannel, type Channel, type Transport } from "@lattice/net";
import { refuse, RELAY_PROTOCOL } from "@lattice/node/internal/keeper";
import { decodeBounded, sync } from "@lattice/proto";
import {
  acceptSession,
  changesIn,
  decodeFrame,
  JOIN_PROTOCOL,
  serveJoin,
  SYNC_PROTOCOL,
} from "@lattice/sync";
import { diskRefusal, unknownPass } from "./join-faults.ts";
import { FIRST_FRAME_FIELDS_MAX, FIRST_FRAME_WAIT_MS } from "./limits.ts";
import type { Team } from "./team/team.ts";

export interface TeamFinder {
  /**
   * Opens the team of a store if one of the passes or witnesses may do that. Undefined if not, if it bars a pass, or if there is no
   * such store. An honest appeal can hold ops of barred keys too, so the team judges the witnesses.
   */
  find(
    genesisHash: string,
    passes: readonly Uint8Array[],
    witnesses?: readonly Uint8Array[],
  ): Promise<Team | undefined>;
  opened(): Iterable<Team>;
  /** Why `find` may have missed this root, or a pass for it. */
  lossOf(genesisHash: string): sync.KeeperFault | undefined;
}

interface Route {
  find(first: Uint8Array, channel: Channel): Promise<Team | undefined> | Team | undefined;
  /** Answers as a team does to a stranger. */
  refuse(channel: Channel): unknown;
}

export function serveTeams(transport: Transport, teams: TeamFinder, clock: Clock): void {
  for (const [protocol, route] of Object.entries(routesTo(teams, clock))) {
    transport.handle(protocol, (given) => {
      // The peer is gone or does not speak the protocol, or its team cannot open now. A refusal would say that the team is not here.
      pass(given, route, clock).catch(() => given.abort());
    });
  }
}

function routesTo(teams: TeamFinder, clock: Clock): Record<string, Route> {
  return {
    [SYNC_PROTOCOL]: {
      find: (first, { peer }) => {
        const frame = decodeFrame(first);
        if (frame.oneofKind !== "hello") return undefined;
        return teams.find(toHex(frame.hello.genesisHash), [peer], authorsIn(frame.hello));
      },
      refuse: (channel) => acceptSession(channel, { clock, admit: () => false }),
    },
    [JOIN_PROTOCOL]: {
      find: async (first) => {
        const { genesisHash, proof, recoveryTag } = decodeBounded(
          sync.JoinRequest,
          first,
          FIRST_FRAME_FIELDS_MAX,
        );
        const team = await teams.find(
          toHex(genesisHash),
          [proof?.secretHash, recoveryTag].filter((each) => each !== undefined),
        );
        // No member would hear of the newcomer. But a thief may have removed the keeper, so a phrase still works.
        return team?.isReleased === true && recoveryTag === undefined ? undefined : team;
      },
      refuse: (channel) =>
        serveJoin(channel, {
          clock,
          grant: (request) => Promise.reject(unknownPass(request, teams.lossOf(toHex(request.genesisHash)))),
        }),
    },
    [FILES_PROTOCOL]: {
      find: (genesisHash, { peer }) => teams.find(toHex(genesisHash), [peer]),
      refuse: (channel) => channel.abort(),
    },
    [RELAY_PROTOCOL]: {
      // The target is connected, so its team is open.
      find: (first, { peer }) => {
        const request = decodeBounded(sync.RelayRequest, first, FIRST_FRAME_FIELDS_MAX);
        return Iterator.from(teams.opened()).find((team) => team.relays(peer, request));
      },
      refuse: (channel) =>
        refuse(
          channel,
          new LatticeError("permission-denied", "it relays only for members that are connected"),
          clock,
        ),
    },
  };
}

/** A member whom the keeper has forgotten appeals with ops of keys that it knows. */
function authorsIn({ appeal, genesisHash }: sync.Hello): Uint8Array[] {
  return appeal === undefined
    ? []
    : Array.from(changesIn(appeal, storeIdOf(genesisHash as Hash)), ({ author }) => author);
}

async function pass(given: Channel, route: Route, clock: Clock): Promise<void> {
  const cancel = clock.after(FIRST_FRAME_WAIT_MS, () => given.abort());
  const frames = given.frames[Symbol.asyncIterator]();
  const first = await frames.next().finally(cancel);
  if (first.done === true) return given.abort();
  const channel = continueChannel(given, startingWith(first, frames));
  try {
    const team = await route.find(first.value, given);
    if (team === undefined) await route.refuse(channel);
    else team.accept(channel);
  } catch (error) {
    const refusal = diskRefusal(error);
    if (refusal === undefined || given.protocol !== JOIN_PROTOCOL) throw error;
    await serveJoin(channel, { clock, grant: () => Promise.reject(refusal) });
  }
}

function startingWith<T>(first: IteratorResult<T>, rest: AsyncIterator<T>): AsyncIterator<T> {
  const unread = [first];
  return {
    next: () => (unread.length > 0 ? Promise.resolve(unread.pop()!) : rest.next()),
    return: async () => (await rest.return?.()) ?? { done: true, value: undefined },
  };
}
