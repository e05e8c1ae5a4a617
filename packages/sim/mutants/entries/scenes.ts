/** Plays the scenes of pruning, like mesh.ts. Each counts as one seed. */
import type { SeedLine } from "./seed-lines.ts";
import { scenes } from "./scene-list.ts";

await import("../../test/pruning/scenes.test.ts");

for (const [title, play] of scenes) {
  const line: SeedLine = await play().then(
    () => ({ seed: title }),
    (error: unknown) => ({ seed: title, check: title, message: String(error) }),
  );
  process.stdout.write(`${JSON.stringify(line)}\n`);
  if (line.check !== undefined) break;
}
// Pending work of a scene must not keep the process alive.
process.exit();
