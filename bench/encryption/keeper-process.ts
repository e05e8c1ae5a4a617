/** A keeper in a process of its own, so that its memory can be measured. It answers each message with its figures. */
import { openKeeper } from "@lattice/runtime/keeper";

const [dataDirectory, port] = process.argv.slice(2);
const keeper = await openKeeper({
  dataDirectory: dataDirectory!,
  listen: [{ host: "127.0.0.1", port: Number(port) }],
  browsers: false,
});
process.on("message", () => process.send!(keeper.figures()));
process.on("disconnect", () => void keeper.close());
process.send!({ ...keeper.figures(), port: Number(keeper.addresses[0]!.split("/")[4]) });
