import { kvstore } from "@lattice/kvstore";
import type { OptionRules } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { typeOrKvstore } from "./type-or-kvstore.ts";
import { checkBrowser } from "./check-browser.ts";
import { TabShare } from "./tab-share.ts";
import { leadHere } from "./tabs/lead-here.ts";
import { preferWorker } from "./worker/prefer-worker.ts";

export interface SiteOptions {
  /** The name in IndexedDB. All tabs of a site that use one name are one member. Default: "lattice". */
  readonly database?: string | undefined;
  /** More store types, so that their stores sync before they are opened, and other tabs can use them. */
  readonly types?: readonly StoreType[] | undefined;
  /** Starts a worker whose file calls `serve` of `@lattice/browser/worker`. If this tab leads, the member runs there. */
  readonly worker?: (() => Worker) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export const SITE_RULES: OptionRules<SiteOptions> = {
  database: "string?",
  types: "array?",
  worker: "function?",
  signal: "signal?",
};

/** `caller` names the function in errors. */
export function shareOf(
  caller: string,
  options: SiteOptions & { readonly type?: StoreType | undefined },
): TabShare {
  checkBrowser(caller);
  const { database = "lattice", type, types = [], worker } = options;
  const all = [kvstore, type, ...types].map((each) => typeOrKvstore<unknown>(each));
  return new TabShare({ database, types: all, startTerm: preferWorker(worker, leadHere) });
}

/** Runs work that needs no open store afterwards. */
export async function borrowing<T>(
  caller: string,
  options: SiteOptions,
  use: (share: TabShare) => Promise<T>,
): Promise<T> {
  const share = shareOf(caller, options);
  try {
    return await use(share);
  } finally {
    await share.close();
  }
}
