/** The page that all libraries share. It shows the list, and lets the benchmark type into its first row. */
import type { Issue } from "../issues.ts";

/** The benchmarks are compiled without the types of pages, so this declares the few that it needs. */
interface Element {
  textContent: string;
  readonly firstChild: Element | null;
  replaceChildren(...children: Element[]): void;
}
declare const document: { body: Element; createElement(tag: string): Element };
declare const location: { search: string };
declare function requestAnimationFrame(callback: () => void): void;

export type Shown = Pick<Issue, "id" | "title">;

export interface Contestant {
  /** Gets the issues into this browser. */
  fill(source: Source): Promise<void>;
  /** Calls `show` with the list, and again after each change. A preview is the list as the page last showed it. */
  open(show: (list: readonly Shown[], isPreview?: boolean) => void): Promise<void>;
  setTitle(id: string, title: string): void;
  /** The number of writes so far, once they are saved. */
  writeCount(): Promise<number>;
}

export interface Source {
  readonly count: number;
  readonly invite: string;
}

export interface Typed {
  readonly sameFrameCount: number;
  readonly writeCount: number;
}

export function runPage(contestant: Contestant): void {
  const first = Promise.withResolvers<string[]>();
  const current = Promise.withResolvers<string[]>();
  const show = (list: readonly Shown[], isPreview = false): void => {
    const items = list.map(({ title }) => Object.assign(document.createElement("p"), { textContent: title }));
    document.body.replaceChildren(...items);
    if (list.length === 0) return;
    for (const { resolve } of isPreview ? [first] : [first, current]) resolve(list.map(({ id }) => id));
  };
  const open = (): Promise<string[]> => contestant.open(show).then(() => first.promise);
  Object.assign(globalThis, {
    firstRows: location.search === "" ? open() : undefined,
    currentRows: current.promise,
    fill: (source: Source) => contestant.fill(source).then(open),
    type: async (count: number, pauseMs: number) =>
      await typeInto(contestant, { id: (await first.promise)[0]!, count, pauseMs }),
  });
}

async function typeInto(
  contestant: Contestant,
  { id, count, pauseMs }: { id: string; count: number; pauseMs: number },
): Promise<Typed> {
  const before = await contestant.writeCount();
  const startMs = performance.now();
  let sameFrameCount = 0;
  for (let at = 1; at <= count; at++) {
    await new Promise((resolve) => setTimeout(resolve, startMs + at * pauseMs - performance.now()));
    const title = "x".repeat(at);
    const isShown = (): boolean => document.body.firstChild?.textContent === title;
    // The key arrives just before a frame, so only a list that changes at once counts.
    const isInFrame = await new Promise((resolve) => {
      requestAnimationFrame(() => contestant.setTitle(id, title));
      requestAnimationFrame(() => resolve(isShown()));
    });
    if (isInFrame === true) sameFrameCount += 1;
  }
  return { sameFrameCount, writeCount: (await contestant.writeCount()) - before };
}
