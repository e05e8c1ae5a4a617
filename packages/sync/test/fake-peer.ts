/** A peer controlled by the test: it sends any frames, and can stop reading. */
import { STORE_LEVEL, type Store } from "@lattice/kernel";
import { SET_SUM_BYTES, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { start } from "../../../test/harness/stores/sessions.ts";
import { atRest, Wire } from "../../../test/harness/stores/wire.ts";
import type { SessionEnd, SessionOptions, SyncSession } from "../src/index.ts";
import { decodeFrame, encodeFrame, type Frame } from "../src/frames.ts";
import type { FakeClock } from "@lattice/testkit";

export class FakePeer {
  readonly wire: Wire;
  readonly store: Store;
  readonly session: SyncSession;
  readonly ended: Promise<SessionEnd>;
  /** Frames that the session sent. */
  readonly heard: Frame[] = [];
  /** Returns the reply to a frame, if any. */
  answer: (frame: Frame) => Frame | undefined = () => undefined;
  #isReading = true;
  #resume = () => {};

  constructor(store: Store, clock: FakeClock, peer: PubKey, options: Partial<SessionOptions> = {}) {
    this.store = store;
    this.wire = new Wire(store.replica.self, peer);
    const { session, ended } = start(store, this.wire.ends[0], { clock, ...options });
    this.session = session;
    this.ended = ended;
    void this.#listen();
  }

  /** Ignores errors, since the session may have ended. */
  async say(...frames: readonly Frame[]): Promise<void> {
    for (const frame of frames) await this.sayBytes(encodeFrame(frame));
  }

  async sayBytes(bytes: Uint8Array): Promise<void> {
    await this.wire.ends[1].send(bytes).catch(() => undefined);
  }

  /** Sends the session's own hello with the given fields replaced. */
  async hello(fields: Partial<sync.Hello> = {}): Promise<void> {
    await this.rest();
    await this.say(helloOf(this.store, fields));
  }

  /** Completes the opening with a different fingerprint and nothing to send. */
  async live(): Promise<void> {
    await this.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    await this.say({ oneofKind: "frontier", frontier: { tips: this.store.log.tips(), last: true } });
    await this.say({ oneofKind: "drained", drained: {} });
    await this.rest();
  }

  stopReading(): void {
    this.#isReading = false;
  }

  readOn(): void {
    this.#isReading = true;
    this.#resume();
  }

  rest(): Promise<void> {
    return atRest(this.wire);
  }

  count(kind: Frame["oneofKind"]): number {
    return this.heard.filter(({ oneofKind }) => oneofKind === kind).length;
  }

  async #listen(): Promise<void> {
    for await (const bytes of this.wire.ends[1].frames) {
      const frame = decodeFrame(bytes);
      this.heard.push(frame);
      const reply = this.answer(frame);
      if (reply !== undefined) await this.say(reply);
      while (!this.#isReading) await new Promise<void>((resolve) => (this.#resume = resolve));
    }
  }
}

export function helloOf(store: Store, fields: Partial<sync.Hello> = {}): Frame {
  const hello = {
    version: 1,
    genesisHash: store.genesisHash,
    fingerprint: store.log.head.setSum.encode(),
    frontierDigest: store.log.frontierDigest(),
    level: STORE_LEVEL,
    schema: 0,
    ...fields,
  };
  return { oneofKind: "hello", hello };
}
