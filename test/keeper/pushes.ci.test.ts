/** A keeper in a process of its own posts to the stand-in for a push service. */
import { expect, it } from "vitest";
import { newKeeper } from "../harness/daemons/index.ts";
import { freePort } from "../harness/free-port.ts";
import { until } from "../harness/until.ts";
import { pushFlags, pushingTeam, startService } from "./pushing-team.ts";

it("delivers a notice during which it was killed, and shows no secret in its log or its metrics", async () => {
  const service = await startService();
  const port = await freePort();
  const keeper = newKeeper({ env: { NODE_EXTRA_CA_CERTS: service.caFile } });
  const flags = [...pushFlags(service), "--metrics", `${port}`, "--log-level", "debug"];
  await keeper.start(...flags);
  const { ann, ben, notifyBen, subscribeBen, endpoint } = await pushingTeam(await keeper.token(), service);
  expect(await subscribeBen()).toBe("on");
  await ben.stop();

  service.answerWith(503);
  await notifyBen();
  await until(() => service.requests.length > 1);
  await ann.stop();
  await keeper.kill();
  const log = await keeper.errors;
  expect(log).toContain(`${service.host} answered 503`);

  service.answerWith(201);
  await keeper.start(...flags);
  const metrics = async () => await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  await until(async () =>
    expect(await metrics()).toContain('lattice_keeper_pushes_total{outcome="sent"} 1\n'),
  );
  expect([
    service.refusals,
    service.received.map(({ plain }) => JSON.parse(plain).notification),
  ]).toMatchObject([[], [{ title: "News", data: { lattice: expect.any(String) } }]]);
  expect(log + (await metrics())).not.toContain(new URL(endpoint).pathname);
});
