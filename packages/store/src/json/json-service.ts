/** The service of a JSON store. It is not generated, because servers route by its name, so each type needs its own. */
import { MessageType, ScalarType } from "@protobuf-ts/runtime";
import { ServiceType, type ServerStreamingCall, type UnaryCall } from "@protobuf-ts/runtime-rpc";
import type { ServiceClass } from "../methods.ts";

/** Both texts are JSON. */
export interface JsonClient {
  submit(input: { op: string }): UnaryCall<{ op: string }, object>;
  read(input: object): UnaryCall<object, { value: string }>;
  watch(input: object): ServerStreamingCall<object, { value: string }>;
}

const PACKAGE = "lattice.json.v1";

export function jsonService(type: string): {
  service: ServiceClass<JsonClient>;
  payload: MessageType<{ op: string }>;
} {
  const payload = messageOf("Operation", { name: "op", form: "object" });
  const value = messageOf("Value", { name: "value", form: "value" });
  const empty = new MessageType(`${PACKAGE}.Empty`, []);
  const about = (text: string) => ({ options: { "lattice.options.v1.summary": text } });
  const name = `Json:${type}`.replace(/[:-]+(.?)/g, (_, letter: string) => letter.toUpperCase());
  class Service extends ServiceType {
    constructor() {
      super(`${PACKAGE}.${name}`, [
        { name: "Submit", I: payload, O: empty, ...about("Write an operation") },
        { name: "Read", I: empty, O: value, ...about("Show the value") },
        {
          name: "Watch",
          I: empty,
          O: value,
          serverStreaming: true,
          ...about("Show the value, and again after each change"),
        },
      ]);
    }
  }
  // `defineStore` reads only the description from the class.
  return { service: Service as unknown as ServiceClass<JsonClient>, payload };
}

function messageOf<Name extends string>(
  message: string,
  { name, form }: { name: Name; form: string },
): MessageType<Record<Name, string>> {
  return new MessageType(`${PACKAGE}.${message}`, [
    { no: 1, name, kind: "scalar", T: ScalarType.STRING, options: { "lattice.options.v1.json": form } },
  ]);
}
