import { Socket } from "node:net";
import { memberId } from "@lattice/raft";
import { expect, it, onTestFinished, vi } from "vitest";
import { Connection } from "../src/connection.ts";
import { ARRIVING_MS_MAX, FRAME_BYTES_MAX } from "../src/limits.ts";

it("a packet that only trickles stops being a sign of life", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const sending = new Socket();
  const receiving = new Socket();
  const arriving = vi.fn<() => void>();
  const options = {
    between: () => ({ from: memberId(1), to: memberId(2) }),
    bytesMax: () => FRAME_BYTES_MAX,
    received: () => {},
    closed: () => {},
  };
  const written = vi.spyOn(sending, "write").mockReturnValue(true);
  const sender = new Connection({ ...options, socket: sending });
  sender.send({ kind: "call", number: 1, method: "long", request: new Uint8Array(1_000) });
  sender.flush();
  const frame = Buffer.from(written.mock.calls[0]![0]);
  new Connection({ ...options, socket: receiving, arriving });
  for (let second = 0; second < 60; second++) {
    vi.advanceTimersByTime(1_000);
    receiving.emit("data", frame.subarray(second, second + 1));
  }
  expect(arriving).toHaveBeenCalledTimes(ARRIVING_MS_MAX / 1_000);
});
