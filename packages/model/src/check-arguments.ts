/**
 * The one checker of public calls. A program without types may mistype an option or pass the wrong value, and the call
 * must not then do something else than was asked. Runs in browsers.
 *
 * A *rule* names the kinds of value that fit, such as `string|number`, or the texts, such as `"reader"|"writer"`. With
 * `?` at its end, the value may be undefined. `any?` leaves a value to the call, which has better words for it. The rule
 * of an argument begins with its name: `the member: string`. The rule of an object with options is an object with one
 * rule for each, and the compiler keeps that equal to its type.
 */
import { LatticeError } from "./errors.ts";
import { didYouMean } from "./text/did-you-mean.ts";

type Kind = "string" | "boolean" | "number" | "function" | "array" | "signal" | "object";

type KindOf<Value> = [Value] extends [never]
  ? Kind
  : [Value] extends [boolean]
    ? "boolean"
    : [Value] extends [string]
      ? "string" | `"${string}"`
      : [Value] extends [number]
        ? "number"
        : [Value] extends [AbortSignal]
          ? "signal"
          : Kind | `${Kind}|${Kind}`;

/** An overload for `dryRun: true` stands for an optional boolean. */
type RuleOf<Value> = [Value] extends [true]
  ? "boolean?"
  : undefined extends Value
    ? `${KindOf<NonNullable<Value>>}?` | ([NonNullable<Value>] extends [object] ? OptionRules<Value> : never)
    : KindOf<Value> | ([Value] extends [object] ? OptionRules<Value> : never);

/** An object inside the options counts as optional, if its rule is an object too. */
export type OptionRules<Options> = {
  readonly [Name in keyof NonNullable<Options> & string]: RuleOf<NonNullable<Options>[Name]> | "any?";
};

type ArgumentRules<Given extends readonly unknown[]> = {
  readonly [At in keyof Given]-?: `${string}: ${string}` | OptionRules<Given[At]>;
};

/** Of two overloads, the first must have all options. */
type RulesOf<Call> = Call extends { (...given: infer Given): unknown; (...other: never): unknown }
  ? ArgumentRules<Given>
  : never;

type NamesOf<Calls, Result> = {
  [Name in keyof Calls & string]-?: Calls[Name] extends (...given: never) => Result ? Name : never;
}[keyof Calls & string];

/** The rules of all calls of an object. `Throwing` names those that throw although they return a promise. */
export interface CallRules<Calls, Throwing extends keyof Calls = never> {
  readonly rejecting: {
    readonly [Name in Exclude<NamesOf<Calls, Promise<unknown>>, Throwing>]: RulesOf<Calls[Name]>;
  };
  readonly throwing: {
    readonly [Name in Exclude<NamesOf<Calls, unknown>, NamesOf<Calls, Promise<unknown>>> | Throwing]: RulesOf<
      Calls[Name]
    >;
  };
}

type Rule = string | { readonly [name: string]: Rule };
type Call = (...given: unknown[]) => unknown;

/** Makes each call of an object, or of a prototype, check its arguments first. Errors name it after `prefix`. */
export function checkCalls<Calls extends object>(
  prefix: string,
  calls: Calls,
  { rejecting, throwing }: { readonly rejecting: object; readonly throwing: object },
): Calls {
  const byName = calls as Record<string, Call>;
  for (const group of [rejecting, throwing])
    for (const [name, rules] of Object.entries(group) as [string, Rule[]][]) {
      const call = byName[name]!;
      const what = prefix + name;
      byName[name] = function (this: unknown, ...given) {
        // `map` and `forEach` add an index and the array, which are not meant as options.
        if (typeof given[1] === "number" && Array.isArray(given[2]) && given[2][given[1]] === given[0])
          given.length = 1;
        const problem = argumentsProblem(what, given, rules);
        if (problem === undefined) return call.apply(this, given);
        if (group === throwing) throw problem;
        return Promise.reject(problem);
      };
    }
  return calls;
}

/** Throws `invalid-argument` unless each argument fits its rule. */
export function checkArguments<Given extends readonly unknown[]>(
  call: string,
  given: readonly [...Given],
  rules: NoInfer<ArgumentRules<Given>>,
): void {
  const problem = argumentsProblem(call, given, rules);
  if (problem !== undefined) throw problem;
}

