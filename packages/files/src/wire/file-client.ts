/** The asking side of one channel. It takes nothing from the peer on trust, and never holds more than it asked for. */
import type { PubKey } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { nameOf } from "../disk/blobs.ts";
import { chunkCountOf, keyOf, type BlobRef } from "../disk/chunk-list.ts";
import { IDLE_MS, PIECE_BYTES, STALL_MS } from "../limits.ts";
import {
  Answer,
  decodeHeld,
  decodeStamp,
  encodeRequest,
  type FileRequest,
  type Stamp,
  type StatusRequest,
} from "./protocol.ts";
import type { StoreHost } from "../store-host.ts";
import { Timer } from "../timers.ts";

/** `fault`: the peer has stalled or sent something wrong. */
export type ClientEnd = "ended" | "fault";

interface Held {
  /** Undefined if the peer does not even have the file's list. */
  readonly bytes: number | undefined;
  readonly isFull: boolean;
}

type Question = Omit<StatusRequest, "kind">;

interface Pending {
  /** Takes the next frame of the answer. */
  take(frame: Uint8Array): "more" | "done" | "fault";
  fail(): void;
}

export class FileClient {
  readonly #pending: Pending[] = [];
  /** The latest request about each file, until it is answered. By `keyOf`. */
  readonly #asking = new Map<string, Question & { readonly answer: Promise<Held | undefined> }>();
  readonly #ending = new AbortController();
  readonly #onEnd: (end: ClientEnd) => void;
  readonly #onPiece: StoreHost["onPiece"];
  readonly #timer: Timer;
  readonly #opening: Promise<Channel>;

  constructor(host: StoreHost, peer: PubKey, onEnd: (end: ClientEnd) => void) {
    this.#onEnd = onEnd;
    this.#onPiece = host.onPiece;
    this.#timer = new Timer(host.clock, () => this.end(this.#pending.length > 0 ? "fault" : "ended"));
    this.#opening = host.dial(peer, this.#ending.signal).then(async (channel) => {
      void this.#read(channel);
      await channel.send(host.genesisHash);
      return channel;
    });
  }

  /** Returns the verified blob; undefined if the peer lacks it or the channel ends. */
  get({ name, bytes }: BlobRef): Promise<Uint8Array | undefined> {
    return new Promise((resolve) => {
      let blob: Uint8Array | undefined;
      let at = 0;
      const finish = (result: Uint8Array | undefined): "done" => {
        resolve(result);
        return "done";
      };
      const take: Pending["take"] = (frame) => {
        if (frame[0] === Answer.no) return finish(undefined);
        const piece = frame.subarray(1);
        const isLast = bytes - at <= PIECE_BYTES;
        if (frame[0] !== (isLast ? Answer.last : Answer.piece)) return "fault";
        if (piece.length !== Math.min(PIECE_BYTES, bytes - at)) return "fault";
        (blob ??= new Uint8Array(bytes)).set(piece, at);
        at += piece.length;
        this.#onPiece?.();
        if (!isLast) return "more";
        return nameOf(blob) === name ? finish(blob) : "fault";
      };
      this.#ask({ kind: "get", name, bytes }, { take, fail: () => resolve(undefined) });
    });
  }

  /** Undefined if the peer gives no stamps, or the channel ends. */
  stamp(): Promise<Stamp | undefined> {
    return new Promise((resolve) => {
      const take: Pending["take"] = (frame) => {
        const stamp = decodeStamp(frame);
        if (stamp === undefined && frame[0] !== Answer.no) return "fault";
        resolve(stamp);
        return "done";
      };
      this.#ask({ kind: "stamp" }, { take, fail: () => resolve(undefined) });
    });
  }

  /** Undefined if the channel ends. Callers with the same question share a request, except for an attestation. */
  status(question: Question): Promise<Held | undefined> {
    const key = keyOf(question.file);
    const last = this.#asking.get(key);
    if (!question.attest && last?.holds === question.holds && last.keep === question.keep) return last.answer;
    const answer = this.#status(question, () => {
      if (this.#asking.get(key)?.answer === answer) this.#asking.delete(key);
    });
    this.#asking.set(key, { ...question, answer });
    return answer;
  }

  #status(request: Question, onAnswer: () => void): Promise<Held | undefined> {
    return new Promise((resolve) => {
      let busyCount = 0;
      const take: Pending["take"] = (frame) => {
        if (frame[0] === Answer.busy) return busyCount++ > chunkCountOf(request.file.size) ? "fault" : "more";
        const isFull = frame[0] === Answer.full;
        const bytes = decodeHeld(frame);
        if (bytes === undefined ? !isFull && frame[0] !== Answer.no : bytes > request.file.size)
          return "fault";
        onAnswer();
        resolve({ bytes, isFull });
        return "done";
      };
      this.#ask({ kind: "status", ...request }, { take, fail: () => resolve(undefined) });
    });
  }

  end(end: ClientEnd = "ended"): void {
    if (this.#ending.signal.aborted) return;
    this.#ending.abort();
    this.#timer.stop();
    this.#onEnd(end);
    for (const pending of this.#pending.splice(0)) pending.fail();
  }

  #ask(request: FileRequest, pending: Pending): void {
    if (this.#pending.push(pending) === 1) this.#timer.restart(STALL_MS);
    this.#opening.then((channel) => channel.send(encodeRequest(request))).catch(() => this.end());
  }

  async #read(channel: Channel): Promise<void> {
    const { signal } = this.#ending;
    if (signal.aborted) return channel.abort();
    signal.addEventListener("abort", () => channel.abort());
    for await (const frame of channel.frames) {
      const outcome = this.#pending[0]?.take(frame) ?? "fault";
      if (outcome === "fault") return this.end("fault");
      if (outcome === "done") this.#pending.shift();
      this.#timer.restart(this.#pending.length > 0 ? STALL_MS : IDLE_MS);
    }
    this.end();
  }
}
