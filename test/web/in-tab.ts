/** Runs code in a tab of any browser. */

/** A page of Playwright is one. */
export interface Tab {
  goto(url: string): Promise<unknown>;
  /** The expression is a promise of a string. */
  evaluate(expression: string): Promise<string>;
  close(): Promise<unknown>;
}

/** Returns the code and the message of the error that the expression rejects with. */
export function failure(tab: Tab, expression: string): Promise<string> {
  return run(
    tab,
    `try { await ${expression}; return "no error"; } catch (e) { return e.code + ": " + e.message; }`,
  );
}

/** Runs the body of an async function, whose result must be JSON. Variables that it assigns without `const` stay. */
export async function run<T = unknown>(tab: Pick<Tab, "evaluate">, body: string): Promise<T> {
  const text = await tab.evaluate(`(async () => { ${body} })().then(
    (value) => JSON.stringify({ value }),
    (error) => JSON.stringify({ error: (error.code ?? error.name) + ": " + error.message }))`);
  const { value, error } = JSON.parse(text) as { value: T; error?: string };
  if (error !== undefined) throw new Error(error);
  return value;
}
