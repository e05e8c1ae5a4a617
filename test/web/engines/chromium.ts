import { existsSync } from "node:fs";
import { join } from "node:path";
import { CHROMIUM, launchChromium } from "../../harness/launch-chromium.ts";
import type { Engine } from "./engine.ts";

export const chromium: Engine = {
  name: "Chromium",
  isInstalled: existsSync(CHROMIUM),
  async start(home, { acceptInsecureCerts = false } = {}) {
    const flags = acceptInsecureCerts ? ["--ignore-certificate-errors"] : [];
    // Without a graphics card, each spinner takes much of a core.
    const context = await launchChromium(join(home, "profile"), { reducedMotion: "reduce", flags });
    context.on("page", (page) =>
      page.on("download", (download) => void download.saveAs(join(home, download.suggestedFilename()))),
    );
    return { newTab: () => context.newPage(), close: () => context.close() };
  },
};
