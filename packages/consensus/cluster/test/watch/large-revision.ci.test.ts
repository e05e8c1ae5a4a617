import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { base64, HttpClient } from "../http/http-client.ts";

interface Line {
  readonly result: { readonly events: readonly { readonly prev_kv?: { readonly value: string } }[] };
}

test("a revision that is sent in parts is one line of JSON, live and from the history", async () => {
  await using one = await startOneMember();
  const value = "v".repeat(100_000);
  for (let at = 0; at < 30; at++)
    await one.client.ask(etcdserverpb.KV, "Put", { key: utf8(`k${at}`), value: utf8(value) });
  const http = new HttpClient(one.member);
  const range = { key: base64("k"), range_end: base64("l") };
  using live = http.stream("watch");
  live.send({ create_request: { ...range, prev_kv: true } });
  await live.next();
  await http.call("kv/deleterange", range);
  await http.call("kv/put", { key: base64("k") });
  using late = http.stream("watch");
  late.send({ create_request: { ...range, prev_kv: true, start_revision: 32 } });
  await late.next();
  for (const watch of [live, late]) {
    const { events } = ((await watch.next()) as Line).result;
    expect(events.map(({ prev_kv }) => prev_kv?.value === base64(value))).toEqual(Array(30).fill(true));
    expect(await watch.next()).toMatchObject({ result: { events: [{ kv: { mod_revision: "33" } }] } });
  }
});
