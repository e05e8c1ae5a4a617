/** The stream `watch`. It carries the cursors too, because a browser has only six connections to a node's HTTP port. */
import {
  equalBytes,
  interleave,
  LatticeError,
  type Change,
  type Gap,
  type StreamContext,
} from "@lattice/store";
import * as Y from "yjs";
import { audienceOf, holdAwareness } from "./audience.ts";
import {
  Audience,
  type Baseline,
  type DocumentOp,
  WatchEvent,
  type WatchRequest,
} from "./gen/lattice/yjs/v1/yjs.ts";
import { openDocument } from "./open-document.ts";
import type { ParsedDocument } from "./parsed-document.ts";
import { piecesOf } from "./parts.ts";
import { checkName } from "./rows.ts";

type Context = StreamContext<DocumentOp, string>;

export async function* watch(
  context: Context,
  request: WatchRequest,
  signal: AbortSignal,
): AsyncIterable<WatchEvent> {
  checkName(request.name);
  const watcher = new Watcher(context, request);
  const left = new AbortController();
  const release = holdAwareness(context.presence, request);
  try {
    const until = AbortSignal.any([signal, left.signal]);
    const sources = [context.changes(until), marked(context.presence.changes(until))];
    yield* [...watcher.updates(), ...watcher.audience()];
    for await (const change of interleave<Change<string> | Gap | "presence">(sources)) {
      if (change === "presence") yield* watcher.audience();
      else if (change.kind === "gap" || change.events.includes(request.name)) yield* watcher.updates();
    }
  } finally {
    left.abort();
    release();
  }
}

async function* marked(changes: AsyncIterable<unknown>): AsyncIterable<"presence"> {
  for await (const _change of changes) yield "presence";
}

/** Remembers what one caller has. */
class Watcher {
  readonly #context: Context;
  readonly #name: string;
  #stateVector: Uint8Array;
  #told: { readonly parsed: ParsedDocument; readonly version: number } | undefined;
  #audience: Uint8Array | undefined;

  constructor(context: Context, { name, stateVector }: WatchRequest) {
    this.#context = context;
    this.#name = name;
    this.#stateVector = checkedStateVector(stateVector);
  }

  updates(): WatchEvent[] {
    const { parsed, cutCount } = openDocument(this.#context, this.#name);
    const changes = this.#told?.parsed === parsed ? parsed.changesSince(this.#told.version) : undefined;
    const before = this.#stateVector;
    const stateVector = (this.#stateVector = Y.encodeStateVector(parsed.doc));
    this.#told = { parsed, version: parsed.version };
    if (changes === undefined)
      return eventsOf(Y.encodeStateAsUpdate(parsed.doc, before), { stateVector, cutCount });
    return changes.length === 0 ? [] : eventsOf(Y.mergeUpdates(changes));
  }

  audience(): WatchEvent[] {
    const audience = audienceOf(this.#context.presence, this.#name);
    const before = this.#audience;
    this.#audience = Audience.toBinary(audience);
    return before !== undefined && equalBytes(before, this.#audience)
      ? []
      : [WatchEvent.create({ audience })];
  }
}

function eventsOf(update: Uint8Array, baseline?: Baseline): WatchEvent[] {
  return piecesOf(update).map((piece, at, { length }) => {
    const more = at < length - 1;
    return { update: piece, continued: at > 0, more, ...(!more && baseline && { baseline }) };
  });
}

function checkedStateVector(bytes: Uint8Array): Uint8Array {
  try {
    return Y.encodeStateVector(bytes.length === 0 ? new Map() : Y.decodeStateVector(bytes));
  } catch (cause) {
    const message = "the state vector is damaged: pass what Y.encodeStateVector returns";
    throw new LatticeError("invalid-argument", message, { cause });
  }
}
