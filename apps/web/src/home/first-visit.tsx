/** The home page of a device without stores: its name, and three ways to begin. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { problemText } from "../connection/call-problem.ts";
import { TextField } from "../inputs/text-field.tsx";
import { Lead } from "../parts/lead.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { NoStores } from "../stores/no-stores.tsx";
import { renameDevice } from "./rename-device.ts";

export function FirstVisit({ status }: { readonly status: daemon.NodeStatus }): ReactNode {
  const [typed, setTyped, forget] = useKept<string | null>("name.first", null);
  const name = typed ?? (status.name || status.hostName);
  const save = useMutation({
    mutationFn: async () => {
      if (name.trim() === "") throw new Error("Enter a name for this device.");
      if (name.trim() !== status.name) await renameDevice(name.trim());
    },
    onSuccess: forget,
  });
  return (
    <>
      <Lead note="Members of your teams see this name beside your changes. You can change it later.">
        What should others call this device?
      </Lead>
      <form
        className="device-name"
        onSubmit={(event) => {
          event.preventDefault();
          save.mutate();
        }}
      >
        <TextField
          label="Name of this device"
          value={name}
          onChange={(text) => {
            setTyped(text);
            save.reset();
          }}
          mistake={save.error === null ? undefined : problemText(save.error)}
        />
      </form>
      <NoStores before={(begin) => save.mutate(undefined, { onSuccess: begin })} />
    </>
  );
}
