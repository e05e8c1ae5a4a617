/** Encoded operations, for the intentions that a test forges. */
import { kvstore } from "../../../packages/kvstore/src/index.ts";
import { utf8, type IntentionId, type Signer } from "../../../packages/model/src/index.ts";
import { weaver } from "../../../packages/proto/src/index.ts";
import { Role } from "../../../packages/systemstore/src/index.ts";

export function opsOf(op: weaver.Ops["op"]): Uint8Array {
  return weaver.Ops.toBinary({ op });
}

export function app(payload: Uint8Array, schema = 1): Uint8Array {
  return opsOf({ oneofKind: "app", app: { schema, payload } });
}

interface KvWrite {
  readonly key: Uint8Array;
  readonly value?: Uint8Array;
  readonly supersedes: readonly Uint8Array[];
}

export function kvPayload(writes: readonly KvWrite[]): Uint8Array {
  return kvstore.payload.toBinary({ writes });
}

export function putOps(
  key: string,
  value: string,
  schema = 1,
  supersedes: readonly IntentionId[] = [],
): Uint8Array {
  return app(kvPayload([{ key: utf8(key), value: utf8(value), supersedes }]), schema);
}

export function system(op: weaver.SystemOp["op"]): Uint8Array {
  return opsOf({ oneofKind: "system", system: { schema: 1, op } });
}

export function admitOps(member: Signer, role: Role = Role.WRITER): Uint8Array {
  const admit = { member: member.publicKey, role, secretHash: new Uint8Array(0), name: "" };
  return system({ oneofKind: "admit", admit });
}

export function setSchemaOps(schema: number): Uint8Array {
  return system({ oneofKind: "setSchema", setSchema: { schema } });
}
