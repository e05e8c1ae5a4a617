import { once } from "node:events";
import { connect, constants, type ClientHttp2Session, type ClientHttp2Stream } from "node:http2";
import { connect as connectTcp } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import { FrontLimits, type FrontLimit, type OpenFront } from "../../src/index.ts";
import { type FrontLimitsOptions } from "../../src/capacity/front-limits.ts";
import { CONNECTION_CALLS_SHARE, SPARE_SOCKET_COUNT } from "../../src/limits.ts";
import { message } from "../raw-frames.ts";
import { opened, STREAM } from "./opened.ts";

/** Resolves with the stream when it has had an answer, or with its code if it was closed instead. */
function begin(session: ClientHttp2Session): Promise<ClientHttp2Stream | number> {
  const stream = session.request({ ":method": "POST", ":path": STREAM, "content-type": "application/grpc" });
  stream.on("error", () => {}).write(message());
  return new Promise((resolve) => {
    stream.on("data", () => resolve(stream)).on("close", () => resolve(stream.rstCode));
  });
}

async function isServed(session: ClientHttp2Session): Promise<boolean> {
  return typeof (await begin(session)) === "object";
}

export function describeLimits(open: OpenFront): void {
  async function limited(options: FrontLimitsOptions) {
    const met: FrontLimit[] = [];
    const limits = new FrontLimits({ ...options, onMet: (limit) => met.push(limit) });
    const http = async (): Promise<void> => {};
    const front = await opened(open, {}, { limits, http });
    onTestFinished(() => front.close({ graceMs: 0 }));
    const dial = (): ClientHttp2Session => {
      const session = connect(`http://127.0.0.1:${front.port}`).on("error", () => {});
      onTestFinished(() => session.destroy());
      return session;
    };
    return { met, limits, dial, port: front.port };
  }

  describe("at the limit", () => {
    it("of connections, a new one replaces an idle one, but never a busy one", async () => {
      const { met, limits, dial } = await limited({ connectionsMax: 2 });
      const busy = dial();
      const idle = dial();
      await Promise.all([begin(busy), once(idle, "remoteSettings")]);
      expect(limits.connections.isRefusing).toBe(false);
      expect(await isServed(dial())).toBe(true);
      expect(limits.connections.isRefusing).toBe(true);
      expect(await isServed(dial())).toBe(false);
      expect(met).toEqual(["idle-connections", "connections"]);
      await until(() => expect(idle.destroyed).toBe(true));
      expect(await isServed(busy)).toBe(true);
      busy.destroy();
      await until(() => expect(limits.connections.count).toBe(1));
      expect(await isServed(dial())).toBe(true);
    });

    it("of sockets, silent ones do not keep a client out", async () => {
      const { met, limits, dial, port } = await limited({ connectionsMax: 1 });
      for (let at = 0; at <= SPARE_SOCKET_COUNT; at++) connectTcp(port, "127.0.0.1").on("error", () => {});
      await until(() => expect(limits.connections.hasSpareSocket).toBe(false));
      expect(await isServed(dial())).toBe(true);
      expect(met).toEqual(["idle-connections"]);
    });

    it("of streams, the client knows it and waits", async () => {
      const { met, dial } = await limited({ streamsMax: 2 });
      const session = dial();
      const first = (await begin(session)) as ClientHttp2Stream;
      expect(session.remoteSettings.maxConcurrentStreams).toBe(2);
      expect(met).toEqual([]);
      await begin(session);
      expect(met).toEqual(["streams"]);
      const third = isServed(session);
      first.end();
      expect(await third).toBe(true);
    });

    it("of all calls, only connections with many are refused, until calls end", async () => {
      const { met, dial } = await limited({ callsMax: 2 * CONNECTION_CALLS_SHARE + 1, streamsMax: 100 });
      const a = dial();
      const b = dial();
      for (let at = 0; at < CONNECTION_CALLS_SHARE; at++) await Promise.all([begin(a), begin(b)]);
      await begin(b);
      expect(await begin(a)).toBe(constants.NGHTTP2_REFUSED_STREAM);
      expect(met).toEqual(["calls"]);
      expect(await isServed(dial())).toBe(true);
      b.destroy();
      await until(async () => expect(await isServed(a)).toBe(true));
    });
  });
}
