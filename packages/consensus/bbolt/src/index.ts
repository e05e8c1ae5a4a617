export { BoltFile, isBoltFile, type Bucket } from "./bolt-file.ts";
export { encodeBolt, type BucketSource, measureBolt, type BoltLayout } from "./encode-bolt.ts";
export type { Row } from "./page.ts";
