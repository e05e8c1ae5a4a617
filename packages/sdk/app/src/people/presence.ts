/**
 * `team.presence` and `team.setPresence`: who has the app open, and what each wants the others to see, such
 * as the open page.
 *
 * Each open team is one *client* with a random id, so that two tabs of one device can show different states.
 * Nothing is stored. The node passes a state to the members that are online, and drops it after
 * `PRESENCE_LIFE_MS`, or when the client's `followPresence` stream ends. So a client that has set a state
 * keeps that stream open, and sends the state again from time to time.
 */
import { LatticeError, toHex, utf8 } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import { PRESENCE_BYTES_MAX, type RowsClient, type rowsV1 } from "@lattice/rows/client";
import { PRESENCE_LIFE_MS, type Methods } from "@lattice/store";
import type { LiveSource, Snapshot } from "@lattice/store/live";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { derived } from "../reading/derived.ts";
import { Watched } from "../reading/watched.ts";
import { invalid } from "../schema/table-schema.ts";
import { validate, validateToStore } from "../schema/validate.ts";
import type { People, Person } from "./people.ts";

export interface Present<State> {
  /** Differs between the devices, tabs and programs of one person, which have the same `member.id`. */
  readonly id: string;
  readonly member: Person;
  readonly state: State;
}

export interface PresenceOptions {
  readonly client: Pick<Methods<RowsClient>, "setPresence" | "followPresence">;
  /** The app's schema for states. Without one, any JSON is valid. */
  readonly schema: StandardSchemaV1 | undefined;
  readonly people: People;
  /** Reports when the names of people may have changed. */
  readonly names: Pick<LiveSource<unknown>, "watch">;
  readonly closed: AbortSignal;
}

const ANYTHING: StandardSchemaV1 = {
  "~standard": { version: 1, vendor: "lattice", validate: (value) => ({ value }) },
};
/** Sent in place of JSON, it ends the state of this client. */
const NO_STATE = "";
/** A state is renewed well before it expires, so that it outlasts one failed renewal. */
const RENEWAL_MS = PRESENCE_LIFE_MS / 3;

export class Presence {
  readonly #options: PresenceOptions;
  readonly #id = toHex(crypto.getRandomValues(new Uint8Array(8)));
  /** All clients that have a state, including this one. */
  readonly #clients: Watched<readonly rowsV1.Present[]>;
  /** The other clients, without those whose state fails the schema. */
  readonly source: LiveSource<Snapshot<readonly Present<unknown>[]>>;
  #ownJson = NO_STATE;
  #keepsStreamOpen = false;
  #cancelRenewal: (() => void) | undefined;

  constructor(options: PresenceOptions) {
    this.#options = options;
    this.#clients = new Watched({
      empty: [],
      stream: (signal) => this.#follow(signal),
      closed: options.closed,
    });
    // The list is computed again when the clients or the names change. It is ready when the clients are.
    this.source = derived([this.#clients, options.names], () =>
      this.#clients.read().value.flatMap((each) => this.#presentOf(each) ?? []),
    );
  }

  /** `undefined` ends the state. Throws if the state fails the schema, or is too large. */
  set(state: unknown): void {
    const json = this.#jsonOf(state);
    if (json === this.#ownJson) return;
    this.#ownJson = json;
    this.#keepStreamOpen();
    this.#send();
  }

  #jsonOf(state: unknown): string {
    if (state === undefined) return NO_STATE;
    const verdict = validateToStore(this.#options.schema ?? ANYTHING, state);
    if (verdict.problem !== undefined)
      throw verdict.excess === "size" ? tooLarge() : invalid(`presence: ${verdict.problem}`);
    const json = verdict.value === undefined ? NO_STATE : JSON.stringify(verdict.value);
    if (utf8(json).length > PRESENCE_BYTES_MAX) throw tooLarge();
    return json;
  }

  /**
   * `#clients` runs its stream only while it has a watcher, and the app may set a state without watching the others. So
   * this adds a watcher that never stops, and the stream runs until the team closes. If this tab dies, the state ends
   * with the stream.
   */
  #keepStreamOpen(): void {
    if (this.#keepsStreamOpen) return;
    this.#clients.watch(() => undefined);
    this.#keepsStreamOpen = true;
  }

  #send(): void {
    this.#cancelRenewal?.();
    // Nothing cancels the timer when the team closes, so the renewals end here.
    if (this.#options.closed.aborted) return;
    if (this.#ownJson !== NO_STATE) this.#cancelRenewal = later(RENEWAL_MS, () => this.#send());
    // An error can be ignored: the next renewal tries again, and a state that could not be ended expires.
    this.#options.client.setPresence({ client: this.#id, state: this.#ownJson }).catch(() => undefined);
  }

  async *#follow(signal: AbortSignal): AsyncIterable<readonly rowsV1.Present[]> {
    // This starts as true, so that the state is also sent if the first list of a new stream lacks it.
    let wasListed = true;
    for await (const { clients } of this.#options.client.followPresence({ client: this.#id }, { signal })) {
      // In a browser, one tab runs the node. When another takes over, the new node knows nothing of the state. So this
      // client sends its state again when it vanishes from the list, but not for each further list that lacks it.
      const isListed = clients.some(({ client }) => client === this.#id);
      if (wasListed && !isListed && this.#ownJson !== NO_STATE) this.#send();
      wasListed = isListed;
      yield clients;
    }
  }

  /** Undefined for this client itself, and for a state that fails the schema. */
  #presentOf({ author, client, state }: rowsV1.Present): Present<unknown> | undefined {
    const member = this.#options.people.get(author);
    // Clients choose their own ids, so another member could use this client's id. For the same reason, the `id` below
    // includes the key of the device.
    if (member.isMe && client === this.#id) return undefined;
    const verdict = validate(this.#options.schema ?? ANYTHING, parseOrUndefined(state));
    if (verdict.problem !== undefined || verdict.value === undefined) return undefined;
    return { id: `${member.key}/${client}`, member, state: verdict.value };
  }
}

function tooLarge(): LatticeError {
  return new LatticeError(
    "too-large",
    `presence: a state may have at most ${PRESENCE_BYTES_MAX} bytes of JSON`,
  );
}

function parseOrUndefined(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    // Any member can send anything, which must not break the list for the others.
    return undefined;
  }
}
