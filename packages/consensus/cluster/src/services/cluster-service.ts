/** etcd's Cluster service, which lists and changes the members. */
import { etcdserverpb } from "@lattice/etcd-proto";
import type { CallContext } from "@lattice/grpc-front";
import type { AuthGate } from "../auth/auth-gate.ts";
import type { MemberPort, ServiceMethods } from "./member-port.ts";
import { unaryMethodsOf } from "./unary-method.ts";

const method = unaryMethodsOf("etcdserverpb.Cluster");

type Member = etcdserverpb.Member;

/** Changes of the members, callable at any member. The methods reject with an `EtcdError`. */
export interface MemberChanges {
  add(peerUrls: readonly string[], isLearner: boolean): Promise<Member>;
  remove(id: bigint): Promise<void>;
  update(id: bigint, peerUrls: readonly string[]): Promise<void>;
  promote(id: bigint): Promise<void>;
}

export interface ClusterServiceOptions {
  readonly member: MemberPort;
  readonly gate: AuthGate;
  readonly changes: MemberChanges;
  /** The members that this member knows. */
  readonly members: () => Member[];
}

export function* clusterService(options: ClusterServiceOptions): ServiceMethods {
  const { member, gate, changes, members } = options;
  const pb = etcdserverpb;
  const all = () => ({ header: headerOf(member), members: members() });
  const admit = async (call: CallContext) => {
    member.admit(call);
    await gate.admitAdministrator(call);
  };

  yield method("MemberAdd", pb.MemberAddRequest, pb.MemberAddResponse, async (request, call) => {
    await admit(call);
    const added = await changes.add(request.peerURLs, request.isLearner);
    return { ...all(), member: added };
  });
  yield method("MemberRemove", pb.MemberRemoveRequest, pb.MemberRemoveResponse, async ({ id }, call) => {
    await admit(call);
    await changes.remove(id);
    return all();
  });
  yield method("MemberUpdate", pb.MemberUpdateRequest, pb.MemberUpdateResponse, async (request, call) => {
    await admit(call);
    await changes.update(request.id, request.peerURLs);
    return all();
  });
  yield method("MemberPromote", pb.MemberPromoteRequest, pb.MemberPromoteResponse, async ({ id }, call) => {
    await admit(call);
    await changes.promote(id);
    return all();
  });
  yield method("MemberList", pb.MemberListRequest, pb.MemberListResponse, async ({ linearizable }, call) => {
    member.admit(call);
    await gate.admitKnown(call);
    if (linearizable) await member.readBarrier(call);
    return all();
  });
}

/** As in etcd, answers about members have no revision. */
function headerOf(member: MemberPort): etcdserverpb.ResponseHeader {
  return { ...member.header(), revision: 0n };
}
