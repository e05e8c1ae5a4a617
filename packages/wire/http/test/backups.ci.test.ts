/** Downloads of signed exports. */
import { LatticeError, utf8 } from "@lattice/model";
import { expect, onTestFinished, test, vi } from "vitest";
import { aborted } from "../../../../test/harness/nodes/fake-handlers.ts";
import { until } from "../../../../test/harness/until.ts";
import { BACKUPS_MAX } from "../src/limits.ts";
import { serve, TOKEN, type Served } from "./served.ts";

const headers = { authorization: `Bearer ${TOKEN}` };

async function begin(served: Served, query = ""): Promise<string> {
  const { json } = await served.ask(`/api/backups?store=notes${query}`, { method: "POST", headers });
  return `/api/backups/${json["id"] as string}`;
}

async function statusOf(served: Served, path: string): Promise<unknown> {
  return (await served.ask(path, { headers })).json;
}

function exporting(missing: string[] = []): Promise<Served> {
  return serve({
    store: {
      async *export({ store }) {
        yield { data: utf8("all of "), missing };
        yield { data: utf8(store) };
      },
    },
  });
}

test("a backup is fetched once, with a cookie alone as WebKit does", async () => {
  const served = await exporting();
  const path = await begin(served);
  const cookie = await served.cookie();
  await until(async () => expect(await statusOf(served, path)).toMatchObject({ state: "ready" }));
  const file = (sent: object) => served.ask(`${path}/file`, { headers: { ...sent } });
  expect((await file({})).status).toBe(401);
  expect((await file({ cookie, referer: "http://localhost:1/" })).status).toBe(403);
  expect((await served.ask(path, { headers: { cookie } })).status).toBe(403);
  expect((await served.ask("/api/backups", { method: "POST", headers: { cookie } })).status).toBe(403);
  expect(await file({ cookie })).toMatchObject({
    text: "all of notes",
    headers: { "content-disposition": "attachment" },
  });
  await until(async () =>
    expect(await statusOf(served, path)).toEqual({ state: "done", bytes: 12, missing: [] }),
  );
  expect((await file({ cookie })).json).toMatchObject({ code: "failed-precondition" });
});

test("an incomplete export is sent only if that is accepted", async () => {
  const served = await exporting(["a file"]);
  const refused = await begin(served);
  await until(async () =>
    expect(await statusOf(served, refused)).toMatchObject({ state: "incomplete", missing: ["a file"] }),
  );
  expect((await served.ask(`${refused}/file`, { headers })).json).toMatchObject({
    code: "failed-precondition",
  });
  const accepted = await begin(served, "&accept_incomplete=true");
  await until(async () =>
    expect(await statusOf(served, accepted)).toMatchObject({ state: "ready", missing: ["a file"] }),
  );
});

test("a refusal is the state of the backup, and old outcomes make room", async () => {
  const served = await serve();
  const first = await begin(served);
  await until(async () =>
    expect(await statusOf(served, first)).toMatchObject({
      state: "failed",
      problem: { detail: "no export here" },
    }),
  );
  for (let count = 0; count < BACKUPS_MAX; count++) await begin(served);
  await until(async () => expect(await statusOf(served, first)).toMatchObject({ code: "not-found" }));
});

test("a failure in the middle cuts the connection", async () => {
  const served = await serve({
    store: {
      async *export() {
        yield { data: utf8("half") };
        throw new LatticeError("corrupt", "a file is damaged");
      },
    },
  });
  const path = await begin(served);
  await until(async () => expect(await statusOf(served, path)).toMatchObject({ state: "ready" }));
  await expect(served.ask(`${path}/file`, { headers })).rejects.toThrow(/aborted|hang up/);
  await until(async () =>
    expect(await statusOf(served, path)).toMatchObject({ state: "failed", problem: { code: "corrupt" } }),
  );
});

test.each(["cancelled", "timeout"])("an export that is not read to its end stops: %s", async (code) => {
  const stopped = Promise.withResolvers<void>();
  const served = await serve(
    {
      store: {
        async *export(_request, { signal }) {
          void aborted(signal).then(stopped.resolve);
          yield { data: utf8("half") };
          await stopped.promise;
        },
      },
    },
    { limits: code === "timeout" ? { stallMs: 1 } : {} },
  );
  const path = await begin(served);
  if (code === "cancelled") {
    await until(async () => expect(await statusOf(served, path)).toMatchObject({ state: "ready" }));
    await (await fetch(`${served.origin}${path}/file`, { headers })).body!.cancel();
  }
  await stopped.promise;
  await until(async () =>
    expect(await statusOf(served, path)).toMatchObject({ state: "failed", problem: { code } }),
  );
});

test("a preparation goes on while somebody asks for it, and stops afterwards", async () => {
  const stopped = Promise.withResolvers<void>();
  const stallMs = 1_000_000;
  const served = await serve(
    {
      store: {
        async *export(_request, { signal }) {
          await aborted(signal);
          stopped.resolve();
          yield { data: utf8("late") };
        },
      },
    },
    { limits: { stallMs } },
  );
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const path = await begin(served);
  const statusAfter = async (ms: number) => {
    vi.advanceTimersByTime(ms);
    return (await served.ask(path, { headers })).json;
  };
  for (let count = 0; count < 3; count++)
    expect(await statusAfter(stallMs - 1)).toMatchObject({ state: "preparing" });
  expect(await statusAfter(stallMs)).toMatchObject({ state: "failed", problem: { code: "timeout" } });
  await stopped.promise;
});
