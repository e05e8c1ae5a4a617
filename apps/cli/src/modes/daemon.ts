/** Implements `lattice --daemon`, which runs a node until a signal. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { streamConsole } from "../terminal/console.ts";
import type { Invocation } from "../line/invocation.ts";
import { aborted, stopOnSignal } from "../process/signals.ts";
import type { World } from "../world.ts";
import { openNode } from "./open-node.ts";
import { webAddress, webLine } from "./web-line.ts";

/**
 * With more stores than this, the heap is limited before they open, because it would not shrink again. That is worth
 * losing V8's code cache.
 */
const FEW_STORES_COUNT_MAX = 128;

export async function runDaemon(world: World, invocation: Invocation): Promise<number> {
  using stopping = stopOnSignal(world, { isServer: true });
  const isLarge = countStores(invocation.dataDirectory) > FEW_STORES_COUNT_MAX;
  if (isLarge) world.keepHeapSmall?.();
  const node = await openNode(world, invocation);
  try {
    await using _commands = await world.serveCommands?.(node.dataDirectory);
    const { publicKey, web } = node;
    const name = shortForm(publicKey);
    const lines = invocation.json
      ? [
          JSON.stringify({
            node: toHex(publicKey),
            data: node.dataDirectory,
            web: web && webAddress(web, world.output),
          }),
        ]
      : [
          `lattice: node ${name} ready, data ${node.dataDirectory}`,
          ...(web === undefined ? [] : [webLine(web, world.output, invocation)]),
        ];
    // The node keeps running if the reader stops after the first line, as in `| head -1`.
    world.outliveReader();
    for (const line of lines) streamConsole(world).out(line);
    if (!isLarge) world.keepHeapSmall?.();
    await aborted(stopping.signal);
  } finally {
    await node.close();
  }
  return stopping.exitCode ?? 0;
}

function countStores(dataDirectory: string): number {
  try {
    return readdirSync(join(dataDirectory, "stores")).length;
  } catch {
    // The node creates the directory, or says why it cannot.
    return 0;
  }
}
