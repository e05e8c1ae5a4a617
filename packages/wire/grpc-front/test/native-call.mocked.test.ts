/** Answers that the client does not receive. `node:http2` uses the real clock, so the timeout is short. */
import { expect, it, vi } from "vitest";
import { openNativeFront } from "../src/index.ts";
import { RawClient } from "./raw-client.ts";
import { callHeaders, Code, data, headers, message, setting } from "./raw-frames.ts";
import { ECHO, opened, unary } from "./suite/opened.ts";

vi.mock("../src/limits.ts", async (load) => ({ ...(await load<object>()), ANSWER_TIMEOUT_MS: 50 }));

const LARGE = "/test.Echo/Large";
const answers = {
  "of few bytes": () => Buffer.alloc(1_000),
  "of many bytes": () => Buffer.alloc(1_000_000),
  "in parts": () => async () => ({ length: 1_000_000, parts: [Buffer.alloc(1_000_000)] }),
};

it.each(Object.entries(answers))(
  "an answer %s that the client does not receive for long is dropped",
  async (_, answer) => {
    await using front = await opened(openNativeFront, { [LARGE]: unary(answer) });
    await using client = await RawClient.hello(front.port, setting(4, 100));
    const call = (streamId: number, path: string) =>
      client.send(headers(streamId, callHeaders(path)), data(streamId, message(), { isLast: true }));
    call(1, LARGE);
    expect((await client.answer(1)).reset).toBe(Code.ENHANCE_YOUR_CALM);
    call(3, ECHO);
    expect((await client.answer(3)).trailers.get("grpc-status")).toBe("0");
  },
);
