// Redis OM, LangChain and LangGraph write at one replica, and search at the other.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { after, test } from 'node:test';
import { Annotation, START, StateGraph } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { RedisVectorStore } from '@langchain/redis';
import { Repository, Schema } from 'redis-om';
import { cutOff, heal, here, there, together } from './replicas.js';

const url = (port) => `redis://127.0.0.1:${port}`;

// A client of the version of node-redis that a library depends on.
async function client(library, port) {
  const { createClient } = createRequire(createRequire(import.meta.url).resolve(library))('redis');
  const redis = await createClient({ url: url(port) }).connect();
  after(() => redis.disconnect());
  return redis;
}

// Counts letters, in place of a model.
const letters = (text) => [...'abcdefghijklmnopqrstuvwxyz'].map((letter) => text.split(letter).length - 1);
const embeddings = { embedQuery: async (text) => letters(text), embedDocuments: async (texts) => texts.map(letters) };

for (const dataStructure of ['JSON', 'HASH']) {
  test(`Redis OM finds entities in ${dataStructure}`, async () => {
    const schema = new Schema(`record-${dataStructure}`, {
      title: { type: 'text' },
      year: { type: 'number', sortable: true },
      genres: { type: 'string[]' },
      live: { type: 'boolean' },
      studio: { type: 'point' },
    }, { dataStructure });
    const one = new Repository(schema, await client('redis-om', here));
    const other = new Repository(schema, await client('redis-om', there));
    await one.createIndex();
    await one.save({ title: 'Blue Rivers', year: 1971, genres: ['folk', 'soft-rock'], live: false, studio: { longitude: 13.4, latitude: 52.5 } });
    await one.save({ title: 'Kind of Blue', year: 1959, genres: ['jazz'], live: true });
    await together();
    await other.createIndex();
    const years = async (search) => (await search.sortAscending('year').returnAll()).map((each) => each.year);
    const where = (field) => other.search().where(field);
    assert.deepEqual(await years(where('title').matches('blue')), [1959, 1971]);
    assert.deepEqual(await years(where('title').matches('river')), [1971]);
    assert.deepEqual(await years(where('title').matches('kimd', { fuzzyMatching: true })), [1959]);
    assert.deepEqual(await years(where('genres').contains('soft-rock')), [1971]);
    assert.deepEqual(await years(where('live').is.true().and('year').not.between(1960, 1980)), [1959]);
    assert.deepEqual(await years(where('studio').inRadius((circle) => circle.origin(13, 52).radius(100).km)), [1971]);
    assert.equal((await other.search().returnAllIds()).length, 2);
    await other.dropIndex();
  });
}

test('the vector store of LangChain finds neighbours, and keeps the documents of both sides if they have keys', async () => {
  const store = async (port) => new RedisVectorStore(embeddings, { redisClient: await client('@langchain/redis', port), indexName: 'notes' });
  const [one, other] = [await store(here), await store(there)];
  // The library escapes quotes and colons, so only blanks separate the words of metadata.
  const note = (pageContent, shelf) => ({ pageContent, metadata: { place: `the ${shelf} shelf` } });
  const found = async (...words) => (await other.similaritySearch(...words)).map((each) => each.pageContent);
  await one.addDocuments([note('apple', 'fruit'), note('rum', 'drinks')]);
  await together();
  await other.addDocuments([note('apple pie', 'cake')]);
  assert.deepEqual(await found('apples', 5), ['apple', 'apple pie', 'rum']);
  assert.deepEqual(await found('apples', 1, ['cake', 'drinks']), ['apple pie']);

  await cutOff();
  await one.addDocuments([note('zoo', 'trips')], { keys: ['doc:notes:zoo'] });
  await other.addDocuments([note('zoom', 'trips')], { keys: ['doc:notes:zoom'] });
  await heal();
  assert.deepEqual(await found('zoo', 2), ['zoo', 'zoom']);
  await other.delete({ deleteAll: true });
  assert.equal(await other.checkIndexExists(), false);
});

test('a thread of LangGraph continues at the other replica', async () => {
  const State = Annotation.Root({ said: Annotation({ reducer: (all, more) => all.concat(more), default: () => [] }) });
  async function agent(port) {
    const checkpointer = await RedisSaver.fromUrl(url(port));
    after(() => checkpointer.end());
    return new StateGraph(State).addNode('count', ({ said }) => ({ said: [said.length] })).addEdge(START, 'count').compile({ checkpointer });
  }
  const thread = { configurable: { thread_id: 'chat-1' } };
  await (await agent(here)).invoke({ said: ['hello'] }, thread);
  await together();
  const other = await agent(there);
  assert.deepEqual((await other.invoke({ said: ['again'] }, thread)).said, ['hello', 1, 'again', 3]);
  const steps = [];
  for await (const state of other.getStateHistory(thread)) steps.push(state.metadata.step);
  assert.deepEqual(steps.sort((a, b) => a - b), [-1, 0, 1, 2, 3, 4]);
});

test('the store of LangGraph replaces an item, and finds it by its vector', async () => {
  async function store(port) {
    const opened = await RedisStore.fromConnString(url(port), { index: { dims: 26, embed: embeddings, fields: ['text'] } });
    after(() => opened.close());
    return opened;
  }
  const [one, other] = [await store(here), await store(there)];
  await one.put(['users', 'ann'], 'food', { text: 'kiwi' });
  await one.put(['users', 'ann'], 'food', { text: 'apple pie' });
  await one.put(['users', 'ann'], 'drink', { text: 'rum' });
  await together();
  assert.deepEqual((await other.get(['users', 'ann'], 'food')).value, { text: 'apple pie' });
  assert.equal((await other.search(['users'])).length, 2);
  assert.equal((await other.search(['users'], { query: 'apples', limit: 1 }))[0].key, 'food');
});
