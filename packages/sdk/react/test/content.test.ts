import { resolveObjectURL } from "node:buffer";
import { LatticeError, type OpenText, type RichText, type StoredFile } from "@lattice/app";
import { TeamProvider, useFile, useFileUrl, usePresence, useText } from "@lattice/react";
import { act, createElement as h } from "react";
import { describe, expect, it, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { render, twoMembers, usePage, type schema } from "./page.ts";

usePage();

describe("useText", () => {
  it("opens the text of its row, and saves and closes each text that it has opened", async () => {
    const { ann, ben, settled } = await twoMembers();
    const opened: OpenText[] = [];
    const fields = (await ann.tables.issues.list()).map(({ description }) => ({
      open: () =>
        description.open().then((text) => {
          opened.push(text);
          return text;
        }),
    }));
    const openCount = () => opened.filter(({ doc }) => !doc.isDestroyed).length;
    let shown: OpenText | undefined;
    const Editor = ({ field }: { field: RichText }) =>
      (shown = useText(field)) === undefined ? "opening" : "open";
    const page = await render(h(Editor, { field: fields[0]! }));
    await page.shows("open");
    await until(() => expect([opened.length, openCount()]).toEqual([2, 1]));
    shown!.doc.getText("text").insert(0, "Typed");
    page.show(h(Editor, { field: fields[1]! }));
    expect(page.text()).toBe("opening");
    await page.shows("open");
    page.show(null);
    await until(() => expect(openCount()).toBe(0));
    await settled();
    const theirs = await (await ben.tables.issues.get("a"))!.description.open();
    expect(theirs.doc.getText("text").toJSON()).toBe("Typed");
  });
});

describe("useFileUrl", () => {
  const Image = ({ file }: { file: StoredFile | undefined }) => useFileUrl(file) ?? "none";

  it("keeps one URL for all states of a row, and revokes it a while after its use", async () => {
    const { ann } = await twoMembers();
    const { issues } = ann.tables;
    await issues.update("a", { image: await ann.upload(new Blob(["picture"], { type: "image/png" })) });
    const page = await render(h(Image, { file: (await issues.get("a"))!.image }));
    await until(() => expect(page.text()).toMatch(/^blob:/));
    const url = page.text();
    await issues.update("a", { title: "Other" });
    page.show(h(Image, { file: (await issues.get("a"))!.image }));
    expect(page.text()).toBe(url);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    page.show(h(Image, { file: undefined }));
    expect([page.text(), await resolveObjectURL(url)?.text()]).toEqual(["none", "picture"]);
    vi.advanceTimersByTime(30_000);
    expect(resolveObjectURL(url)).toBeUndefined();
  });

  it("tries again while no member has the file, and reports other errors", async () => {
    const { ann } = await twoMembers();
    const page = await render(null);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const blob = vi.fn<StoredFile["blob"]>().mockRejectedValue(new LatticeError("unavailable", "offline"));
    const onError = vi.fn<(error: unknown) => void>();
    const view = (hash: string) =>
      h(
        TeamProvider<typeof schema>,
        { team: ann, onError },
        h(Image, { file: { name: "", type: "", size: 1, hash, blob } }),
      );
    page.show(view("first"));
    await act(() => vi.advanceTimersByTimeAsync(60_000));
    expect([page.text(), onError.mock.calls]).toEqual(["none", []]);
    blob.mockResolvedValue(new Blob(["x"]));
    await act(() => vi.advanceTimersByTimeAsync(8_000));
    expect(page.text()).toMatch(/^blob:/);
    blob.mockRejectedValue(new LatticeError("corrupt", "wrong size"));
    page.show(view("second"));
    await act(() => vi.advanceTimersByTimeAsync(60_000));
    expect([page.text(), onError.mock.calls]).toMatchObject(["none", [[{ code: "corrupt" }]]]);
  });
});

it("tells the progress of files, and why one has not arrived", async () => {
  const { ann } = await twoMembers();
  const fractions: number[] = [];
  const options = { onProgress: (fraction: number) => void fractions.push(fraction) };
  const stored = await ann.upload(new Blob([new Uint8Array(2 << 20)]), options);
  await ann.tables.issues.update("a", { image: stored });
  await stored.blob(options);
  expect(fractions).toEqual([0.5, 1, 0.5, 1]);
  const blob = vi.fn<StoredFile["blob"]>(async (given) => {
    given!.onProgress!(0.5);
    throw new LatticeError("unavailable", "offline");
  });
  const State = () => {
    const { url, progress, error } = useFile({ ...stored, blob });
    return [url?.slice(0, 4), progress, error?.message].join();
  };
  const page = await render(h(State));
  await page.shows(",0.5,offline");
  blob.mockImplementation(stored.blob);
  await page.shows("blob,1,");
});

describe("usePresence", () => {
  it("shows the latest state of the mounted components to the others", async () => {
    const { ann, ben } = await twoMembers();
    const Viewer = ({ viewing }: { viewing: string }) => {
      usePresence(ann, { viewing });
      return null;
    };
    const Others = () => usePresence(ben).map(({ member, state }) => `${member.name} views ${state.viewing}`);
    const view = (...states: string[]) => [
      h(Others, { key: "others" }),
      states.map((viewing, key) => h(Viewer, { key, viewing })),
    ];
    const page = await render(view("list"));
    await page.shows("ann views list");
    for (const states of [["list", "a"], ["list", "b"], ["list"]]) {
      page.show(view(...states));
      await page.shows(`ann views ${states.at(-1)}`);
    }
    page.show(view());
    await page.shows("");
    expect(ben.presence.getSnapshot().value).toEqual([]);
  });
});
