/** Who has the app open, and what each wants the others to see. Nothing of it is stored. */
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
  readonly schema: StandardSchemaV1 | undefined;
  readonly people: People;
  readonly names: Pick<LiveSource<unknown>, "watch">;
  readonly closed: AbortSignal;
}

const ANYTHING: StandardSchemaV1 = {
  "~standard": { version: 1, vendor: "lattice", validate: (value) => ({ value }) },
};

export class Presence {
  readonly #options: PresenceOptions;
  readonly #id = toHex(crypto.getRandomValues(new Uint8Array(8)));
  readonly #clients: Watched<readonly rowsV1.Present[]>;
  /** The others, without those whose state fails the schema. */
  readonly source: LiveSource<Snapshot<readonly Present<unknown>[]>>;
  #json = "";
  #isWatching = false;
  #cancelRenewal: (() => void) | undefined;

  constructor(options: PresenceOptions) {
    this.#options = options;
    this.#clients = new Watched({
      empty: [],
      stream: (signal) => this.#follow(signal),
      closed: options.closed,
    });
    this.source = derived([this.#clients, options.names], () =>
      this.#clients.read().value.flatMap((each) => this.#presentOf(each)),
    );
  }

  set(state: unknown): void {
    const verdict =
      state === undefined ? { value: state } : validateToStore(this.#options.schema ?? ANYTHING, state);
    if (verdict.problem !== undefined) throw invalid(`presence: ${verdict.problem}`);
    const json = verdict.value === undefined ? "" : JSON.stringify(verdict.value);
    if (utf8(json).length > PRESENCE_BYTES_MAX)
      throw new LatticeError(
        "too-large",
        `presence: a state may have at most ${PRESENCE_BYTES_MAX} bytes of JSON`,
      );
    if (json === this.#json) return;
    this.#json = json;
    // The node ends the value with the stream, also if this tab dies.
    if (!this.#isWatching) this.#clients.watch(() => undefined);
    this.#isWatching = true;
    this.#send();
  }

  #send(): void {
    this.#cancelRenewal?.();
    if (this.#options.closed.aborted) return;
    if (this.#json !== "") this.#cancelRenewal = later(PRESENCE_LIFE_MS / 3, () => this.#send());
    // The next renewal tries again, and a value that cannot be ended expires.
    this.#options.client.setPresence({ client: this.#id, state: this.#json }).catch(() => undefined);
  }

  async *#follow(signal: AbortSignal): AsyncIterable<readonly rowsV1.Present[]> {
    let wasShown = true;
    for await (const { clients } of this.#options.client.followPresence({ client: this.#id }, { signal })) {
      // A new leading tab knows nothing of the value.
      const isShown = clients.some(({ client }) => client === this.#id);
      if (wasShown && !isShown && this.#json !== "") this.#send();
      wasShown = isShown;
      yield clients;
    }
  }

  #presentOf({ author, client, state }: rowsV1.Present): Present<unknown>[] {
    const member = this.#options.people.get(author);
    if (member.isMe && client === this.#id) return [];
    const verdict = validate(this.#options.schema ?? ANYTHING, parsed(state));
    if (verdict.problem !== undefined || verdict.value === undefined) return [];
    return [{ id: `${member.key}/${client}`, member, state: verdict.value }];
  }
}

function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    // Any member can send anything. Such a state is left out.
    return undefined;
  }
}
