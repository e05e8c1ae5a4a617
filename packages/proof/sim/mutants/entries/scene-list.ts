/** Stands in for `vitest`, so that a process with a mutant can play the scenes of a test file by itself. */
import type { SeedLine } from "./seed-lines.ts";

export { expect, vi } from "vitest";

type Play = () => Promise<void>;

const scenes = new Map<string, Play>();

export function it(title: string, ...rest: [Play] | [options: object, Play]): void {
  scenes.set(title, rest.at(-1) as Play);
}

export function describe(_title: string, list: () => void): void {
  list();
}

/** No mutant names a test from a table. */
it.each = describe.each = () => (): void => undefined;

export function onTestFinished(): never {
  throw new Error("a test that a mutant names must clean up by itself");
}

/** Plays those whose title contains one of the texts, until one fails. Each counts as one seed. */
export async function playScenes(texts: readonly string[] = [""]): Promise<never> {
  // A mesh reports a test that is stuck in this way.
  const unhandled = new Promise<never>((_, reject) => process.once("unhandledRejection", reject));
  for (const [title, play] of scenes) {
    if (!texts.some((text) => title.includes(text))) continue;

    const line: SeedLine = await Promise.race([play(), unhandled]).then(
      () => ({ seed: title }),
      (error: unknown) => ({ seed: title, check: title, message: String(error) }),
    );
    process.stdout.write(`${JSON.stringify(line)}\n`);
    if (line.check !== undefined) break;
  }
  // Pending work of a scene must not keep the process alive.
  process.exit();
}
