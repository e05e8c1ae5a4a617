import { join } from "node:path";
import { bundleInspector } from "../../../scripts/bundle/bundle-inspector.ts";

await bundleInspector(join(import.meta.dirname, "dist"));
