"""Uses etcd3gw, which reads each chunk of a watch as one message, at the port in the first argument."""
import sys

from etcd3gw.client import Etcd3Client

client = Etcd3Client(host="127.0.0.1", port=int(sys.argv[1]), api_path="/v3/")
lease = client.lease(60)
print(client.create("key", "x" * 200000, lease), client.create("key", "y"), lease.keys(), lease.refresh())
events, cancel = client.watch("key", start_revision=1)
print(len(next(events)["kv"]["value"]))
lease.revoke()
print(next(events)["type"])
cancel()
with client.lock("lock") as lock:
    print(lock.is_acquired(), client.lock("lock").acquire())
