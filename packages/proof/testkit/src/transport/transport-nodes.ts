import type { Transport } from "@lattice/net";
import { connect, type ChannelEnds } from "./channel-use.ts";

/** Opens transports on the same network. Each has its own identity, and all can reach each other. */
export interface TransportUnderTest {
  open(): Promise<Transport>;
  readonly deadAddress: string;
}

export interface NodePair extends ChannelEnds {
  readonly a: Transport;
  readonly b: Transport;
}

/** The nodes of one check. They are closed when it ends. */
export class TransportNodes implements AsyncDisposable {
  readonly #under: TransportUnderTest;
  readonly #opened: Transport[] = [];

  constructor(under: TransportUnderTest) {
    this.#under = under;
  }

  get deadAddress(): string {
    return this.#under.deadAddress;
  }

  async open(): Promise<Transport> {
    const transport = await this.#under.open();
    this.#opened.push(transport);
    return transport;
  }

  /** Opens two nodes and a channel from the first to the second. */
  async pair(): Promise<NodePair> {
    const a = await this.open();
    const b = await this.open();
    return { a, b, ...(await connect(a, b)) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#opened.splice(0).map(async (transport) => await transport.close()));
  }
}
