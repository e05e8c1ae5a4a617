/** Through a link named `etcd`, the program runs a member, so that a unit file for etcd needs no change. */
import { basename } from "node:path";

const HELP = /^--?(h|help)$/;

/** Returns the arguments of `lattice` for the path and the arguments that the program was called with. */
export function argumentsOf(program: string, argv: readonly string[]): readonly string[] {
  if (basename(program) !== "etcd") return argv;
  if (argv.some((word) => HELP.test(word))) return ["cluster", "start", "--etcd-flags"];
  return ["cluster", "start", "--like-etcd", ...argv];
}
