/** Turns the ops of this node into durable intentions. Each call resolves when its write is on disk. Driver. */
import type { IntentionId } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isJsonStoreType, type Submitted } from "@lattice/store";
import type { Sealable } from "../base/cipher.ts";
import type { Replica } from "../core/replica.ts";
import { assertSameCode } from "../gate/assert-same-code.ts";
import { blockError } from "../gate/block-error.ts";
import { agreementOps, assertMayUseSchema, usableSchema, type Agreement } from "../state/agreement.ts";
import { encodePayload, sealPayload } from "../state/payload.ts";
import type { GroupCommit } from "./group-commit.ts";

interface WriterOptions {
  readonly replica: Replica;
  readonly commits: GroupCommit;
  readonly type: Sealable;
  readonly guard: <T>(body: () => T) => T;
}

export interface WriteOptions {
  /** Called as soon as the log has the write. */
  readonly onWritten?: ((written: Submitted, seq: number) => void) | undefined;
  /** See `Replica.submit`. */
  readonly cites?: readonly IntentionId[] | undefined;
  /** The payload of an op of the store type, from before it was encoded. */
  readonly message?: object | undefined;
}

interface SubmitOptions {
  readonly notice?: Uint8Array;
  /** Default: the one that the type chooses. */
  readonly schema?: number;
}

export class Writer {
  readonly #options: WriterOptions;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Writes an op of the store type. The only member of a store raises the schema along with it, if necessary. */
  async submit(
    payload: object,
    onWritten?: WriteOptions["onWritten"],
    { notice, schema: kept }: SubmitOptions = {},
  ): Promise<Submitted> {
    const { type, replica } = this.#options;
    if (notice === undefined) replica.gate.assert("add-data");
    if (replica.projection.code.isHolding) assertSameCode(replica.gate);
    this.#assertNotOutdated();
    // Older code would show the right data in its own layout, but take the other digests for damage. So it must pause.
    const schemaMin = type.layoutOf === undefined ? 1 : (replica.system.raises()[0]?.schema ?? 1);
    const needed = kept ?? type.schemaOf?.(payload, usableSchema(replica, type)) ?? type.schema;
    const schema = Math.max(needed, Math.min(schemaMin, type.schema));
    const app = sealPayload(type, encodePayload(type, payload, schema), replica.origin);
    if (notice !== undefined) app.notice = notice;
    let raising: Promise<void> | undefined;
    if (schema > replica.system.schemaNow()) {
      // An upgrade would not lift a block. And leaving does not stop the raise, which must not be written alone.
      replica.gate.assert("write");
      assertMayUseSchema(replica, type.type, schema);
      raising = this.raise({ schema });
    }
    const submitting = this.write({ op: { oneofKind: "app", app } }, { onWritten, message: payload });
    if (raising === undefined) return await submitting;
    // One flush writes both, so they are durable together or not at all.
    const [submitted] = await Promise.all([submitting, raising]);
    return submitted;
  }

  /**
   * A write cites all of the log. If that has the fence of a later version, updated members would refuse the write. The
   * state stops before a fence, so only a state with the whole log shows that there is none.
   */
  #assertNotOutdated(): void {
    const { type, replica } = this.#options;
    if (!isJsonStoreType(type) || replica.projection.cursor.wseq === replica.log.head.wseq) return;
    const needed = replica.system.schemaNow();
    if (needed > type.schema)
      throw blockError({ kind: "needs-update", type: type.type, needed, supported: type.schema });
  }

  async raise(agreement: Agreement): Promise<void> {
    const { type } = this.#options;
    const keying = this.#needsFence(agreement) ? type.cipher?.whenReady() : undefined;
    if (keying !== undefined) return await keying.then(() => this.raise(agreement));
    const ops = agreementOps(agreement);
    if (this.#needsFence(agreement)) ops.push(this.#fence(agreement.schema!));
    await Promise.all(ops.map((op) => this.write({ op })));
  }

  #needsFence({ schema }: Agreement): boolean {
    const { type, replica } = this.#options;
    if (schema === undefined || replica.gate.check("write") !== undefined) return false;
    const agreed = replica.system.schemaNow();
    if (type.oldestSchema !== undefined)
      return schema > Math.max(agreed, type.oldestSchema) && schema <= type.schema;
    return type.layoutOf !== undefined && type.layoutOf(schema) > type.layoutOf(agreed);
  }

  /** An empty write makes older code pause. With `layoutOf`, later ones keep their low schema, so that they count even if the raise is cut. */
  #fence(schema: number): weaver.Ops["op"] {
    const { type, replica } = this.#options;
    const app = sealPayload(type, encodePayload(type, type.payload.create(), schema), replica.origin);
    return { oneofKind: "app", app };
  }

  async write(ops: weaver.Ops, { onWritten, cites, message }: WriteOptions = {}): Promise<Submitted> {
    const { replica, commits, guard } = this.#options;
    const { intention, outcome } = guard(() =>
      replica.submit(ops, { sign: commits.waitingCount === 0, cites, message }),
    );
    commits.note(outcome);
    const submitted = { id: intention.id, hash: intention.hash };
    onWritten?.(submitted, intention.seq);
    await commits.commit();
    return submitted;
  }
}
