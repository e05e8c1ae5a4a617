/** Measures which calls of the product the table's operations make, so that no call about people or accounts is left out. */
import { OPERATIONS } from "@lattice/api/internal";
import { defineApp, type Account } from "@lattice/app";

/** An entry of the node's table of operations, or a member of `app.account`. */
type ProductCall = keyof typeof OPERATIONS | `account.${keyof Account}`;

/** The calls that need no operation, each with its reason. */
const EXEMPT: Readonly<Partial<Record<ProductCall, string>>> = {
  newPhrase: "it only draws twelve words, and neither reads nor changes anything",
  "account.canUsePasskeys": "it only asks the browser",
  "account.isSaved": "it is one field of `account.status`",
};

/** Begins the name of the count of the cells whose operation has made a call. */
export const CALLED = "called ";

/** Returns the calls of the product that are neither among those made nor exempt. */
export function missingCalls(made: readonly string[]): string[] {
  const { account } = defineApp({ tables: {}, account: {} });
  const all = [...Object.keys(OPERATIONS), ...Object.keys(account).map((name) => `account.${name}`)];
  return all.filter((call) => !made.includes(call) && !(call in EXEMPT));
}

/** Notes the calls of one cell. Those that arrange its situation or test its outcome do not count. */
export class CallRecorder {
  readonly made = new Set<string>();
  #isRecording = false;

  async during<T>(work: () => Promise<T>): Promise<T> {
    this.#isRecording = true;
    try {
      return await work();
    } finally {
      this.#isRecording = false;
    }
  }

  /** Watches the operations of all nodes in this process, until the returned function is called. */
  install(): () => void {
    const real = { ...OPERATIONS };
    for (const [name, entry] of Object.entries(real))
      Reflect.set(OPERATIONS, name, { ...entry, run: this.#watched(name, entry.run) });
    return () => void Object.assign(OPERATIONS, real);
  }

  /** A method counts when it is called, and a live value when it is read. */
  watchAccount<Members extends object>(account: Members): Members {
    return new Proxy(account, {
      get: (_, name: string) => {
        const member: unknown = Reflect.get(account, name);
        if (typeof member === "function") return this.#watched(`account.${name}`, member);
        this.#note(`account.${name}`);
        return member;
      },
    });
  }

  #watched(call: string, real: CallableFunction): (...given: unknown[]) => unknown {
    return (...given) => {
      this.#note(call);
      return Reflect.apply(real, undefined, given) as unknown;
    };
  }

  #note(call: string): void {
    if (this.#isRecording) this.made.add(call);
  }
}
