/** The names in the directory of a keeper. A backup has the same. */
import { join } from "node:path";

export const TEAM_NAME: RegExp = /^[0-9a-f]{64}$/;
export const RECORD_FILE = "team.json";

export function teamsIn(directory: string): string {
  return join(directory, "teams");
}
