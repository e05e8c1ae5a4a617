/** Gives this device's push subscription to one keeper of a team, or ends it (notices.md). It keeps no state. Service. */
import type { Store } from "@lattice/kernel";
import { equalBytes, LatticeError, withTimeout, type Clock, type PubKey } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { PushReply, PushRequest } from "@lattice/proto/push";
import { DIAL_WAIT_MS } from "../../../../limits.ts";
import type { Reach } from "../../../../reach/reach.ts";
import { readFirst } from "../../../../reach/requests.ts";
import type { Connector } from "../../../../sessions/connector.ts";
import { syncWithPeer } from "../../../../sessions/peer-sync.ts";
import { KEEPER_PUSH_STATES, PUSH_PROTOCOL, type KeeperPushState } from "./push-protocol.ts";

type PushState = KeeperPushState | "no-keeper" | "unreachable";

interface Answer extends daemon.SetPushReply {
  readonly state: PushState;
}

interface PushClientParts {
  readonly clock: Clock;
  readonly reach: Reach;
  readonly connector: Connector;
  readonly membership: { keepersOf(store: Store): readonly PubKey[] };
}

const QUERY: PushRequest = { wish: { oneofKind: "query", query: true } };
const END: PushRequest = { wish: { oneofKind: "end", end: true } };
/** If keepers give different answers, the first of these is reported. An unreachable keeper may still offer push. */
const PRECEDENCE: readonly PushState[] = ["unreachable", "ended", "service-not-allowed", "keeper-off"];

export class PushClient {
  readonly #parts: PushClientParts;

  constructor(parts: PushClientParts) {
    this.#parts = parts;
  }

  /** Throws `invalid-argument` if the keeper finds the subscription malformed. */
  async set(root: Store, request: daemon.SetPushRequest, signal: AbortSignal): Promise<Answer> {
    const { store: _, keeper: chosen, dryRun: isQuery, ...subscription } = request;
    const isChosen = (keeper: PubKey): boolean => !chosen?.length || equalBytes(keeper, chosen);
    const keepers = this.#parts.membership.keepersOf(root).filter(isChosen);
    const isEnd = isQuery !== true && subscription.endpoint === "";
    // The query comes first, so that a keeper without push gets no secrets.
    const asked = keepers.map((keeper) => this.#syncAndAsk({ root, keeper, signal }, isEnd ? END : QUERY));
    const answers: Answer[] = [];
    for (const [at, keeper] of keepers.entries()) {
      let answer = await asked[at]!;
      if (answer.state === "ended" && !isEnd) {
        if (isQuery !== true)
          answer = await this.#ask(
            { root, keeper, signal },
            { wish: { oneofKind: "subscription", subscription } },
          );
        if (answer.state === "invalid") throw invalidSubscription();
        // A keeper whose answer was lost may have the subscription, so only a refusal leads to the next one.
        if (answer.state !== "service-not-allowed") return answer;
      }
      answers.push(answer);
    }
    signal.throwIfAborted();
    const [first] = PRECEDENCE.flatMap((state) => answers.filter((answer) => answer.state === state));
    return first ?? failure("no-keeper");
  }

  /** The keeper answers only members, and may not have heard of this device yet. Never rejects. */
  async #syncAndAsk(target: Target, request: PushRequest): Promise<Answer> {
    const { clock, connector } = this.#parts;
    const { root, keeper, signal } = target;
    if (connector.session(root, keeper)?.isSame !== true) {
      connector.retryNow(root);
      const { kind } = await syncWithPeer(root, keeper, { clock, connector, signal });
      if (kind === "failed") return failure("unreachable");
    }
    return await this.#ask(target, request);
  }

  /** Never rejects. */
  async #ask({ root, keeper, signal }: Target, request: PushRequest): Promise<Answer> {
    const { clock, reach } = this.#parts;
    try {
      const reply = await withTimeout({ clock, timeoutMs: DIAL_WAIT_MS, signal }, async (over) => {
        const channel = await reach.dialler.open(keeper, PUSH_PROTOCOL, { signal: over });
        // The signal also aborts when the reply has come.
        over.addEventListener("abort", () => channel.abort());
        await channel.send(root.genesisHash);
        await channel.send(PushRequest.toBinary(request));
        return (await readFirst(channel, PushReply, clock)).first;
      });
      const state = KEEPER_PUSH_STATES.find((each) => each === reply.state) ?? "unreachable";
      const isServed = state === "on" || state === "ended" || state === "gone";
      return isServed ? { keeper, state, droppedCount: reply.droppedCount } : failure(state);
    } catch {
      // The caller asks again later, whatever has gone wrong with the connection.
      return failure("unreachable");
    }
  }
}

interface Target {
  readonly root: Store;
  readonly keeper: PubKey;
  readonly signal: AbortSignal;
}

function failure(state: PushState): Answer {
  return { keeper: new Uint8Array(0), state, droppedCount: 0 };
}

function invalidSubscription(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    "the keeper refuses the push subscription: check its keys and URLs, and shorten the fallback text",
  );
}
