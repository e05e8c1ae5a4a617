export { documents } from "./documents.ts";
export * from "./provider/index.ts";
