/** Runs simple commands in the daemon, for callers that then need not load their code; see frames.ts. */
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { Readable, Writable } from "node:stream";
import { claimSocket } from "@lattice/system";
import { main } from "../main.ts";
import { connectUnchecked, systemNodeAccess, type NodeAccess, type Reflection } from "../node-access.ts";
import type { SignalName, World } from "../world.ts";
import { frameOf, Kind, programName, readFrames, relayPath, type Request } from "./frames.ts";
import { simpleCommand } from "./simple-command.ts";

/** Call it while this process has the data directory. If it cannot listen, commands run themselves. */
export async function serveCommands(dataDirectory: string): Promise<AsyncDisposable> {
  const hello = frameOf(Kind.hello, programName());
  const node = accessTo(dataDirectory);
  const server = createServer((socket) => serve(socket.unref(), { hello, node }));
  server.on("error", () => {});
  const listen = async (address: string): Promise<void> =>
    void (await once(server.listen({ path: address, exclusive: true }), "listening"));
  // Without the socket, commands run themselves.
  const claim = await claimSocket(relayPath(dataDirectory), listen).catch(() => undefined);
  return {
    async [Symbol.asyncDispose]() {
      server.close();
      await claim?.release();
    },
  };
}

/** The commands call the daemon over its socket like any other, so it logs, counts and limits them alike. */
function accessTo(dataDirectory: string): NodeAccess {
  const reflections = new Map<string, Promise<Reflection>>();
  return {
    connect: () => connectUnchecked(dataDirectory),
    open: () => Promise.reject(new Error("a simple command opens no node")),
    reflect(descriptors) {
      const key = Buffer.from(descriptors).toString("latin1");
      if (!reflections.has(key)) reflections.set(key, systemNodeAccess.reflect(descriptors));
      return reflections.get(key)!;
    },
  };
}

function serve(socket: Socket, { hello, node }: { hello: Buffer; node: NodeAccess }): void {
  const unread = new AbortController();
  const handlers = new Set<readonly [SignalName, () => void]>();
  let signalled: string | undefined;
  const signal = (name: string): void => {
    signalled = name;
    for (const [each, handler] of handlers) if (each === name) handler();
  };
  const streamOf = (kind: number, isTTY: boolean, columns?: number): World["errors"] => {
    // A caller that has gone needs no more output.
    const stream = new Writable({
      write: (piece: Buffer, _, done) => void socket.write(frameOf(kind, piece), () => done()),
    });
    return Object.assign(stream, { isTTY }, columns === undefined ? {} : { columns });
  };
  const run = async ({ argv, env, isTerminal, columns }: Request): Promise<void> => {
    if (simpleCommand(argv) === undefined) return void socket.destroy();
    const output = streamOf(Kind.output, isTerminal.output);
    const errors = streamOf(Kind.errors, isTerminal.errors, columns);
    const world: World = {
      ...{ argv, env, output, errors, node, unread: unread.signal },
      input: Object.assign(Readable.from([]), { isTTY: isTerminal.input }),
      outliveReader: () => {},
      interrupt: () => {},
      onSignal(name, handler) {
        const entry = [name, handler] as const;
        handlers.add(entry);
        // It may have come while the code of commands was loading.
        if (signalled === name) queueMicrotask(handler);
        return () => void handlers.delete(entry);
      },
    };
    const code = await main(world, { flushLogs: async () => {} });
    await Promise.all([output, errors].map((stream) => new Promise((resolve) => stream.end(resolve))));
    socket.end(frameOf(Kind.exit, String(code)));
  };
  readFrames(socket, (kind, content) => {
    if (kind === Kind.signal) signal(String(content));
    else if (kind === Kind.unread) unread.abort();
    else void (async () => await run(JSON.parse(String(content)) as Request))().catch(() => socket.destroy());
  });
  // The socket closes after an error, too.
  socket.on("error", () => {});
  socket.on("close", () => {
    unread.abort();
    signal("SIGTERM");
  });
  socket.write(hello);
}
