import type { Team } from "@lattice/app";
import { act, createElement as h, Suspense, type ReactNode } from "react";
import { expect, it } from "vitest";
import { useDraft, useRow } from "../src/index.ts";
import { render, twoMembers, usePage, type schema } from "./page.ts";

usePage();

interface Props {
  readonly team: Team<typeof schema>;
  readonly id: string;
}

function Form({ team, id }: Props): ReactNode {
  const [text, setText] = useDraft(team, id);
  return h("button", { onClick: () => setText(`${text}x`) }, `[${text}]`);
}

function Issue({ team, id }: Props): ReactNode {
  const [text] = useDraft(team, id);
  return useRow(team.tables.issues, id) ? h(Form, { team, id }) : `deleted, with ${text}`;
}

it("keeps a text when its form unmounts, for one name and one open team", async () => {
  const { ann, ben, settled } = await twoMembers();
  const issueOf = (props: Props) => h(Suspense, null, h(Issue, props));
  const view = await render(issueOf({ team: ann, id: "a" }));
  await view.shows("[]");
  act(() => view.container.querySelector("button")!.click());
  expect(view.text()).toBe("[x]");

  await ben.tables.issues.delete("a");
  await settled();
  await view.shows("deleted, with x");
  await ben.tables.issues.restore("a");
  await settled();
  await view.shows("[x]");

  view.show(h(Form, { team: ann, id: "b" }));
  await view.shows("[]");
  view.show(h(Form, { team: ben, id: "a" }));
  await view.shows("[]");
  view.show(h(Form, { team: ann, id: "a" }));
  await view.shows("[x]");
});
