// JSON documents by node-redis, in both protocols, and by Redis OM.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { createClient } from 'redis';
import { EntityId, Repository, Schema } from 'redis-om';
import { here, there, together } from './replicas.js';

async function client(port, RESP = 2) {
  const redis = await createClient({ socket: { host: '127.0.0.1', port }, RESP }).connect();
  after(() => redis.destroy());
  return redis;
}

for (const protocol of [2, 3]) {
  test(`every JSON call of node-redis works in RESP${protocol}`, async () => {
    const { json } = await client(here, protocol);
    const [key, other] = [`doc:${protocol}`, `other:${protocol}`];
    const results = [
      [json.set(key, '$', { name: 'Zoë 🛒', n: 1, on: false, list: [1] }, { NX: true }), 'OK'],
      [json.set(key, '$', {}, { NX: true }), null],
      [json.mSet([{ key: other, path: '$', value: { n: 7 } }, { key, path: '$.more', value: { a: 1 } }]), 'OK'],
      [json.merge(key, '$.more', { a: null, b: 2 }), 'OK'],
      [json.get(key, { path: '$.more' }), [{ b: 2 }]],
      [json.get(key, { path: ['.n', '.on'] }), { '.n': 1, '.on': false }],
      [json.mGet([key, other, 'missing'], '$.n'), [[1], [7], null]],
      [json.type(key, { path: '$.n' }), ['integer']],
      [json.numIncrBy(key, '$.n', 2), [3]],
      [json.numMultBy(key, '$.n', 1.5), [4.5]],
      [json.toggle(key, '$.on'), [1]],
      [json.strAppend(key, '!', { path: '$.name' }), [10]],
      [json.strLen(key, { path: '$.name' }), [10]],
      [json.arrAppend(key, '$.list', 'b', { c: 3 }), [3]],
      [json.arrInsert(key, '$.list', 0, null), [4]],
      [json.arrIndex(key, '$.list', 'b'), [2]],
      [json.arrPop(key, { path: '$.list' }), [{ c: 3 }]],
      [json.arrTrim(key, '$.list', 1, 1), [1]],
      [json.arrLen(key, { path: '$.list' }), [1]],
      [json.objKeys(key), ['name', 'n', 'on', 'list', 'more']],
      [json.objLen(key), 5],
      [json.debugMemory(key).then((bytes) => bytes > 0), true],
      [json.clear(key, { path: '$.more' }), 1],
      [json.del(key, { path: '$.list' }), 1],
      [json.forget(other), 1],
      [json.get(key), { name: 'Zoë 🛒!', n: 4.5, on: true, more: {} }],
    ];
    assert.deepEqual(await Promise.all(results.map(([got]) => got)), results.map(([, expected]) => expected));
  });
}

test('Redis OM saves, fetches, expires and removes by id, and searches', async () => {
  const schema = new Schema('album', {
    title: { type: 'text' },
    year: { type: 'number' },
    genres: { type: 'string[]' },
    released: { type: 'date' },
    label: { type: 'string', path: '$.publisher.name' },
  });
  const redis = await client(here);
  const [one, other] = [new Repository(schema, redis), new Repository(schema, await client(there))];
  const album = { title: 'Blue', year: 1971, genres: ['folk'], released: new Date('1971-06-22'), publisher: { name: 'Reprise' } };
  const id = (await one.save(album))[EntityId];
  await one.expire(id, 3600);
  await together();
  const fetched = await other.fetch(id);
  assert.deepEqual(Object.fromEntries(Object.entries(fetched)), album);
  await other.save(Object.assign(fetched, { year: 1972 }));
  await together();
  assert.equal((await one.fetch(id)).year, 1972);
  assert.ok(await redis.ttl(`album:${id}`) > 0);
  await one.createIndex();
  assert.deepEqual(await one.search().where('year').eq(1972).returnAllIds(), [id]);
  await one.remove(id);
  assert.deepEqual(Object.keys(await one.fetch(id)), []);
});
