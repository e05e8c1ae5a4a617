/** Gives the operations of a random DAG their versions, so that the checks mix the rules of all versions. */
import { isJsonStoreType, type JsonStoreType, type StoreType } from "@lattice/store";
import { AUTHORS, type DagNode } from "../dag/causal-dag.ts";

type Turn = Pick<DagNode, "author" | "seq">;

/** `payload` is undefined if it cannot be decoded. */
export function versionOfOp(type: StoreType, node: Turn, payload: object | undefined): number {
  if (isJsonStoreType(type)) {
    const versions = versionsOf(type);
    const wanted = versions[stepsBack(node, versions.length)]!;
    const accepting = [wanted, ...versions].find((version) => accepts(version, payload));
    return (accepting ?? wanted).schema;
  }
  const wanted = type.schema - stepsBack(node, type.schema);
  try {
    return type.schemaOf?.(payload, wanted) ?? type.schema;
  } catch {
    // Only honest authors call `schemaOf`, so it may fail for a malicious payload.
    return wanted;
  }
}

/** Encodes an operation with the newest version that accepts it, so that a suite can also generate forms that are outdated. */
export function encodeInAnyVersion(type: JsonStoreType, op: unknown): object {
  const { previous } = type.json;
  try {
    return type.json.encode(op);
  } catch (error) {
    const payload = { op: JSON.stringify(op) };
    const accepting = previous && versionsOf(previous).find((version) => accepts(version, payload));
    if (accepting === undefined) throw error;
    return accepting.json.encode(op);
  }
}

/** Every other write is in the newest version. The author decides too, so that concurrent writes differ. */
function stepsBack({ author, seq }: Turn, versionCount: number): number {
  const turn = (AUTHORS as readonly string[]).indexOf(author) + seq;
  return versionCount === 1 || turn % 2 === 1 ? 0 : 1 + ((turn >> 1) % (versionCount - 1));
}

/** Lists the versions, newest first. */
function versionsOf(type: JsonStoreType): JsonStoreType[] {
  const { previous } = type.json;
  return previous === undefined ? [type] : [type, ...versionsOf(previous)];
}

function accepts({ json }: JsonStoreType, payload: { readonly op?: string } | undefined): boolean {
  try {
    json.encode(JSON.parse(payload?.op ?? ""));
    return true;
  } catch {
    // The error is the verdict.
    return false;
  }
}
