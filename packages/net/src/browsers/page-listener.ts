import type { AcceptPage } from "./accept-page.ts";

/** Listens for pages on one carrier. */
export interface PageListener {
  readonly port: number;
  /** The hosts that it could bind. */
  readonly hosts: readonly string[];
  /** The end of its addresses, which changes with its certificates. */
  readonly suffix: string;
  close(): Promise<void>;
}

export interface PageListenerOptions {
  readonly hosts: readonly string[];
  /** If it is 0 or taken, a free one is used. */
  readonly port: number;
  readonly accept: AcceptPage;
  /** Default: `CONNECTIONS_COUNT_MAX`. Only WebSocket takes more. */
  readonly connectionCountMax?: number | undefined;
}
