/** Implements `keeper token`. */
import { keeperToken } from "@lattice/runtime/keeper";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { parseDurationMs } from "../line/duration.ts";
import { accountLimits, keeperDirectory } from "./keeper-flags.ts";

export function printToken(context: Context, args: CommandArguments): void {
  const { output } = context;
  const account = args.text("account");
  const expires = args.value("expires");
  const token = keeperToken({
    dataDirectory: keeperDirectory(context, args),
    account,
    ...accountLimits(args),
    ...(expires !== undefined && { expiresInMs: parseDurationMs(expires) }),
  });
  if (output.json) output.document({ account, token });
  else output.line(token);
}
