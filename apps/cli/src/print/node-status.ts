import { daemon } from "@lattice/proto";
import { isPopulated } from "../fields/message.ts";
import { plainPaint } from "./paint.ts";
import { blockRows, type RenderOptions } from "./reply.ts";
import { alignRows } from "./table.ts";
import { oneLine } from "./text.ts";

/** Shows each check of the network in one line. `node doctor` adds the remedies. */
export function nodeStatusLines(status: daemon.NodeStatus, options: RenderOptions): string[] {
  const { fields } = daemon.NodeStatus;
  const paint = options.paint ?? plainPaint;
  return alignRows([
    ...blockRows(
      fields.filter((field) => !["network", "host_name"].includes(field.name) && isPopulated(status, field)),
      { ...status },
      options,
    ),
    ...status.network.map(({ check, text }) => [
      paint("faint", oneLine(check).replace(" ", "-")),
      oneLine(text),
    ]),
  ]);
}
