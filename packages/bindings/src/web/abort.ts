import { Event, EventTarget } from "./events.ts";

export class AbortSignal extends EventTarget {
  aborted = false;
  reason: unknown;

  static abort(reason?: unknown): AbortSignal {
    return abort(new AbortSignal(), reason);
  }

  static timeout(ms: number): AbortSignal {
    const signal = new AbortSignal();
    setTimeout(() => abort(signal, new DOMException("the time is up", "TimeoutError")), ms);
    return signal;
  }

  static any(sources: readonly AbortSignal[]): AbortSignal {
    const first = sources.find(({ aborted }) => aborted);
    if (first !== undefined) return AbortSignal.abort(first.reason);
    const signal = new AbortSignal();
    const follow = (): void => {
      for (const source of sources) source.removeEventListener("abort", follow);
      abort(signal, sources.find(({ aborted }) => aborted)!.reason);
    };
    for (const source of sources) source.addEventListener("abort", follow);
    return signal;
  }

  throwIfAborted(): void {
    if (this.aborted) throw (this.reason as Error | undefined) ?? cancellation();
  }
}

export class AbortController {
  readonly signal = new AbortSignal();

  abort(reason?: unknown): void {
    abort(this.signal, reason);
  }
}

function abort(signal: AbortSignal, reason: unknown): AbortSignal {
  if (signal.aborted) return signal;
  Object.assign(signal, { aborted: true, reason: reason ?? cancellation() });
  signal.dispatchEvent(new Event("abort"));
  return signal;
}

const cancellation = (): Error => new DOMException("the call was cancelled", "AbortError");

/** The engine's own class, which code outside this bundle uses. */
interface HostSignals {
  new (): object;
  readonly prototype: object;
  any?(sources: Iterable<object>): object;
}

/** Lets the engine's signals and ours be used together. */
export function adaptHostSignals(host: HostSignals): void {
  // An app may pass a signal of React Native, which lacks this method.
  if (!("throwIfAborted" in host.prototype))
    Object.assign(host.prototype, { throwIfAborted: Reflect.get(AbortSignal.prototype, "throwIfAborted") });

  // An app's store type combines our signal with one of its own. The engine lacks `any`, or refuses signals of others.
  const anyOfHost = host.any?.bind(host);
  host.any = (given) => {
    const sources = [...given];
    const areOfHost = sources.every((source) => source instanceof host);
    return anyOfHost && areOfHost ? anyOfHost(sources) : AbortSignal.any(sources as AbortSignal[]);
  };
}

const host = (globalThis as { AbortSignal?: HostSignals }).AbortSignal;
if (host !== undefined) adaptHostSignals(host);