/** Throws `invalid-argument` for an unknown option, or one that does not fit its rule. An undefined one is absent. */
export function checkOptions<Options>(
  call: string,
  options: Options,
  rules: NoInfer<OptionRules<Options>>,
): void {
  const problem = optionsProblem(call, options, rules);
  if (problem !== undefined) throw problem;
}

function argumentsProblem(
  call: string,
  given: readonly unknown[],
  rules: readonly Rule[],
): LatticeError | undefined {
  for (let at = 0; at < rules.length; at++) {
    const rule = rules[at]!;
    const value = given[at];
    if (typeof rule !== "string") {
      const problem = optionsProblem(call, value, rule);
      if (problem !== undefined) return problem;
    } else if (!fits(value, rule)) return misfit(call, value, rule);
  }
  // A callback gets further arguments, such as an event or an index. Only a plain object is meant as options.
  for (let at = rules.length; at < given.length; at++) {
    const problem =
      (given[at] as object | null)?.constructor === Object && optionsProblem(call, given[at], {});
    if (problem) return problem;
  }
  return undefined;
}

function optionsProblem(
  call: string,
  options: unknown,
  rules: Exclude<Rule, string>,
): LatticeError | undefined {
  const given = options as Readonly<Record<string, unknown>> | undefined;
  // An `AbortController` has the form `{ signal }`.
  if (given === undefined || !/^(Object|AbortController)$/.test(tagOf(given))) {
    let needed = "";
    for (const name in rules) if (!fits(undefined, rules[name]!)) needed += `${needed && ","} ${name}`;
    if (given === undefined && needed === "") return undefined;
    const example = needed || ` ${Object.keys(rules)[0] ?? ""}`;
    return invalid(`${call} needs an object with options such as {${example} }, not ${kindOf(given)}`);
  }
  for (const name of Object.keys(given))
    if (given[name] !== undefined && !Object.hasOwn(rules, name))
      return invalid(`${call} has no option ${unknownName(name, Object.keys(rules))}`);
  for (const name in rules) {
    const rule = rules[name]!;
    const value = given[name];
    if (fits(value, rule)) continue;
    if (typeof rule === "string") return misfit(call, value, `${name}: ${rule}`);
    const problem = optionsProblem(`${call}: ${name}`, value, rule);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** The end of an error: the name in quotes, and the nearest known one, or else all of them. */
export function unknownName(name: string, known: readonly string[]): string {
  return JSON.stringify(name) + (didYouMean(name, known) || `; it has ${known.join(", ") || "none"}`);
}

function fits(value: unknown, rule: Rule): boolean {
  if (typeof rule !== "string") return value === undefined;
  if (value === undefined) return rule.endsWith("?");
  if (rule.includes(kindNameOf(value)) || rule.endsWith("any?")) return true;
  return typeof value === "string" && rule.includes(`"${value}"`);
}

function kindNameOf(value: unknown): string {
  if (value === null || Number.isNaN(value)) return "none";
  if (typeof value !== "object") return typeof value;
  // A signal may come from a polyfill, so its class does not tell.
  return Array.isArray(value)
    ? "array"
    : "aborted" in value && "addEventListener" in value
      ? "signal"
      : "object";
}

function misfit(call: string, value: unknown, rule: string): LatticeError {
  const [name, kinds = ""] = rule.replace("?", "").split(": ");
  const isChoice = kinds.startsWith('"');
  const wanted = kinds
    .split("|")
    .map((kind) => (isChoice ? kind : withArticle(kind.replace("signal", "AbortSignal"))));
  // Any other text may be a secret.
  const found = isChoice && typeof value === "string" ? JSON.stringify(value) : kindOf(value);
  return invalid(`${call}: ${name} must be ${wanted.join(" or ")}, not ${found}`);
}

function invalid(text: string): LatticeError {
  return new LatticeError("invalid-argument", text);
}

/** Names a value for an error, such as "a Map" or "undefined". */
export function kindOf(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  return withArticle(typeof value === "object" ? tagOf(value) : typeof value);
}

/** The name of the built-in class of a value, such as "Map". Other objects are an "Object". */
export function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

function withArticle(kind: string): string {
  return `${/^[AEIO]/i.test(kind) ? "an" : "a"} ${kind}`;
}
