/**
 * Adds what Lattice uses and the oldest supported browsers lack. It replaces nothing that a browser has.
 *
 * It must run before calls that cannot wait, so it cannot load on demand, and a library would be ten times as large. No module may
 * use these features while it loads.
 */
type Items = Iterable<unknown>;
type Visit<Result = unknown> = (item: unknown, at: number) => Result;

export function addPolyfills(): void {
  const prototype = Object.getPrototypeOf(Object.getPrototypeOf([].keys())) as object;
  add(prototype, ITERATOR_HELPERS);
  add(globalThis, { Iterator: Object.assign(function Iterator() {}, { prototype, from }) });
  add(Map, { groupBy });
  add(Object, {
    groupBy: (items: Items, keyOf: Visit<string>): unknown =>
      Object.setPrototypeOf(Object.fromEntries(groupBy(items, keyOf)), null),
  });
  add(Set.prototype, {
    difference(this: Items, other: Set<unknown>): Set<unknown> {
      return new Set([...this].filter((item) => !other.has(item)));
    },
  });
  add(Promise, { withResolvers });
  add(AbortSignal, { any });
  add(URL, { canParse });
}

function add(owner: object, members: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(members))
    if (!(name in owner)) Object.defineProperty(owner, name, { value, configurable: true, writable: true });
}

const ITERATOR_HELPERS = {
  *map(this: Items, visit: Visit): Items {
    let at = 0;
    for (const item of this) yield visit(item, at++);
  },
  *flatMap(this: Items, visit: Visit<Items>): Items {
    let at = 0;
    for (const item of this) yield* visit(item, at++);
  },
  *filter(this: Items, visit: Visit): Items {
    let at = 0;
    for (const item of this) if (visit(item, at++)) yield item;
  },
  *take(this: Items, count: number): Items {
    let at = 0;
    if (count < 1) return;
    for (const item of this) {
      yield item;
      if (++at >= count) return;
    }
  },
  *drop(this: Items, count: number): Items {
    let at = 0;
    for (const item of this) if (at++ >= count) yield item;
  },
  find(this: Items, visit: Visit): unknown {
    let at = 0;
    for (const item of this) if (visit(item, at++)) return item;
    return undefined;
  },
  some(this: Items, visit: Visit): boolean {
    let at = 0;
    for (const item of this) if (visit(item, at++)) return true;
    return false;
  },
  every(this: Items, visit: Visit): boolean {
    let at = 0;
    for (const item of this) if (!visit(item, at++)) return false;
    return true;
  },
  forEach(this: Items, visit: Visit): void {
    let at = 0;
    for (const item of this) visit(item, at++);
  },
  reduce(this: Items, ...given: [() => unknown]): unknown {
    return [...this].reduce(...given);
  },
  toArray(this: Items): unknown[] {
    return [...this];
  },
};

function* from(source: Items | Iterator<unknown>): Items {
  yield* Symbol.iterator in Object(source)
    ? (source as Items)
    : { [Symbol.iterator]: () => source as Iterator<unknown> };
}

function groupBy<Key>(items: Items, keyOf: Visit<Key>): Map<Key, unknown[]> {
  const groups = new Map<Key, unknown[]>();
  let at = 0;
  for (const item of items) {
    const key = keyOf(item, at++);
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return groups;
}

function withResolvers(): object {
  let ends = {};
  const promise = new Promise((resolve, reject) => (ends = { resolve, reject }));
  return { promise, ...ends };
}

function any(sources: Iterable<AbortSignal>): AbortSignal {
  const controller = new AbortController();
  const { signal } = controller;
  for (const source of sources)
    if (source.aborted) controller.abort(source.reason);
    else source.addEventListener("abort", () => controller.abort(source.reason), { signal });
  return signal;
}

function canParse(...given: [url: string, base?: string]): boolean {
  try {
    return Boolean(new URL(...given));
  } catch {
    // That is the answer.
    return false;
  }
}
