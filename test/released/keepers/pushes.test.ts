/** Release 0.5 is the last whose keeper has no push. */
import { expect, it } from "vitest";
import { newKeeper, temporaryDirectory } from "../../harness/daemons/index.ts";
import { freePort } from "../../harness/free-port.ts";
import { until } from "../../harness/until.ts";
import { pushFlags, pushingTeam, startService } from "../../keeper/pushing-team.ts";

it("a keeper of 0.5 is too old for pushes, but serves a directory with subscriptions and leaves them there", async () => {
  const service = await startService();
  const place = { directory: temporaryDirectory(), port: await freePort() };
  const old = newKeeper({ ...place, release: "0.5" });
  const today = newKeeper({ ...place, env: { NODE_EXTRA_CA_CERTS: service.caFile } });
  await today.start(...pushFlags(service));
  const { ann, ben, notifyBen, subscribeBen } = await pushingTeam(await today.token(), service);
  expect(await subscribeBen()).toBe("on");
  await today.stop();

  await old.start();
  await until(async () => expect(await subscribeBen()).toBe("keeper-too-old"));
  await ben.stop();
  await notifyBen();
  expect(await old.answer("keeper", "verify")).toBe("ok");
  await ann.stop();
  await old.stop();

  await today.start(...pushFlags(service));
  await until(() => service.received.length === 1);
});
