/** A simulated page with React in it. Test files share a process, so its globals exist only while one of them runs. */
import { defineApp, file, richText, table } from "@lattice/app";
import { inMemory } from "@lattice/app/memory";
import { Window } from "happy-dom";
import { act, Component, createElement, StrictMode, type ReactNode } from "react";
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, vi } from "vitest";
import { z } from "zod";

export const schema = {
  tables: {
    issues: table({
      title: z.string().trim().min(1, "A title is required"),
      status: z.enum(["todo", "done"]).default("todo"),
      points: z.number().optional(),
      description: richText(),
      image: file(),
    }),
  },
  presence: z.object({ viewing: z.string() }),
};
export const app = defineApp(schema);

/** React looks at the window when it loads, so there is one for all files. */
export const window = new Window({ url: "http://localhost/" });

export function usePage(): void {
  beforeAll(() => {
    const { document, location, history } = window;
    const globals = { window, document, location, history, IS_REACT_ACT_ENVIRONMENT: true };
    for (const [name, value] of Object.entries(globals)) vi.stubGlobal(name, value);
    for (const name of ["addEventListener", "removeEventListener"] as const)
      vi.stubGlobal(name, window[name].bind(window));
  });
  afterAll(() => void vi.unstubAllGlobals());
  const warnings: unknown[] = [];
  beforeEach(() => {
    // Streams deliver at any time, also outside of `act`. And only a test has a server and a page in one process.
    const note = (...parts: unknown[]) =>
      void (/not wrapped in act|multiple renderers/.test(String(parts[0])) || warnings.push(parts));
    vi.spyOn(console, "error").mockImplementation(note);
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
    expect(warnings.splice(0)).toEqual([]);
  });
}

/** Ann and Ben, and the issues `a` and `b`. */
export async function twoMembers() {
  const network = await inMemory(app, "ann", "ben");
  onTestFinished(network.close);
  const [ann, ben] = network.members;
  await ann.tables.issues.insert({ id: "a", title: "Alpha" });
  await ann.tables.issues.insert({ id: "b", title: "Beta", status: "done" });
  await network.settled();
  return { network, ann, ben, settled: () => act(network.settled) };
}

export function newContainer() {
  const container = window.document.createElement("div");
  window.document.body.append(container);
  onTestFinished(() => container.remove());
  return container;
}

/** Renders in strict mode. */
export async function render(first: ReactNode) {
  const { createRoot } = await import("react-dom/client");
  const container = newContainer();
  const root = createRoot(container, { onCaughtError: () => undefined });
  const show = (node: ReactNode): void => act(() => root.render(createElement(StrictMode, null, node)));
  onTestFinished(() => act(() => root.unmount()));
  show(first);
  const text = (): string => container.textContent;
  return { container, show, text, shows: (wanted: string) => until(() => expect(text()).toBe(wanted)) };
}

/** Lets the nodes and React work until the check passes. */
export function until(check: () => void): Promise<void> {
  return vi.waitFor(
    async () => {
      await act(() => new Promise((resolve) => setImmediate(resolve)));
      check();
    },
    { timeout: 120_000, interval: 2 },
  );
}

export class Boundary extends Component<{ children?: ReactNode }, { error?: Error }> {
  override state: { error?: Error } = {};

  static getDerivedStateFromError(error: Error): { error: Error } {
    return { error };
  }

  override render(): ReactNode {
    return this.state.error === undefined ? this.props.children : `caught: ${this.state.error.message}`;
  }
}
