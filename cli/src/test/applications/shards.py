"""redis-py in cluster mode. ShardsTest runs it with the port of one shard."""

import sys

from redis.cluster import RedisCluster

client = RedisCluster(host="127.0.0.1", port=int(sys.argv[1]), decode_responses=True)
assert len(client.get_primaries()) == 3

keys = [f"py{i}" for i in range(30)]
pipeline = client.pipeline()
for key in keys:
    pipeline.set(key, key)
assert all(pipeline.execute())
assert client.mget_nonatomic(keys) == keys
assert set(client.scan_iter("py*")) == set(keys)

script = client.script_load("return redis.call('get', KEYS[1])")
assert [client.evalsha(script, 1, key) for key in keys] == keys

# The recipe of docs/scaling.md.
clocks = client.execute_command("MINIDOTE.CLOCK", "NODE", target_nodes=RedisCluster.PRIMARIES)
token = ",".join(clocks.values())
there = RedisCluster(host="127.0.0.1", port=int(sys.argv[2]), decode_responses=True)
there.execute_command("MINIDOTE.AFTER", token, 100_000, target_nodes=RedisCluster.PRIMARIES)
assert there.mget_nonatomic(keys) == keys
