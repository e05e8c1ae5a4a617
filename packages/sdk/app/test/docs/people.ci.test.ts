/** Runs the pages of docs/build that need a keeper, in simulated time. Each block runs on the device that its text names. */
import { LocalDevice } from "@lattice/handle/host";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { CodeBlocks } from "../../../../../test/harness/docs/code-blocks.ts";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { defineApp, table, type App, type AppSchema, type Team } from "../../src/index.ts";
import { passwordManager } from "../members/password-manager.ts";
import { MESH_OPTIONS } from "../mesh-app.ts";

const tables = { issues: table({ title: z.string() }), cards: table({ title: z.string() }) };

function scene(name: string) {
  const mesh = new Mesh(MESH_OPTIONS);
  onTestFinished(() => mesh[Symbol.asyncDispose]());
  const keeper = mesh.keeper();
  keeper.start();
  const token = keeper.token({ account: "acme" });
  return {
    mesh,
    keeper,
    acme: { name: "Acme", token },
    page: new CodeBlocks(name, { defineApp, table, z, tables, token }),
    settled: () => mesh.pass(5000),
    on: async (device: string, schema: AppSchema = { tables }) => {
      const running = { node: await mesh.node(device), close: async () => undefined };
      return defineApp(schema).on({
        device: new LocalDevice({ start: async () => running, erase: () => undefined }),
      });
    },
  };
}

it("teams: Ben joins while Ann is offline", async () => {
  const { mesh, page, on } = scene("teams");
  const onProgress = vi.fn<(value: unknown) => void>();
  await page.run("app.create", { app: await on("ann") });
  await page.run("team.invite");
  mesh.cut(await mesh.node("ann"));
  await page.run("app.join", { app: await on("ben"), onProgress });
  expect(onProgress.mock.lastCall).toMatchObject([{ stage: "done" }]);
});

it("teams: Ben reads, writes, is removed, returns and copies the team", async () => {
  const { page, on, settled } = scene("teams");
  const { team: ann } = await page.run<{ team: Team }>("app.create", { app: await on("ann") });
  const step = (team: Team, part: string) => page.run(part, { team, userAccepts: () => true }).then(settled);
  await step(ann, "team.invite");
  const { team: ben } = await page.run<{ team: Team }>("app.join", {
    app: await on("ben"),
    onProgress: undefined,
  });
  await settled();
  await step(ann, "setRole");
  expect(await ben.me.ready()).toMatchObject({ canWrite: true });
  onTestFinished(ann.presence.subscribe(() => undefined));
  await step(ben, "setPresence");
  await step(ann, "team.presence");
  await step(ann, "team.remove");
  await step(ann, "readmit");
  expect(await ann.members.ready()).toHaveLength(2);
  await step(ben, "team.copy");
});

async function withAccounts() {
  const world = scene("add-sign-in");
  const { schema } = (await world.page.run<{ app: App }>("defineApp")).app;
  const on = async (device: string) => {
    const app = await world.on(device, {
      ...schema,
      account: { ...schema.account, keeper: world.keeper.address() },
    });
    return { app, account: app.account };
  };
  const laptop = await on("laptop");
  await laptop.app.create(world.acme);
  return { ...world, on, laptop };
}

it("add-sign-in: Ann saves her phrase, adds a phone, signs in and removes the phone", async () => {
  const { mesh, page, on, laptop, settled } = await withAccounts();
  const phone = await on("phone");
  const tablet = await on("tablet");
  const shown = Promise.withResolvers<string>();
  const { words: phrase } = await page.run("showPhrase", { ...laptop, askToTypeBack: String });
  await Promise.all([
    page.run("account.link", { ...laptop, showAsQrCode: shown.resolve }),
    shown.promise.then((link) => page.run("joinAccount", { ...phone, link })),
  ]);
  await page.run('"tablet"', { ...tablet, phrase });
  await page.run("account.removeDevice", { ...tablet, phrase, lostAt: mesh.clock.now() });
  await settled();
  expect((await tablet.account.status.ready()).devices.map(({ name }) => name)).not.toContain("phone");
});

it("add-sign-in: a passkey signs in", async () => {
  const { page, on, laptop } = await withAccounts();
  const tablet = await on("tablet");
  const save = { onclick: async () => undefined };
  const signIn = { onclick: async () => undefined };
  passwordManager();
  await page.run("addPasskey", { ...laptop, save, signIn });
  await save.onclick();
  await page.run("addPasskey", { ...tablet, save, signIn });
  await signIn.onclick();
  expect(await tablet.app.resume()).toMatchObject({ name: "Acme" });
});

it("delete-rows: an admin empties the trash of a team with the app's window", async () => {
  const { page, on, acme } = scene("teams");
  const { app } = await page.run<{ app: App }>("defineApp");
  const team = await (await on("ann", app.schema)).create(acme);
  const cards = team.tables["cards"]!;
  await cards.delete(await cards.insert({ title: "A password" }));
  await new CodeBlocks("delete-rows", { team }).run("emptyTrash");
});
