/** A recovery phrase must stay out of URLs, caches, logs and traces. */
import { expect, test } from "vitest";
import { LatticeError } from "@lattice/model";
import { NodeServiceClient, StoreServiceClient } from "@lattice/proto";
import { tracedHandlers, type Tracing } from "@lattice/rpc";
import { serviceInfoOf } from "@lattice/store";
import { fakeHandlers } from "../../../../test/harness/nodes/fake-handlers.ts";
import { until } from "../../../../test/harness/until.ts";
import { serve, TOKEN } from "./served.ts";

const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";

const WITH_PHRASE = [serviceInfoOf(NodeServiceClient), serviceInfoOf(StoreServiceClient)]
  .flatMap(({ methods }) => methods)
  .filter(({ I, O }) => [...I.fields, ...O.fields].some(({ name }) => name === "phrase"))
  .map(({ service, name }) => `${service.typeName}/${name}`);

test("no method with a phrase accepts GET, in any protocol", async () => {
  const served = await serve();
  const headers = { authorization: `Bearer ${TOKEN}` };
  expect(WITH_PHRASE).toContain("lattice.daemon.v1.NodeService/NewPhrase");
  for (const method of WITH_PHRASE)
    for (const path of [`/api/${method}`, `/${method}?connect=v1&encoding=json&message=%7B%7D`])
      expect((await served.ask(path, { headers })).status, path).toBe(405);
});

test("neither a phrase nor an error that quotes it is cached, logged or traced", async () => {
  const logged: unknown[] = [];
  const createPerson = ({ phrase }: { phrase: string }): never => {
    throw new LatticeError("invalid-argument", `did you mean "${phrase}"?`);
  };
  const tracing: Tracing = {
    start: (facts) => ({ end: (error) => void logged.push(facts, String(error)), run: (work) => work() }),
    within: (_, work) => work(),
  };
  const handlers = fakeHandlers({ node: { newPhrase: async () => ({ phrase: PHRASE }), createPerson } });
  const served = await serve(
    {},
    { handlers: tracedHandlers(handlers, tracing), log: (...entry) => void logged.push(entry) },
  );
  for (const answer of [
    await served.call("NodeService/NewPhrase", {}),
    await served.call("NodeService/CreatePerson", { phrase: PHRASE }),
  ]) {
    expect(answer.text).toContain(PHRASE);
    expect(answer.headers["cache-control"]).toBe("no-store");
  }
  await until(() => expect(JSON.stringify(logged)).toMatch(/"route":"[^"]*CreatePerson/));
  expect(JSON.stringify(logged)).not.toContain("sausage");
});
