import { admit, openStore, type Store } from "@lattice/kernel";
import { expect, it, onTestFinished, vi } from "vitest";
import { book, seatsWith, type Edition } from "../../../test/harness/stores/seats.ts";
import { authorIn, copyStore, syncStore } from "../src/index.ts";
import { StateCheck } from "../src/state-check.ts";
import { closedAfterTest, newDirectory, served } from "./copies.ts";

const DIFFERENT = {
  code: "failed-precondition",
  message: expect.stringContaining("it has the same writes but a different state") as string,
};

/** The office has booked three seats, and the laptop has only the genesis. */
async function copies(edition: Edition): Promise<{ office: Store; laptop: Store }> {
  const office = closedAfterTest(await openStore({ directory: newDirectory(), type: seatsWith() }));
  const options = { directory: newDirectory(), type: seatsWith(edition), copyOf: office };
  const laptop = closedAfterTest(await openStore(options));
  await admit(office, laptop.author);
  await book(office, 3);
  return { office, laptop };
}

it.each([false, true])("fails if the states differ, and keeps the writes (live: %s)", async (live) => {
  const { office, laptop } = await copies({ limit: 2 });
  await expect(syncStore(laptop, served(office).stream, { live })).rejects.toMatchObject(DIFFERENT);
  expect(laptop.history.fingerprint()).toEqual(office.history.fingerprint());
});

it("checks the code of both copies if the states differ", async () => {
  const { office, laptop } = await copies({ limit: 2 });
  const checks = [office, laptop].map((store) => vi.spyOn(store, "checkCode"));
  const { stream, result } = served(office);
  await expect(syncStore(laptop, stream)).rejects.toMatchObject(DIFFERENT);
  expect((await result).error).toMatchObject(DIFFERENT);
  for (const check of checks) expect(check).toHaveBeenCalledOnce();
});

it("fails if another build shows the same rows in another way", async () => {
  const { office, laptop } = await copies({ shownFactor: 2 });
  await expect(syncStore(laptop, served(office).stream)).rejects.toMatchObject(DIFFERENT);
});

it("waits for a server that rebuilds its state", async () => {
  const { office, laptop } = await copies({ limit: 2 });
  const asked = Promise.withResolvers<void>();
  await office.reproject({ after: asked.promise });
  const rebuilt = office.state!.rebuilt.bind(office.state);
  vi.spyOn(office.state!, "rebuilt").mockImplementation(() => {
    asked.resolve();
    return rebuilt();
  });
  await expect(syncStore(laptop, served(office).stream)).rejects.toMatchObject(DIFFERENT);
});

it("accepts another layout with the same results", async () => {
  const { office, laptop } = await copies({ layout: 2 });
  const { stream, result } = served(office);
  expect(await syncStore(laptop, stream)).toMatchObject({ same: true });
  expect((await result).error).toBeUndefined();
});

it("does not wait for a peer that compares no states, as in release 0.6", async () => {
  const { office, laptop } = await copies({});
  const extend = vi.spyOn(StateCheck.prototype, "extend").mockReturnValueOnce({ receive: {} });
  onTestFinished(() => extend.mockRestore());
  expect(await syncStore(laptop, served(office).stream)).toMatchObject({ same: true });
});

it("fails a first copy whose state differs, but lets it open", async () => {
  const { office } = await copies({});
  const options = { directory: newDirectory(), type: seatsWith({ limit: 2 }) };
  await admit(office, authorIn(options.directory));
  const copying = copyStore(served(office).stream, { ...options, id: office.id });
  await expect(copying).rejects.toMatchObject(DIFFERENT);
  const copy = closedAfterTest(await openStore(options));
  expect(copy.history.fingerprint()).toEqual(office.history.fingerprint());
});
