export { BoltFile, isBoltFile } from "./bolt-file.ts";
export { encodeBolt, type BucketSource, measureBolt, type BoltLayout } from "./encode-bolt.ts";
export type { Row } from "./page.ts";
