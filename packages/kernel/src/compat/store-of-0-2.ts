/**
 * The methods that `Store` had in releases 0.1 and 0.2 for what its parts do now. Programs may still call them.
 * Each is marked as deprecated, so that the linter refuses it in the product.
 */
import { say, type Hash } from "@lattice/model";
import type { CallOptions, Contest } from "@lattice/store";
import type { Tip } from "../base/tips.ts";
import type { Replica } from "../core/replica.ts";
import type { History } from "../history/history.ts";
import type { FingerprintTree } from "../log/fingerprint-tree.ts";
import type { Redating } from "../unsent/withheld.ts";
import type { Pipelined, PipelinedCall } from "../driver/pipeline.ts";
import { stateOf, type State } from "../driver/state.ts";
import { blockReason } from "../gate/block-error.ts";
import type { Gate } from "../gate/gate.ts";
import type { TableSum } from "../state/state-metadata.ts";

export abstract class StoreOf02 {
  abstract readonly history: History;
  abstract readonly replica: Replica;
  abstract readonly state: State | undefined;
  abstract readonly gate: Gate;

  /** @deprecated Use `state`. */
  call(name: string, request: object, options?: CallOptions): Promise<object> {
    return stateOf(this).call(name, request, options);
  }

  /** @deprecated Use `state`. */
  pipeline<Reply>(calls: Iterable<PipelinedCall<Reply>>, options?: CallOptions): Promise<Pipelined<Reply>> {
    return stateOf(this).pipeline(calls, options);
  }

  /** @deprecated Use `state`. */
  subscribe(name: string, request: object, options?: CallOptions): AsyncIterable<object> {
    return stateOf(this).subscribe(name, request, options);
  }

  /** @deprecated Use `state`. */
  explain(subject: Uint8Array): Contest {
    return stateOf(this).explain(subject);
  }

  /** @deprecated Use `state`. */
  digest(): Hash {
    return stateOf(this).digest();
  }

  /** @deprecated Use `state`. */
  tableSums(): TableSum[] {
    return stateOf(this).tableSums();
  }

  /** @deprecated Use `state`. */
  rebuilt(): Promise<void> {
    return stateOf(this).rebuilt();
  }

  /** @deprecated Use `state`. */
  readComplete<T>(read: () => T, options: { signal?: AbortSignal | undefined }): Promise<T> {
    return stateOf(this).readComplete(read, options);
  }

  /** @deprecated Use `gate`. */
  get isRebuilding(): boolean {
    return this.gate.find("rebuilding") !== undefined;
  }

  /** @deprecated Use `gate`. */
  get isDiskFull(): boolean {
    return this.gate.find("disk-full") !== undefined;
  }

  /** @deprecated Use `gate`. */
  get diskProblem(): string | undefined {
    return say(blockReason(this.gate.find("disk-full"))) || undefined;
  }

  /** @deprecated Use `history`. */
  durableTips(): readonly Tip[] {
    return this.history.durableTips();
  }

  /** @deprecated Use `history.readIds`. */
  readOfferedIds<T>(read: (ids: FingerprintTree) => T): Promise<T> {
    return this.history.readIds(read);
  }

  /** @deprecated Use `history`. */
  indexInBackground(): void {
    this.history.indexInBackground();
  }

  /** @deprecated A `Feed` does this itself. From now until `endSession`, new writes count as sent. */
  beginSession(): Promise<void> {
    this.replica.withheld.countSession(1);
    return this.history.unsent.release();
  }

  /** @deprecated A `Feed` does this itself. */
  endSession(): void {
    this.replica.withheld.countSession(-1);
  }

  /** @deprecated Use `history.unsent`. */
  release(): Promise<void> {
    return this.history.unsent.release();
  }

  /** @deprecated Use `history.unsent`. */
  releaseAll(): Promise<void> {
    return this.history.unsent.releaseAll();
  }

  /** @deprecated Use `history.unsent`. */
  noteExported(): Promise<void> {
    return this.history.unsent.noteExported();
  }

  /** @deprecated Use `history.unsent`. */
  redate(redating: Redating): Promise<void> {
    return this.history.unsent.redate(redating);
  }
}
