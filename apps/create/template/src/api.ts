/** Calls the endpoints in `server/sign-up.ts`. */

/** Lets one team onto the keeper: a new one, or one that the keeper has lost. */
export function newToken(): Promise<string> {
  return ask("POST", "token");
}

export function keeperAddress(): Promise<string> {
  return ask("GET", "keeper");
}

async function ask(method: string, path: string): Promise<string> {
  // Users get one message, whether the network or the server has failed.
  const response = await fetch(`/api/${path}`, { method }).catch(() => undefined);
  if (response?.status === 429) throw new Error("Too many teams were created just now. Try again later.");
  if (!response?.headers.get("content-type")?.startsWith("text/plain") || !response.ok)
    throw new Error("The server does not answer. Try again when you are online.");
  return await response.text();
}
