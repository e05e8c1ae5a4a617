/** Lists the people of a store with their devices, and offers what this device may do to each. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { Identity } from "../parts/identity.tsx";
import { Menu, type MenuProps } from "../parts/menu.tsx";
import { memberName } from "../peers/member-name.ts";
import { MemberRow } from "../peers/member-row.tsx";
import { highestRole, isAtLeast, isOnlyOwningPerson } from "../peers/roles.ts";
import type { Standing } from "../peers/standing.ts";
import { countOf } from "../text/numbers.ts";
import { isOwn, peopleOf, type Person } from "./people.ts";

export type MemberAction = "why" | "role" | "remove" | "remove-device" | "hand-over" | "leave";

interface PeopleListProps {
  readonly peers: readonly daemon.Peer[];
  /** The other devices, problems first. */
  readonly standings: readonly Standing[];
  /** Whether the standings are up to date. */
  readonly isKnown: boolean;
  /** The role of this device; empty if it is not a member. */
  readonly role: string;
  readonly isRoot: boolean;
  readonly onAction: (action: MemberAction, peer: daemon.Peer) => void;
}

export function PeopleList(props: PeopleListProps): ReactNode {
  const { peers, standings, isKnown } = props;
  const people = peopleOf([...standings.map(({ peer }) => peer), ...peers.filter(({ self }) => self)]);
  const standingOf = new Map(isKnown ? standings.map((standing) => [standing.peer, standing]) : []);
  return (
    <ul className="rows" aria-label="Members">
      {people.map((person) => {
        const [first] = person.devices;
        if (!showsDevices(person))
          return (
            <MemberRow
              key={toHex(person.peer)}
              peer={first}
              standing={standingOf.get(first)}
              actions={[...check(first, props), ...personActions(person, props), ...leave(first, props)]}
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
                  personRole={highestRole(person.devices)}
                  standing={standingOf.get(peer)}
                  actions={[...check(peer, props), ...remove(peer, person, props), ...leave(peer, props)]}
                />
              ))}
            </ul>
          </li>
        );
      })}
    </ul>
  );
}

/** Another person who has only ever had one device needs only one row. */
function showsDevices({ name, devices }: Person): boolean {
  const [first] = devices;
  return first.person !== undefined && (devices.length > 1 || first.person.own || first.name !== name);
}

type Actions = MenuProps["items"];

function PersonRow({ person, actions }: { readonly person: Person; readonly actions: Actions }): ReactNode {
  const [first] = person.devices;
  return (
    <div className="row member-row">
      <span className="row-main">
        <Identity publicKey={person.peer} name={person.name} isSelf={isOwn(first)} />
      </span>
      <span className="row-meta member-facts">
        <span className="member-copy">
          {isOwn(first) && first.person?.hasPhrase === false ? (
            <span className="badge badge-plain">no recovery phrase</span>
          ) : null}
        </span>
        <span className="member-contact">{countOf(person.devices.length, "device")}</span>
        <span className="member-role">{highestRole(person.devices)}</span>
      </span>
      <span className="row-actions">
        <Menu label={`Actions for ${memberName(person)}`} items={actions} />
      </span>
    </div>
  );
}

function personActions({ devices }: Person, props: PeopleListProps): Actions {
  const { peers, role, onAction } = props;
  if (role === "") return [];
  const peer =
    devices.find(({ self }) => self) ?? devices.find((each) => each.role === highestRole(devices))!;
  const changeRole = { label: "Change role", onSelect: () => onAction("role", peer) };
  if (isOwn(peer)) return [isAtLeast(role, "writer") && !isOnlyOwningPerson(peers) && changeRole];
  const mayChange = devices.every(({ outranked }) => outranked) || mayUsePhrase(highestRole(devices), props);
  return [
    mayChange && changeRole,
    role === "owner" &&
      peer.person !== undefined && { label: "Hand over", onSelect: () => onAction("hand-over", peer) },
    mayChange && { label: "Remove", isDangerous: true, onSelect: () => onAction("remove", peer) },
  ];
}

function check(peer: daemon.Peer, { role, onAction }: PeopleListProps): Actions {
  return [role !== "" && !peer.self && { label: "Check the sync", onSelect: () => onAction("why", peer) }];
}

function remove(peer: daemon.Peer, { devices }: Person, props: PeopleListProps): Actions {
  if (props.role === "" || peer.self) return [];
  // The dialog explains what to do about an older device of one's own, even without a phrase.
  const isOffered =
    isOwn(peer) || peer.person?.removable === true || mayUsePhrase(highestRole(devices), props);
  const onSelect = (): void => props.onAction("remove-device", peer);
  return [isOffered && { label: "Remove the device", isDangerous: true, onSelect }];
}

function leave(peer: daemon.Peer, { role, isRoot, onAction }: PeopleListProps): Actions {
  const onSelect = (): void => onAction("leave", peer);
  return [peer.self && isRoot && role !== "" && { label: "Leave", isDangerous: true, onSelect }];
}

/** The recovery key may outrank a member of the same role that this device does not outrank. The node decides. */
function mayUsePhrase(theirRole: string, { peers, role }: PeopleListProps): boolean {
  const hasPhrase = peers.some(({ self, person }) => self && person?.hasPhrase === true);
  return hasPhrase && isAtLeast(role, "admin") && isAtLeast(role, theirRole);
}
