/** The node of an owner, as its device sees it. A device that signs out needs the folder for itself until the identity is gone. */
import type { Running } from "@lattice/handle/host";
import { LatticeError } from "@lattice/model";
import type { Owned } from "./enter-folder.ts";
import { assertInPlace } from "./in-place.ts";

/** A program that has taken over is its own guest. */
export function runningOf(
  { runtime, guests, preview, eraseAtStop }: Owned,
  { isOwnGuest = false } = {},
): Running {
  return {
    ...runtime,
    assertSaved: (store) => assertInPlace(runtime, store),
    draftPreview: (ids) => preview.draft(runtime.node, ids),
    reserve() {
      if (guests.count > (isOwnGuest ? 1 : 0)) throw sharedError(runtime.dataDirectory);
      return { eraseAtStop, end: guests.pause() };
    },
  };
}

export function sharedError(folder: string): LatticeError {
  return new LatticeError("in-use", `other programs use ${folder} too: stop them, and sign out again`);
}
