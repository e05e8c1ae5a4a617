import type { CommandArguments } from "../../../commands/command.ts";
import { UsageError } from "../../../errors.ts";
import { DATE_ORDERS, type DateOrder } from "./moments.ts";

/** Reads the flag `--date-order`. */
export function dateOrderOf(args: CommandArguments): DateOrder | undefined {
  const word = args.value("date-order");
  const order = DATE_ORDERS.find((each) => each === word);
  if (word !== undefined && order === undefined)
    throw new UsageError(`--date-order: "${word}" is not one of: ${DATE_ORDERS.join(", ")}`);
  return order;
}
