/** Programs of different versions do not share a folder. Each test plays the other program on its socket. */
import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { VERSION } from "@lattice/model/internal/version";
import { claimSocket, system } from "@lattice/system";
import { expect, onTestFinished, test } from "vitest";
import { guestSocketPath } from "../../src/data-directory.ts";
import { openMap } from "../../src/index.ts";
import { openKeeper } from "../../src/keeper/index.ts";
import { encodeFrame, readFrames, type ToGuest, type ToOwner } from "../../src/sharing/frames.ts";
import { dataDirectory } from "../data-directories.ts";
import { OFFLINE } from "./program.ts";

test.each([undefined, "9.0.0"])("a guest makes no call to an owner of version %s", async (version) => {
  const folder = dataDirectory();
  await using _holder = await openMap(folder, { ...OFFLINE, serve: false });
  const heard: string[] = [];
  const gone = Promise.withResolvers<void>();
  const owner = createServer((socket) => {
    readFrames<ToOwner>(socket, ({ kind }) => heard.push(kind));
    socket.on("error", () => undefined).on("close", () => gone.resolve());
    socket.write(encodeFrame({ kind: "hello", identity: "ab", version }));
  });
  const claim = await claimSocket(guestSocketPath(folder), async (path) => {
    await once(owner.listen(path), "listening");
  });
  await expect(openMap(folder, OFFLINE)).rejects.toMatchObject({
    code: "in-use",
    message: expect.stringContaining(`process ${process.pid}, whose Lattice is not ${VERSION}`),
  });
  await gone.promise;
  await claim.release();
  owner.close();
  expect(heard).not.toContain("call");
});

test.each([undefined, "9.0.0"])("an owner runs no call of a guest of version %s", async (version) => {
  const folder = dataDirectory();
  await using _owner = await openMap(folder, OFFLINE);
  const socket = connect(system.socketAddress(guestSocketPath(folder)));
  onTestFinished(() => void socket.destroy());
  const answer = Promise.withResolvers<ToGuest>();
  readFrames<ToGuest>(socket, (message) => message.kind !== "hello" && answer.resolve(message));
  if (version !== undefined) socket.write(encodeFrame({ kind: "hello", version }));
  socket.write(encodeFrame({ kind: "call", tab: "guest", id: 1, term: 1, name: "list" }));
  expect(await answer.promise).toMatchObject({
    kind: "failed",
    code: "in-use",
    message: expect.stringContaining(`with Lattice ${VERSION}: update this program`),
  });
});

test.each(["/accounts", "/9.0.0/accounts"])("a keeper refuses the operator's call %s", async (path) => {
  const folder = dataDirectory();
  await using _keeper = await openKeeper({
    dataDirectory: folder,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  const socketPath = system.socketAddress(join(folder, "keeper.sock"));
  const outgoing = request({ socketPath, path, method: "POST", agent: false }).end("[]");
  const [response] = (await once(outgoing, "response")) as [IncomingMessage];
  expect(await json(response)).toEqual({
    code: "failed-precondition",
    message: expect.stringContaining(`the running keeper is Lattice ${VERSION}`),
  });
});
