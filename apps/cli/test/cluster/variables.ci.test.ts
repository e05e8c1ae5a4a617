/** The `LATTICE_…` variables that the commands of an operator accept. */
import { describe, expect, test } from "vitest";
import { readInvocation } from "../../src/line/invocation.ts";
import type { Environment } from "../../src/world.ts";

function read(line: string, env: Environment): string {
  return readInvocation(line.split(" "), { env, isTerminal: false }).mode;
}

describe.each(["cluster start", "cluster del k", "keeper", "keeper --data d verify"])(
  "lattice %s",
  (line) => {
    test.each([
      ["LATTICE_ENDPOINT", "did you mean LATTICE_ENDPOINTS? Correct or unset it"],
      ["LATTICE_KEEPER_DATABSE", "did you mean LATTICE_KEEPER_DATABASE? Correct or unset it"],
      ["LATTICE_CERT_FILE", "unset it, and see --help for a flag"],
      ["LATTICE_KEEPER_PORT", "unset it, and see --help for a flag"],
    ])("refuses %s", (name, advice) => {
      expect(() => read(line, { [name]: "7420" })).toThrow(`${name} is not a known variable; ${advice}`);
    });

    test("accepts the variables of Kubernetes, other commands and tests, and empty ones", () => {
      const ofService = [
        "SERVICE_HOST",
        "SERVICE_PORT",
        "SERVICE_PORT_PEER",
        "PORT",
        "PORT_2379_TCP",
        "PORT_7_UDP_ADDR",
      ];
      const names = [
        ...["", "CLIENT_", "KEEPER_"].flatMap((service) => ofService.map((name) => service + name)),
        ...["DATA", "LOG_FORMAT", "FROM_USER", "PORT_MAPPING", "PREVIOUS_RELEASE", "TEST_SEED"],
      ];
      const env = Object.fromEntries(names.map((name) => [`LATTICE_${name}`, "tcp://10.0.0.1:2379"]));
      expect(read(line, { ...env, LATTICE_OTHER: "" })).toBe("one-shot");
    });
  },
);

test("help works beside an unknown variable", () => {
  expect(read("cluster start --help", { LATTICE_OTHER: "x" })).toBe("one-shot");
});
