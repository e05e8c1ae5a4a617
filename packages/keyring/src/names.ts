/** Encrypts the names in system ops (encryption.md §5). The fold takes the result for any other name. Core. */
import type { Cipher, Origin } from "@lattice/kernel/internal";
import { LatticeError, utf8 } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { HIDDEN_NAME_BYTES_MAX } from "./limits.ts";

type Op = weaver.SystemOp["op"];

/** No name that a user gives has a control character. */
const MARK = "\0";
/** The rows of the system table do not say who has given a name. */
const ORIGIN: Origin = { storeId: new Uint8Array(0), purpose: "name" };

/** Whether `hideNames` needs a key for this op. */
export function hasName({ oneofKind: kind }: Op): boolean {
  return kind === "setName" || kind === "setMemberName" || kind === "childAdd";
}

export function hideNames(op: Op, cipher: Pick<Cipher, "seal">): Op {
  const hide = (name: string): string => hideName(name, cipher);
  switch (op.oneofKind) {
    case "setName":
      return { ...op, setName: { name: hide(op.setName.name) } };
    case "childAdd":
      return { ...op, childAdd: { ...op.childAdd, alias: hide(op.childAdd.alias) } };
    case "setMemberName":
      return { ...op, setMemberName: { ...op.setMemberName, name: hide(shortened(op.setMemberName.name)) } };
    // An admission changes the key, so its member names itself afterwards.
    case "admit":
      return { ...op, admit: { ...op.admit, name: "" } };
    case "redeem":
      return { ...op, redeem: { ...op.redeem, name: "" } };
    default:
      return op;
  }
}

/** Undefined if this node lacks its key, or if it is invalid. */
export function openName(name: string, cipher: Pick<Cipher, "open">): string | undefined {
  if (!name.startsWith(MARK)) return name;
  try {
    const sealed = Uint8Array.from(atob(name.slice(MARK.length)), (char) => char.charCodeAt(0));
    const plain = cipher.open(sealed, ORIGIN);
    return plain && new TextDecoder().decode(plain);
  } catch {
    // It is not base64, or the root is closed for a moment.
    return undefined;
  }
}

function hideName(name: string, cipher: Pick<Cipher, "seal">): string {
  const plain = utf8(name);
  if (plain.length > HIDDEN_NAME_BYTES_MAX)
    throw new LatticeError(
      "invalid-argument",
      `the name has ${plain.length} bytes; the maximum in an encrypted store is ${HIDDEN_NAME_BYTES_MAX}`,
    );
  return name === "" ? "" : MARK + btoa(String.fromCharCode(...cipher.seal(plain, ORIGIN)));
}

/** A node has one name for all its stores, so one store must not refuse it. */
function shortened(name: string): string {
  return name.slice(0, new TextEncoder().encodeInto(name, new Uint8Array(HIDDEN_NAME_BYTES_MAX)).read);
}
