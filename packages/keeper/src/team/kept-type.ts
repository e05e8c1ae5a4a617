/** Stands in for every store type on a keeper: encrypted, without a key, and with files that only members can name. */
import { MissingType, type Cipher } from "@lattice/kernel/internal";
import { LatticeError } from "@lattice/model";
import type { StoreType } from "@lattice/store";

function refuse(): never {
  throw new LatticeError("permission-denied", "a keeper never writes");
}

const WITHOUT_KEYS: Cipher = {
  follow: () => {},
  whenReady: refuse,
  seal: refuse,
  sealWhenReady: refuse,
  sealIfReady: refuse,
  reseal: refuse,
  hideNames: refuse,
  open: () => undefined,
  hasKeys: () => false,
  isLocked: () => true,
  openName: () => "",
  hidePresence: (board) => board,
};

class KeptType extends MissingType {
  readonly cipher = WITHOUT_KEYS;
  readonly files: StoreType["files"] = { inOp: () => false, inState: () => [] };
}

export function keptTypeOf(name: string): StoreType {
  return new KeptType(name);
}
