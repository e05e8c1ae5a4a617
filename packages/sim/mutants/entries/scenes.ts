/** Plays the scenes of pruning, like mesh.ts. */
import { playScenes } from "./scene-list.ts";

await import("../../test/pruning/scenes.test.ts");
await playScenes();
