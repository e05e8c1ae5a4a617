/** The client for the node that served the page. */
import { httpClient } from "@lattice/http-client";

/** The calls with an empty request that `start.js` has begun, by URL. */
const { earlyCalls } = globalThis as { earlyCalls?: Map<unknown, Promise<Response | undefined>> };

export const lattice = httpClient({
  fetch: async (url, init) => {
    const early = (init!.body as Uint8Array).length === 0 ? earlyCalls?.get(url) : undefined;
    earlyCalls?.delete(url);
    const response = await early;
    return response?.ok === true ? response : fetch(url, init);
  },
});
