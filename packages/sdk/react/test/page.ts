/** A simulated page with React in it. Test files share a process, so its globals exist only while one of them runs. */
import { defineApp, file, richText, table, type Snapshot } from "@lattice/app";
import { inMemory } from "@lattice/app/memory";
import { Window } from "happy-dom";
import { act, Component, createElement, StrictMode, type ReactNode } from "react";
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { until } from "../../../../test/harness/until.ts";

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
    window.history.replaceState(null, "", "/");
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
  const shows = (wanted: string) => until(() => nextTurn().then(() => expect(text()).toBe(wanted)));
  return { container, show, text, shows };
}

/** Lets React work, and all promises that wait for nothing else. */
export async function nextTurn(): Promise<void> {
  await act(() => new Promise<void>((resolve) => void setImmediate(resolve)));
}

/** A live value that the test sets. */
export function liveOf<Value>(value: Value, isReady = true) {
  type Listener = (now: Snapshot<Value>) => void;
  const listeners = new Set<Listener>();
  const loading = Promise.withResolvers<Value>();
  let snapshot: Snapshot<Value> = { value, isReady, error: undefined };
  const subscribe = (listener: Listener) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const set = (change: Partial<Snapshot<Value>>): void => {
    snapshot = { ...snapshot, isReady: true, ...change };
    loading.resolve(snapshot.value);
    act(() => listeners.forEach((listener) => listener(snapshot)));
  };
  return {
    listeners,
    set,
    subscribe,
    watch: subscribe,
    getSnapshot: () => snapshot,
    ready: () => loading.promise,
  };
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
