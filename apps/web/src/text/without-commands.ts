/** The node ends some messages with advice for the command line, which does not help on the page. */
const COMMAND_ADVICE = /: (?:an admin can run )?"(?:store|peer) [a-z-]+"[^:]*$|, or add --force$/;

export function withoutCommands(text: string): string {
  return text.replace(COMMAND_ADVICE, "");
}
