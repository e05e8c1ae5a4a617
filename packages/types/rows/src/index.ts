export * from "./client.ts";
export { rows } from "./rows.ts";
