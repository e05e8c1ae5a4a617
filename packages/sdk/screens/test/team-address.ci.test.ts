import { createElement } from "react";
import { renderToString } from "react-dom/server";
import { expect, it, onTestFinished, vi } from "vitest";
import { useTeamAddress } from "../src/routes/use-team-address.ts";

it("names the team in the address, and keeps a link that waits for an answer", () => {
  const replaceState = vi.fn<(state: unknown, title: string, address: string) => void>();
  vi.stubGlobal("location", new URL("https://example.org/tasks/7#latticeaccount2bi"));
  vi.stubGlobal("history", { state: null, replaceState });
  onTestFinished(() => void vi.unstubAllGlobals());
  function Page() {
    // Like `team.url`, this leaves the link out.
    useTeamAddress("/").onShow({ id: "ID", url: (path) => `${path.split("#", 1)[0]}?team=ID` });
    return null;
  }
  renderToString(createElement(Page));
  expect(replaceState.mock.lastCall?.[2]).toBe("https://example.org/tasks/7?team=ID#latticeaccount2bi");
});
