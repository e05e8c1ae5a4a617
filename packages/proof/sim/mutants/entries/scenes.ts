/** Plays the scenes of pruning. */
import { playScenes } from "./scene-list.ts";

await import("../../../../node/test/scenes/pruning.test.ts");
await playScenes();
