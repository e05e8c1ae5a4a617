import { KvStoreClient } from "@lattice/kvstore/client";
import { describe, expect, test } from "vitest";
import { failureOf } from "../../../../test/harness/failure-of.ts";
import { connect, idText, methodsOfStore } from "../src/index.ts";
import { WAYS } from "./connections.ts";

describe.each(WAYS)("a client $way", ({ clientOf }) => {
  test.each([
    [
      5,
      "create: the request must be an object such as { name, type, parent, windowMs, encrypt, inAccount }, not a number",
    ],
    [{ name: 5 }, "create: name must be a string, not a number"],
    [{ name: ["a"] }, "create: name must be a string, not an Array"],
  ])("says what is wrong with the request %j", async (request, message) => {
    const client = await clientOf({ store: { create: async () => ({}) } });
    expect(await failureOf(client.store.create(request as never))).toMatchObject({
      name: "LatticeError",
      code: "invalid-argument",
      message,
    });
  });

  test("accepts a call without a request", async () => {
    const client = await clientOf({ node: { getStatus: async () => ({ name: "ada" }) } });
    expect((await client.node.getStatus(undefined as never)).name).toBe("ada");
  });

  test("reaches a store by its id as bytes", async () => {
    const stores: string[] = [];
    const client = await clientOf({
      dynamic: {
        call: async ({ store }) => {
          stores.push(store);
          return {};
        },
      },
    });
    const id = Uint8Array.from({ length: 16 }, (_, at) => at);
    await methodsOfStore(client, { store: id, service: KvStoreClient }).count({});
    expect(stores).toEqual(["00010203-0405-0607-0809-0a0b0c0d0e0f"]);
    expect(idText(id)).toBe(stores[0]);
  });

  test("says that keys are bytes", async () => {
    const { put, get } = methodsOfStore(await clientOf({}), { store: "notes", service: KvStoreClient });
    const message = "get: key must be a Uint8Array, not a string";
    expect(await failureOf(get({ key: "city" as never }))).toMatchObject({
      code: "invalid-argument",
      message,
    });
    expect((await failureOf(put({ if: "none" as never }))).message).toBe(
      "put: if must be an array, not a string",
    );
  });
});

test.each([
  [undefined, undefined, "the client of methodsOfStore: dynamic must be an object"],
  [{}, {}, "the client of methodsOfStore: dynamic must be an object, not undefined"],
  [
    { dynamic: {} },
    undefined,
    "methodsOfStore needs an object with options such as { service }, not undefined",
  ],
  [{ dynamic: {} }, { store: "notes" }, "methodsOfStore: service must be a function, not undefined"],
  [{ dynamic: {} }, { service: KvStoreClient }, "store must be the name or id of a store, not undefined"],
])("methodsOfStore(%j, %j) says what is wrong", (client, options, message) => {
  expect(() => methodsOfStore(client as never, options as never)).toThrow(message);
});

test("connect says what is wrong with its path", async () => {
  const error = await failureOf(connect(undefined as never));
  expect(error).toMatchObject({
    code: "invalid-argument",
    message: "the path of the socket must be a string, not undefined",
  });
});
