"""Uses locks and groups through OpenStack tooz, at the URL in the first argument, and prints what it sees."""
import sys
import threading

from tooz import coordination


def member(name):
    coordinator = coordination.get_coordinator(sys.argv[1], name)
    coordinator.start()
    return coordinator


def members():
    return sorted(name.decode() for name in ada.get_members(b"group").get())


ada, bob = member(b"ada"), member(b"bob")

held, wanted = ada.get_lock(b"lock"), bob.get_lock(b"lock")
print("first:", held.acquire(blocking=False))
print("second:", wanted.acquire(blocking=False))
ada.heartbeat()
waiter = threading.Thread(target=lambda: print("after waiting:", wanted.acquire(blocking=60)))
waiter.start()
held.release()
waiter.join()
print("first again:", held.acquire(blocking=False))
print("released:", wanted.release())

ada.create_group(b"group").get()
try:
    bob.create_group(b"group").get()
except coordination.GroupAlreadyExist:
    print("the group exists")
ada.join_group(b"group", {"cores": 2}).get()
bob.join_group(b"group").get()
print("members:", members())
ada.update_capabilities(b"group", {"cores": 4}).get()
print("capabilities:", bob.get_member_capabilities(b"group", b"ada").get())
bob.leave_group(b"group").get()
print("members:", members())
ada.stop()
bob.stop()
