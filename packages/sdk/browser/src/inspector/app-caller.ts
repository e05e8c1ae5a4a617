/** Sends the calls of a node's page to the leading tab of an app. It never leads, because it lacks the app's store types. */
import type { RequestOptions } from "@lattice/handle";
import { LatticeError, toHex } from "@lattice/model";
import { encodeMessage, replyStream, type Caller } from "@lattice/rpc/calling";
import type { CallOptions } from "@lattice/store";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { MISSED_PINGS_MAX, PING_MS } from "../limits.ts";
import { Calls } from "../tabs/calls.ts";
import type { Message, ToCaller } from "../tabs/message.ts";
import { tabsName } from "../versions/tabs-name.ts";
import type { InspectorCall } from "./inspected-member.ts";

/** Other members lack these, so they are not among the `Handlers`. */
interface InspectorCalls {
  request(name: "inspect", call: InspectorCall, options: RequestOptions): Promise<Uint8Array>;
  stream(name: "inspectStream", call: InspectorCall, options: CallOptions): AsyncIterable<Uint8Array>;
}

export class AppCaller implements Caller {
  readonly #channel: BroadcastChannel;
  readonly #timer = setInterval(() => this.#ping(), PING_MS);
  #tab = "";
  #calls = this.#newCalls();
  #term: number | undefined;
  #missedCount = 0;

  constructor(database: string) {
    this.#channel = new BroadcastChannel(tabsName(database));
    this.#channel.onmessage = ({ data }: MessageEvent<Message>) => this.#receive(data);
    this.#ping();
  }

  async unary(method: MethodInfo, request: object, { signal }: CallOptions): Promise<object> {
    const isWrite = method.idempotency !== "NO_SIDE_EFFECTS";
    const reply = await this.#calls.request("inspect", encodeCall(method, request), { signal, isWrite });
    return method.O.fromBinary(reply) as object;
  }

  stream(method: MethodInfo, request: object, { signal }: CallOptions): AsyncIterable<object> {
    return replyStream((own) => this.#replies(method, request, own), signal);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#channel.close();
  }

  async *#replies(method: MethodInfo, request: object, signal: AbortSignal): AsyncIterable<object> {
    for await (const reply of this.#calls.stream("inspectStream", encodeCall(method, request), { signal }))
      yield method.O.fromBinary(reply) as object;
  }

  #receive(message: Message): void {
    if (message.kind === "lead") {
      if (message.term !== (this.#term ?? message.term)) this.#loseLeader();
      this.#missedCount = 0;
      this.#term = message.term;
      this.#calls.follow(message.term);
    } else if (message.tab === this.#tab) this.#calls.receive(message as ToCaller);
  }

  #ping(): void {
    if (++this.#missedCount > MISSED_PINGS_MAX) this.#loseLeader();
    this.#channel.postMessage({ kind: "ping", tab: this.#tab } satisfies Message);
  }

  /** Calls fail as if a node had stopped, because only the page knows how to resume its streams. */
  #loseLeader(): void {
    this.#calls.fail(new LatticeError("unavailable", "the app does not answer: open it in another tab"));
    this.#calls = this.#newCalls();
    this.#term = undefined;
  }

  #newCalls(): InspectorCalls & Calls {
    this.#tab = toHex(crypto.getRandomValues(new Uint8Array(8)));
    return new Calls(this.#tab, (message) => this.#channel.postMessage(message)) as InspectorCalls & Calls;
  }
}

function encodeCall({ service, name, I }: MethodInfo, request: object): InspectorCall {
  return {
    service: service.typeName,
    method: name,
    request: encodeMessage(I, I.create(request) as object, "invalid-argument"),
  };
}
