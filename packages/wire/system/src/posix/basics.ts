import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import type { Basics } from "../system.ts";
import { shortPath } from "./short-path.ts";

export const posixBasics: Basics = {
  // The XDG specification says to ignore relative paths.
  dataHome: ({ XDG_DATA_HOME: home = "" }) => (isAbsolute(home) ? home : join(homedir(), ".local", "share")),
  shortPath,
  socketAddress: (path) => path,
  onSignal(name, handler) {
    process.on(name, handler);
    return () => void process.off(name, handler);
  },
  interrupt: () => void process.kill(0, "SIGINT"),
  endBySignal(name) {
    process.removeAllListeners(name);
    process.kill(process.pid, name);
  },
};
