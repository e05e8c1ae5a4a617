/** A person without a name has that of the first device, so others would see the second one as "laptop (desktop)". */
import type { Context } from "../line/context.ts";
import { oneLine } from "../print/text.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";

/** Asks a user at a terminal for a name, with the login name as the default. Others read how to set one. */
export async function offerName(context: Context, { mayAsk }: { mayAsk: boolean }): Promise<void> {
  const { node } = await context.client();
  const { ask, output, session, signal } = context;
  const status = await node.getStatus({}, { signal });
  if (status.person?.name) return;
  if (mayAsk && ask !== undefined && isAtTerminal(context)) {
    output.note(
      `others see your name before that of each device, as in "Ann (${oneLine(status.name) || "laptop"})"`,
    );
    const { env } = session.options;
    const login = oneLine(env["USER"] || env["USERNAME"] || "");
    const prompt = login === "" ? "Your name: " : `Your name [${login}]: `;
    let name = "";
    while (name === "") name = (await ask([prompt], { isShown: true }))[0]!.trim() || login;
    return void (await node.renamePerson({ name }, { signal }));
  }
  output.note('others know you by the name of your first device; "account rename NAME" gives you your own');
}
