/** The program of a gateway. See gateway-listener.ts. */
import type { Bound, GatewayAnswer, GatewayConfig } from "./gateway-config.ts";

// The threads of native libraries can hold up a normal exit.
const die = (): void => void process.kill(process.pid, "SIGKILL");
process.on("disconnect", die).on("uncaughtException", die);
if (!process.connected) die();
// The libraries leave promises of broken connections unhandled. That must not end the process, which serves other pages too.
process.on("unhandledRejection", () => undefined);
process.once(
  "message",
  (config: GatewayConfig) => void answer(config).then((message) => process.send!(message)),
);

async function answer(config: GatewayConfig): Promise<GatewayAnswer> {
  // The answer below reports the failure, without the loader's long list of paths.
  const listen = await load(config).catch(() => undefined);
  if (listen === undefined)
    return {
      error: `its native library for ${process.platform}-${process.arch} is not installed; they use the other carriers`,
    };
  return await listen(config).catch((error: Error) => ({ error: `cannot listen: ${error.message}` }));
}

async function load({ carrier }: GatewayConfig): Promise<(config: GatewayConfig) => Promise<Bound>> {
  return carrier === "webrtc"
    ? (await import("./gateway/webrtc-server.ts")).listenForWebRtc
    : (await import("./gateway/webtransport-server.ts")).listenForWebTransport;
}
