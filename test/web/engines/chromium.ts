import { existsSync } from "node:fs";
import { join } from "node:path";
import { CHROMIUM, launchChromium } from "../../harness/launch-chromium.ts";
import type { Engine } from "./engine.ts";

export const chromium: Engine = {
  name: "Chromium",
  isInstalled: existsSync(CHROMIUM),
  async start(home) {
    const context = await launchChromium(join(home, "profile"));
    context.on("page", (page) =>
      page.on("download", (download) => void download.saveAs(join(home, download.suggestedFilename()))),
    );
    return { newTab: () => context.newPage(), close: () => context.close() };
  },
};
