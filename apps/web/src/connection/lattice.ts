/** The client for the node that served the page, or for the app that it inspects. */
import { httpClient } from "@lattice/http-client";
import { clientOf } from "@lattice/rpc/calling";
import { appCaller } from "./inspector.ts";

/** The calls with an empty request that `start.js` has begun, by URL. */
const { earlyCalls } = globalThis as { earlyCalls?: Map<unknown, Promise<Response | undefined>> };

export const lattice = appCaller ? clientOf(appCaller) : httpClient({ fetch: fetchOnce });

async function fetchOnce(url: RequestInfo | URL, init?: RequestInit): Promise<Response> {
  const early = (init!.body as Uint8Array).length === 0 ? earlyCalls?.get(url) : undefined;
  earlyCalls?.delete(url);
  const response = await early;
  return response?.ok === true ? response : fetch(url, init);
}
