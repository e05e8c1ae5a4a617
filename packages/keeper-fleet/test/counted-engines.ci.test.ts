import type { Clock } from "@lattice/model";
import { expect, it } from "vitest";
import { CountedEngines } from "../src/monitoring/counted-engines.ts";
import { FAILURE_LOG_PAUSE_MS } from "../src/limits.ts";

it("counts the requests to each engine, and those that fail", async () => {
  const refuse = () => Promise.reject(new Error("busy"));
  const counted = new CountedEngines({
    database: { name: "the database", query: async () => [], close: async () => {} },
    bucket: { name: "the bucket", get: async () => undefined, put: refuse, delete: refuse, list: refuse },
  });
  await counted.database.query("select");
  await counted.bucket.get("key");
  await expect(counted.bucket.put("key", new Uint8Array())).rejects.toThrow("busy");
  expect(counted.counts()).toEqual({
    database: { requestCount: 1, errorCount: 0 },
    bucket: { requestCount: 2, errorCount: 1 },
  });
});

it("logs each kind of failed request, and then pauses", async () => {
  const refuse = () => Promise.reject(new Error("denied"));
  const lines: unknown[] = [];
  let nowMs = 0;
  const counted = new CountedEngines({
    database: { name: "the database", query: refuse, close: async () => {} },
    bucket: { name: "the bucket", get: refuse, put: refuse, delete: refuse, list: refuse },
    clock: { now: () => nowMs } as Clock,
    log: (level, _, fields) => void lines.push({ level, ...fields }),
  });
  const { database, bucket } = counted;
  await Promise.allSettled([database.query("select", [], { isOptional: true })]);
  await Promise.allSettled([bucket.get("a"), bucket.get("b"), bucket.delete("a"), database.query("select")]);
  nowMs += FAILURE_LOG_PAUSE_MS;
  bucket.noteMisread!();
  expect(lines).toMatchObject([
    { level: "warn", engine: "bucket", request: "get", text: "denied" },
    { request: "delete" },
    { engine: "database" },
    { request: "get", text: expect.stringContaining("wrong answer") },
  ]);
  expect(counted.counts()).toMatchObject({ database: { errorCount: 1 }, bucket: { errorCount: 4 } });
});
