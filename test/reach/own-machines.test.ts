/** One person's three machines, without a keeper. They die in turn, and at last all of them. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { effort } from "../harness/effort.ts";
import { until } from "../harness/until.ts";
import { test } from "./internet.ts";
import type { Member } from "./member.ts";

/** The fourth machine is linked, and the fifth recovers with the phrase. The sixth is linked again. */
const SUCCESSORS = effort(["fourth", "fifth"], ["fourth", "fifth", "sixth"]);

test("no key, row or file is lost when machines die", { timeout: 900_000 }, async ({ internet }) => {
  const home = await internet.home();
  const paper = join(internet.directory, "paper");
  const backup = join(internet.directory, "backup");
  const phrase = ["--phrase-file", paper];
  const authors: string[] = [];
  const write = async (machine: Member): Promise<void> => {
    const { name } = machine;
    const path = join(internet.directory, "photo");
    writeFileSync(path, photoOf(name));
    await machine.answer("--team", "notes", "put", name, "was here");
    await machine.answer("--team", "notes", "put", `${name}.jpg`, `@${path}`);
    await machine.answer("team", "create", `of-${name}`, "--type", "rows");
    await machine.answer("--team", `of-${name}`, "insert", "orders", "--new", "id=1", "item=tea");
    authors.push(name);
  };

  const alive = [await internet.member("first", home)];
  await alive[0]!.answer("team", "create", "notes");
  await alive[0]!.answer("account", "phrase", "--save-phrase", paper);
  for (const name of ["second", "third"])
    alive.push(await link(alive[0]!, await internet.member(name, home)));

  for (const name of SUCCESSORS) {
    const dying = alive.shift()!;
    await write(dying);
    await copied(dying, alive);
    await destroy(dying);
    const source = alive.at(-1)!;
    const next = await internet.member(name, home);
    if (name === "fifth")
      await next.answer("account", "recover", `${source.host}:${await source.port()}`, ...phrase);
    else await link(source, next);
    const removed = await next.answer("account", "remove-device", dying.name, ...phrase);
    expect(removed).toContain(`account: ${dying.name} removed`);
    await copied(source, [next]);
    alive.push(next);
    expect((await next.run(["account", "status"])).err).toBe("");
  }

  const last = alive.pop()!;
  await Promise.all(alive.map(destroy));
  await expectAll(last, authors);
  await last.answer("account", "backup", backup);
  await destroy(last);
  const restored = await internet.member("seventh", home);
  await restored.unplug();
  await restored.answer("account", "restore", backup, ...phrase);
  await expectAll(restored, authors);

  await restored.moveTo(home);
  await until(async () => expect((await restored.addresses()).join()).toContain(restored.host));
  await expectAll(await link(restored, await internet.member("eighth", home)), authors);
  for (const { name } of [last, ...alive.toReversed()])
    await restored.answer("account", "remove-device", name, ...phrase);
  await expectAll(restored, authors);
});

async function link(source: Member, next: Member): Promise<Member> {
  const token = await source.answer("account", "link", "--no-wait");
  expect((await next.run(["account", "join", token, "--yes"])).err).toMatch(/^note: done: /);
  return next;
}

function copied(source: Member, others: readonly Member[]): Promise<void> {
  return until(async () => {
    const status = await source.answer("account", "status");
    for (const { name } of others) expect(status).toMatch(new RegExp(`everything is also on .*${name}`));
  });
}

async function destroy(machine: Member): Promise<void> {
  await machine.unplug();
  await machine.kill();
}

async function expectAll(machine: Member, authors: readonly string[]): Promise<void> {
  for (const name of authors) {
    expect(await machine.answer("--team", "notes", "get", name)).toBe("was here");
    expect((await machine.answer("--team", "notes", "get", `${name}.jpg`)) === photoOf(name)).toBe(true);
    expect(await machine.answer("--team", `of-${name}`, "list", "orders")).toContain("tea");
  }
}

function photoOf(name: string): string {
  return name.repeat(300_000);
}
