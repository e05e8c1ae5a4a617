/** Runs in the page of transports.ci.test.ts. */
import {
  openBrowserTransport,
  type BrowserCarrier,
  type Channel,
  type Transport,
} from "../../../packages/net/src/browser.ts";
import { ECHO, echo, exchange } from "../echo.ts";

let transport: Transport | undefined;
let held: Channel | undefined;

function open(
  { peer, addresses }: { peer: number[]; addresses: readonly string[] },
  signal?: AbortSignal,
): Promise<Channel> {
  return transport!.open(Uint8Array.from(peer) as Transport["self"], ECHO, {
    addresses,
    ...(signal && { signal }),
  });
}

const member = {
  /** Returns the page's key. */
  async start(carriers?: BrowserCarrier[]): Promise<number[]> {
    await transport?.close();
    const seed = crypto.getRandomValues(new Uint8Array(32));
    transport = await openBrowserTransport({ seed, ...(carriers && { carriers }) });
    transport.handle(ECHO, echo);
    return [...transport.self];
  },
  /** Returns the address that it has used. */
  async exchange(node: Parameters<typeof open>[0], bytes: number): Promise<string> {
    const channel = await open(node);
    await exchange(channel, bytes);
    return channel.route?.kind === "direct" ? channel.route.address : "";
  },
  async hold(node: Parameters<typeof open>[0]): Promise<void> {
    held = await open(node);
  },
  /** Drops the connection while frames are on their way. */
  async interrupt(node: Parameters<typeof open>[0], frameCount: number): Promise<void> {
    const channel = await open(node);
    for (let at = 0; at < frameCount; at++) await channel.send(new Uint8Array(100_000));
    await transport!.disconnect(channel.peer);
  },
  /** Gives up a dial after this time, as when another carrier has won. */
  async giveUp(node: Parameters<typeof open>[0], afterMs: number): Promise<void> {
    await open(node, AbortSignal.timeout(afterMs)).catch(() => undefined);
    await transport!.disconnect(Uint8Array.from(node.peer) as Transport["self"]);
  },
  isHeldClosed: (): boolean => held!.closed,
  canDial: (address: string): boolean => transport!.canDial!(address),
};

export type Member = typeof member;
Object.assign(globalThis, { member });
