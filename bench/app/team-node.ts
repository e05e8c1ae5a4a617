/** The node that the page of Lattice joins. */
import type { Team } from "@lattice/app";
import { folderDevice } from "@lattice/runtime";
import { makeIssues } from "./issues.ts";
import { tracker } from "./tracker.ts";

const GROUP_COUNT = 100;

/** Each issue is a write of its own. The other writes change the titles in turns. */
export async function openTeamNode(
  folder: string,
  { issueCount, writeCount }: { issueCount: number; writeCount: number },
): Promise<Team<typeof tracker.schema>> {
  const device = folderDevice(folder, {
    listen: [{ host: "127.0.0.1" }],
    browsers: { carriers: ["websocket"] },
    discovery: false,
    portMapping: false,
  });
  const team = await tracker.create("issues", { device });
  const { insert, update } = team.tables.issues;
  const issues = makeIssues(issueCount);
  const write = (at: number): Promise<unknown> => {
    const issue = issues[at % issueCount]!;
    return at < issueCount ? insert(issue) : update(issue.id, { title: `${issue.title}, ${at}` });
  };
  for (let from = 0; from < writeCount; from += GROUP_COUNT)
    await Promise.all(
      Array.from({ length: Math.min(GROUP_COUNT, writeCount - from) }, (_, at) => write(from + at)),
    );
  return team;
}
