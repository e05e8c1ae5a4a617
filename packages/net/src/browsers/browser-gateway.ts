/** The program of a gateway. See gateway-listener.ts. */
import type { Bound, GatewayAnswer, GatewayOrder } from "./gateway-order.ts";

// The threads of native libraries can hold up a normal exit.
const die = (): void => void process.kill(process.pid, "SIGKILL");
process.on("disconnect", die).on("uncaughtException", die);
if (!process.connected) die();
// The libraries leave promises of broken connections unhandled. That must not cost the other pages theirs.
process.on("unhandledRejection", () => undefined);
process.once(
  "message",
  (order: GatewayOrder) => void answer(order).then((message) => process.send!(message)),
);

async function answer(order: GatewayOrder): Promise<GatewayAnswer> {
  const listen = await load(order).catch(() => undefined);
  if (listen === undefined)
    return {
      error: `its native library for ${process.platform}-${process.arch} is not installed; they use the other carriers`,
    };
  return await listen(order).catch((error: Error) => ({ error: `cannot listen: ${error.message}` }));
}

async function load({ carrier }: GatewayOrder): Promise<(order: GatewayOrder) => Promise<Bound>> {
  return carrier === "webrtc"
    ? (await import("./gateway/webrtc-server.ts")).listenForWebRtc
    : (await import("./gateway/webtransport-server.ts")).listenForWebTransport;
}
