import { expect, it } from "vitest";
import { addressInApp, inTeam } from "../src/notifications/address-in-app.ts";
import { withArrived } from "../src/notifications/with-arrived.ts";

const APP = "https://app.example.org";
const HOME = new URL("/club/", APP);

it.each([
  ["/tasks/7?tab=2#end", `${APP}/tasks/7?tab=2#end`],
  ["#/tasks/7", `${APP}/club/#/tasks/7`],
  [`${APP}/tasks/7`, `${APP}/tasks/7`],
  ["/.//other.example.org", `${APP}//other.example.org`],
])("a toast opens %s", (url, address) => expect(addressInApp(url, HOME)).toBe(address));

it.each([
  ["/tasks/7", "/club/tasks/7"],
  ["/club/tasks/7", "/club/tasks/7"],
  ["/clubs", "/club/clubs"],
  ["?task=7", "/club/?task=7"],
  ["/../other", undefined],
  ["/%2e%2e/other", undefined],
  ["//other.example.org", undefined],
])("under a base, a toast for %s opens %s", (url, path) =>
  expect(addressInApp(url, new URL("/club/tasks/3", APP), "/club/")).toBe(path && APP + path),
);

it.each([
  undefined,
  "",
  "https://other.example.org/",
  "//other.example.org",
  "/\\other.example.org",
  `${APP}.example.net/`,
  `${APP}@other.example.org/`,
  `blob:${APP}/7`,
  "javascript:void 0",
  "https://",
])("a toast does not open %s", (url) => expect(addressInApp(url, HOME)).toBeUndefined());

it("a notice replaces the waiting one with its tag, and none without a tag", () => {
  const waiting = [{ title: "c" }, { title: "b", tag: "7" }, { title: "a", tag: "8" }];
  const titlesAfter = (arrived: (typeof waiting)[number]) =>
    withArrived(waiting, arrived).map(({ title }) => title);
  expect(titlesAfter({ title: "d", tag: "7" })).toEqual(["d", "c", "a"]);
  expect(titlesAfter({ title: "d" })).toEqual(["d", "c", "b", "a"]);
});

it("a notice of another team replaces none of the open one, and leads to its own team", () => {
  const team = { id: "choir", name: "Choir" };
  const arrived = { tag: "7", team };
  expect(withArrived([{ tag: "7" }, { tag: "7", team }], arrived)).toEqual([arrived, { tag: "7" }]);
  expect(inTeam(new URL("/tasks/7?team=club&a=1#b", APP), team.id)).toBe(`${APP}/tasks/7?team=choir&a=1#b`);
});

it("only the five newest notices wait", () => {
  const all = ["1", "2", "3", "4", "5", "6"].map((tag) => ({ tag }));
  expect(all.reduce(withArrived<{ tag: string }>, [])).toEqual(all.slice(1).toReversed());
});
