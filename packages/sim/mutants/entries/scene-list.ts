/** Stands in for `vitest` in a bundle, so that it can play the scenes of a test file by itself. */
export { expect } from "vitest";

export const scenes = new Map<string, () => Promise<void>>();

export function it(title: string, play: () => Promise<void>): void {
  scenes.set(title, play);
}
