import { join } from "node:path";
import { mergeConfig } from "vitest/config";
import usual from "../../../vitest.config.ts";

export default mergeConfig(usual, {
  root: join(import.meta.dirname, "../../.."),
  test: { setupFiles: ["test/platforms/macos/use-macos.ts"] },
});
