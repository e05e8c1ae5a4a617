/**
 * The version of etcd whose API a member offers. Clients use it to detect features: kube-apiserver requests
 * watch progress, and so reads from its cache, only from 3.4.31 or 3.5.13 on.
 */
export const ETCD_VERSION = "3.6.5";

/** The same without its patch number, as etcd reports the version of a cluster and of its storage. */
export const ETCD_CLUSTER_VERSION = "3.6.0";
