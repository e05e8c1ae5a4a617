import { daemon } from "@lattice/proto";
import { PAIRED_DEVICE_OPTION } from "@lattice/rpc/describing";
import { expect, test } from "vitest";
import { forPairedDevice } from "../src/access/for-paired-device.ts";
import type { Endpoint } from "../src/endpoints.ts";

const METHODS = [daemon.NodeService, daemon.StoreService, daemon.DynamicStoreService].flatMap(
  ({ methods }) => methods,
);
const CALL = { signal: new AbortController().signal, store: "" };

const namesOf = (value: unknown) =>
  METHODS.filter(({ options }) => options[PAIRED_DEVICE_OPTION] === value).map(({ name }) => name);
const declaring = (pairedDevice: unknown) =>
  ({ pairedDevice, unary: (request: object) => Promise.resolve(request) }) as unknown as Endpoint;

test("each method of a node declares whether a paired device may call it", () => {
  const undeclared = METHODS.filter(
    ({ options }) => !["allow", "deny", "deny-phrase"].includes(options[PAIRED_DEVICE_OPTION] as string),
  );
  expect(
    undeclared.map(({ name }) => name),
    "add the option paired_device to these methods in daemon.proto",
  ).toEqual([]);
});

test("the methods that would outlast an unpairing are closed", () => {
  expect(namesOf("deny").sort()).toEqual([
    "AddDevice",
    "ConfirmPhrase",
    "CreatePerson",
    "DeleteAccount",
    "JoinAccount",
    "LinkDevice",
    "ListDevices",
    "NewPhrase",
    "PairDevice",
    "RecoverAccount",
    "RecoverStores",
    "RemoveDevice",
    "RenewAccount",
    "ReplacePhrase",
    "SaveAccount",
    "SetPush",
    "ShowPhrase",
    "UnlockCircles",
    "WebLink",
  ]);
  expect(namesOf("deny-phrase").sort()).toEqual(["CopyTeam", "CreateTeam", "Join", "JoinTeam"]);
});

test.each([undefined, "deny", "Allow", true])("a method that declares %s is refused", (value) => {
  expect(() => forPairedDevice(declaring(value))).toThrow("a paired device cannot do this");
});

test("deny-phrase refuses only a request with a phrase", async () => {
  const endpoint = forPairedDevice(declaring("deny-phrase"));
  expect(await endpoint.unary({ name: "flat" }, CALL)).toEqual({ name: "flat" });
  await expect(endpoint.unary({ phrase: "" }, CALL)).rejects.toMatchObject({ code: "permission-denied" });
});
