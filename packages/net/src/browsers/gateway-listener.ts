/**
 * Listens for WebTransport or WebRTC through a gateway: a process of its own, because strangers reach its native code.
 * It only passes on bytes that page and node have encrypted, and it never gets the node's key.
 */
import type { Clock } from "@lattice/model";
import { backOffMs } from "@lattice/model/internal/waiting";
import { CERTIFICATE_CHECK_MS, GATEWAY_PAUSE_MS_MAX, GATEWAY_PAUSE_MS_MIN } from "../limits.ts";
import { periodAt, webRtcCertificate, webTransportCertificate, type Certificate } from "./certificates.ts";
import type { Bound, GatewayConfig } from "./gateway-config.ts";
import { GatewayProcess } from "./gateway-process.ts";
import { listenOnLoopback } from "./loopback.ts";
import type { PageListener, PageListenerOptions } from "./page-listener.ts";

interface GatewayOptions extends PageListenerOptions {
  readonly carrier: GatewayConfig["carrier"];
  readonly seed: Uint8Array;
  readonly clock: Clock;
  /** Called when the addresses may have changed. */
  readonly onChange: () => void;
}

type LoopbackServer = Awaited<ReturnType<typeof listenOnLoopback>>;

export class GatewayListener implements PageListener {
  suffix = "";
  readonly #options: GatewayOptions;
  readonly #loopbackServer: LoopbackServer;
  #bound: Bound;
  #process: GatewayProcess | undefined;
  #retryCount = 0;
  #restart: NodeJS.Timeout | undefined;
  #cancelCheck: (() => void) | undefined;
  #isClosed = false;

  private constructor(options: GatewayOptions, loopbackServer: LoopbackServer) {
    this.#options = options;
    this.#loopbackServer = loopbackServer;
    this.#bound = options;
  }

  static async start(options: GatewayOptions): Promise<GatewayListener> {
    const listener = new GatewayListener(options, await listenOnLoopback(options.accept));
    try {
      await listener.#run();
      return listener;
    } catch (error) {
      await listener.close();
      throw error;
    }
  }

  get port(): number {
    return this.#bound.port;
  }

  get hosts(): readonly string[] {
    return this.#bound.hosts;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#restart);
    this.#cancelCheck?.();
    this.#loopbackServer.close();
    await this.#process?.kill();
  }

  async #run(): Promise<void> {
    const { carrier, hosts, seed, clock, onChange } = this.#options;
    const period = periodAt(clock.now());
    const { previous, announced } = certificatesOf(carrier, seed, period);
    const certhashes = [...previous, ...announced].map(({ certhash }) => certhash);
    const { loopback } = this.#loopbackServer;
    const startedMs = performance.now();
    const gateway = new GatewayProcess({
      carrier,
      hosts,
      port: this.port,
      certificate: announced[0]!,
      certhashes,
      loopback,
    });
    this.#process = gateway;
    void gateway.ended.then(() => this.#runLater(performance.now() - startedMs));
    if (carrier === "webtransport") this.#endAfter(period);
    this.#bound = await gateway.bound;
    this.suffix = announced.map(({ certhash }) => `/certhash/${certhash}`).join("");
    onChange();
  }

  /** The pause doubles while the gateway keeps ending early. */
  #runLater(livedMs: number): void {
    if (this.#isClosed) return;
    if (livedMs > GATEWAY_PAUSE_MS_MAX) this.#retryCount = 0;
    const pauseMs = backOffMs(this.#retryCount, { minMs: GATEWAY_PAUSE_MS_MIN, maxMs: GATEWAY_PAUSE_MS_MAX });
    this.#restart = setTimeout(() => void this.#run().catch(() => this.#process?.kill()), pauseMs);
    this.#retryCount++;
  }

  /**
   * Ends the gateway when its certificate period is over, so that it restarts with the next certificate. This polls,
   * because timers stand still while the machine sleeps.
   */
  #endAfter(period: number): void {
    const { clock } = this.#options;
    this.#cancelCheck?.();
    this.#cancelCheck = clock.after(CERTIFICATE_CHECK_MS, () =>
      periodAt(clock.now()) === period ? this.#endAfter(period) : void this.#process?.kill(),
    );
  }
}

/** Returns the certificates whose hashes go into the addresses. The gateway uses the first. */
function certificatesOf(
  carrier: GatewayConfig["carrier"],
  seed: Uint8Array,
  period: number,
): { previous: Certificate[]; announced: Certificate[] } {
  if (carrier === "webrtc") return { previous: [], announced: [webRtcCertificate(seed)] };
  const at = (offset: number): Certificate => webTransportCertificate(seed, period + offset);
  return { previous: [at(-1)], announced: [at(0), at(1)] };
}
