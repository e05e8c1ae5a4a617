/** The page says "open" once it has connected. Either side can say "end". */
export type PortMessage = Uint8Array | "open" | "end";

/** The part of a `MessagePort` that carries a connection between a page and its worker. */
export interface BytePort {
  postMessage(message: PortMessage): void;
  addEventListener(kind: "message", listener: (event: { readonly data: PortMessage }) => void): void;
  start(): void;
  close(): void;
}

export type BorrowWebRtc = (address: string, port: BytePort) => void;
