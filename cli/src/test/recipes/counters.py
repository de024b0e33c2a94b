"""The load of ClientsPageTest, which describes its output."""

import os
import time
from threading import Thread

from recipe import db


def count(own, other):
    for _ in range(20_000):
        try:
            line = f"count {own} {db.incr(own)} {int(db.get(own) or 0)} {int(db.get(other) or 0)}"
        except Exception as error:
            line = f"failed {own} {error!r}"
        os.write(1, f"{line}\n".encode())
        time.sleep(0.03)


for worker in range(4):
    Thread(target=count, args=(f"redis-py:{worker}", f"redis-py:{worker ^ 1}")).start()
