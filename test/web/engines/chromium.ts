import { existsSync } from "node:fs";
import { join } from "node:path";
import { effort } from "../../harness/effort.ts";
import { CHROMIUM, launchChromium } from "../../harness/launch-chromium.ts";
import type { Engine } from "./engine.ts";

export const chromium: Engine = {
  name: "Chromium",
  isInstalled: existsSync(CHROMIUM),
  async start(home) {
    const context = await launchChromium(join(home, "profile"), {
      // Without a graphics card, each spinner takes much of a core.
      reducedMotion: "reduce",
      isLean: effort(true, false),
    });
    context.on("page", (page) =>
      page.on("download", (download) => void download.saveAs(join(home, download.suggestedFilename()))),
    );
    return { newTab: () => context.newPage(), close: () => context.close() };
  },
};
