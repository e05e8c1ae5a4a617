import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { inMemory } from "@lattice/app/memory";
import { Window, type HTMLElement } from "happy-dom";
import { expect, it, onTestFinished } from "vitest";
import { app } from "../src/app.ts";

interface Mounted {
  readonly showDone: () => void;
  readonly rendered: () => Promise<void>;
  readonly unmount: () => void;
}

type Mounts = Record<string, (target: HTMLElement, team: unknown) => Mounted>;

// The compiler of Vue does not load with the export conditions of the tests.
const script = execFileSync(process.execPath, [join(import.meta.dirname, "build.program.ts")], {
  encoding: "utf8",
  maxBuffer: 1 << 24,
});

function load(name: string) {
  const window = new Window();
  onTestFinished(() => window.happyDOM.close());
  window.eval(script);
  return { body: window.document.body, mount: (window as unknown as { mounts: Mounts }).mounts[name]! };
}

it.each(["svelte", "vue"] as const)(
  "the list in %s shows own and remote writes, and follows its props",
  async (name) => {
    await using network = await inMemory(app, "ann", "ben");
    const [ann, ben] = network.members;
    const { body, mount } = load(name);
    const titles = () => Array.from(body.querySelectorAll("label"), (label) => label.textContent.trim());
    const list = mount(body, ann);
    expect(body.textContent).toContain("Loading…");

    await ben.tables.todos.insert({ title: "Milk" });
    await ben.tables.todos.insert({ title: "Tea" });
    await network.settled();
    await list.rendered();
    expect(titles()).toEqual(["Milk", "Tea"]);

    body.querySelector("input")!.click();
    await list.rendered();
    expect(titles()).toEqual(["Tea"]);

    list.showDone();
    await list.rendered();
    await network.settled();
    await list.rendered();
    expect(titles()).toEqual(["Milk"]);
    expect(await ben.tables.todos.count({ isDone: true })).toBe(1);
    list.unmount();
  },
);
