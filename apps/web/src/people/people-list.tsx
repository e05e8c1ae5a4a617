/** Lists the people of a store with their devices, and offers what this device may do to each. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { Identity } from "../parts/identity.tsx";
import { Menu, type MenuProps } from "../parts/menu.tsx";
import { memberName } from "../peers/member-name.ts";
import { MemberRow } from "../peers/member-row.tsx";
import { isAtLeast } from "../peers/roles.ts";
import type { Standing } from "../peers/standing.ts";
import { countOf } from "../text/numbers.ts";
import type { Person } from "./people.ts";

export type MemberAction = "why" | "role" | "remove" | "remove-device" | "hand-over" | "leave";

interface PeopleListProps {
  readonly people: readonly Person[];
  /** The other devices, problems first. */
  readonly standings: readonly Standing[];
  /** Whether the standings are up to date. */
  readonly isKnown: boolean;
  /** The role of this device; empty if it is not a member. */
  readonly role: string;
  readonly isRoot: boolean;
  readonly onAction: (action: MemberAction, peer: daemon.Peer, person: Person) => void;
}

export function PeopleList(props: PeopleListProps): ReactNode {
  const { people, standings, isKnown } = props;
  const byKey = new Map(isKnown ? standings.map((standing) => [toHex(standing.peer.peer), standing]) : []);
  const standingOf = ({ peer }: daemon.Peer): Standing | undefined => byKey.get(toHex(peer));
  return (
    <ul className="rows" aria-label="Members">
      {inOrderOf(standings, people).map((person) => {
        const first = person.devices[0]!;
        if (!showsDevices(person))
          return (
            <MemberRow
              key={toHex(person.peer)}
              peer={first}
              standing={standingOf(first)}
              actions={[
                ...check(first, person, props),
                ...personActions(person, props),
                ...leave(first, person, props),
              ]}
            />
          );
        return (
          <li key={toHex(person.peer)} className="person">
            <PersonRow person={person} actions={personActions(person, props)} />
            <ul aria-label={`Devices of ${memberName(person)}`}>
              {person.devices.map((peer) => (
                <MemberRow
                  key={toHex(peer.peer)}
                  peer={peer}
                  personRole={person.role}
                  standing={standingOf(peer)}
                  actions={[
                    ...check(peer, person, props),
                    ...remove(peer, person, props),
                    ...leave(peer, person, props),
                  ]}
                />
              ))}
            </ul>
          </li>
        );
      })}
    </ul>
  );
}

/** Returns the present people. Each has the place of its first device, and this device comes last. */
function inOrderOf(standings: readonly Standing[], people: readonly Person[]): Person[] {
  const places = new Map(standings.map(({ peer }, at) => [toHex(peer.peer), at]));
  const byPlace = (a: daemon.Peer, b: daemon.Peer): number =>
    (places.get(toHex(a.peer)) ?? places.size) - (places.get(toHex(b.peer)) ?? places.size);
  return people
    .filter(({ devices }) => devices.length > 0)
    .map((person) => ({ ...person, devices: person.devices.toSorted(byPlace) }))
    .sort((a, b) => byPlace(a.devices[0]!, b.devices[0]!));
}

/** Another person who has only ever had one device needs only one row. */
function showsDevices({ name, devices, own }: Person): boolean {
  const first = devices[0]!;
  return first.person !== undefined && (devices.length > 1 || own || first.name !== name);
}

type Actions = MenuProps["items"];

function PersonRow({ person, actions }: { readonly person: Person; readonly actions: Actions }): ReactNode {
  return (
    <div className="row member-row">
      <span className="row-main">
        <Identity publicKey={person.peer} name={person.name} isSelf={person.own} />
      </span>
      <span className="row-meta member-facts">
        <span className="member-copy">
          {person.own && person.devices[0]!.person?.hasPhrase === false ? (
            <span className="badge badge-plain">no recovery phrase</span>
          ) : null}
        </span>
        <span className="member-contact">{countOf(person.devices.length, "device")}</span>
        <span className="member-role">{person.role}</span>
      </span>
      <span className="row-actions">
        <Menu label={`Actions for ${memberName(person)}`} items={actions} />
      </span>
    </div>
  );
}

function personActions(person: Person, props: PeopleListProps): Actions {
  const { role, onAction } = props;
  const { devices } = person;
  if (role === "") return [];
  const peer =
    devices.find(({ self }) => self) ?? devices.find((each) => each.role === person.role) ?? devices[0]!;
  const select = (action: MemberAction) => (): void => onAction(action, peer, person);
  const changeRole = { label: "Change role", onSelect: select("role") };
  if (person.own) return [isAtLeast(role, "writer") && !person.onlyOwner && changeRole];
  const mayChange = devices.every(({ outranked }) => outranked) || mayUsePhrase(person, props);
  return [
    mayChange && changeRole,
    role === "owner" && peer.person !== undefined && { label: "Hand over", onSelect: select("hand-over") },
    mayChange && { label: "Remove", isDangerous: true, onSelect: select("remove") },
  ];
}

function check(peer: daemon.Peer, person: Person, { role, onAction }: PeopleListProps): Actions {
  const onSelect = (): void => onAction("why", peer, person);
  return [role !== "" && !peer.self && { label: "Check the sync", onSelect }];
}

function remove(peer: daemon.Peer, person: Person, props: PeopleListProps): Actions {
  if (props.role === "" || peer.self) return [];
  // The dialog explains what to do about an older device of one's own, even without a phrase.
  const isOffered = person.own || peer.person?.removable === true || mayUsePhrase(person, props);
  const onSelect = (): void => props.onAction("remove-device", peer, person);
  return [isOffered && { label: "Remove the device", isDangerous: true, onSelect }];
}

function leave(peer: daemon.Peer, person: Person, { role, isRoot, onAction }: PeopleListProps): Actions {
  const onSelect = (): void => onAction("leave", peer, person);
  return [peer.self && isRoot && role !== "" && { label: "Leave", isDangerous: true, onSelect }];
}

/** The recovery key may outrank a member of the same role that this device does not outrank. The node decides. */
function mayUsePhrase(other: Person, { people, role }: PeopleListProps): boolean {
  const hasPhrase = people.find(({ own }) => own)?.devices[0]?.person?.hasPhrase === true;
  return hasPhrase && isAtLeast(role, "admin") && isAtLeast(role, other.role);
}
