"""The actor type Python for the tests of package sdk; peer.mjs has the same."""

import os
import sys
import time

import pawl


class Stopped(pawl.Failure):
    path = ""


class Python(pawl.Actor):
    count: int = 0

    def add(self, n: int):
        self.count += n
        return self.count

    @pawl.read_only
    def read_count(self):
        return self.count

    def hold(self, file: str):
        def until_it_exists(key):
            print("holding", flush=True)
            while not os.path.exists(file):
                time.sleep(0.01)
            return pawl.current().attempt

        return pawl.act(self, "hold", until_it_exists)

    def pass_on(self, route: list[str]):
        try:
            if not route:
                raise Stopped("the end")
            type(route[0], (Python,), {}).ref(self.id).pass_on(route[1:])
        except Stopped as e:
            e.path += "P"
            raise


pawl.serve(Python)
print("hosting", flush=True)
for n in range(1, int(sys.argv[1]) + 1) if sys.argv[1:] else ():
    assert Python.ref("own").add(1) == n, f"call {n} has not counted once"
    print(f"counted {n}.", flush=True)
pawl.wait()
