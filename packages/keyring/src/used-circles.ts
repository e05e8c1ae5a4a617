/** Tells whether a root has circles, without loading their code. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import type { RootCircles } from "./circles/root-circles.ts";
import type { RootCipher } from "./root-cipher.ts";

/** Whether the store is an open root, and its log has a note of any circle. Always false on a keeper. */
export function hasCircles(root: Store): boolean {
  return (
    root.isOpen && root.parent === undefined && cipherOf(root) !== undefined && root.system.hasCircleNotes()
  );
}

/** Undefined unless the root `hasCircles`. A page may have to load their code first. */
export function usedCirclesOf(root: Store): RootCircles | Promise<RootCircles> | undefined {
  return hasCircles(root) ? (cipherOf(root) as RootCipher).circles() : undefined;
}

/** Undefined until the code has loaded. A child store has those of its root. */
export function loadedCirclesOf(root: Store): RootCircles | undefined {
  return (cipherOf(root) as RootCipher | undefined)?.loadedCircles;
}

/** Whether this device may hold a key of a circle that one of its recipients lacks. It cannot know before the code has loaded. */
export function mayOweCircleKeys(root: Store): boolean {
  return hasCircles(root) && loadedCirclesOf(root)?.sharingOps() === undefined;
}
