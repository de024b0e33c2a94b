// Types texts again into yjs, as io.minidote.cli.bench.texts does into a sequence of Minidote. Each line
// it is told is the file of a trace; it answers with `typed` and six numbers, those of `Typing.type`, or
// with `failed` and why. Ends with its input.
//
// node --expose-gc typing.js

import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { gunzipSync } from 'node:zlib'
import * as Y from 'yjs'

// As long as the random names that yjs gives, but in the order of the authors: of what two write at one
// place the lesser name's comes first, as in the trace.
const FIRST_NAME = 2 ** 31

const author = (number) => {
  const doc = new Y.Doc()
  doc.clientID = FIRST_NAME + number
  return { doc, clock: [] }
}

const text = ({ doc }) => doc.getText('text')

// Yjs counts in units of UTF-16, the traces in characters: the same as long as there is none beyond.
const characters = (string) => {
  if (/[\ud800-\udfff]/.test(string)) {
    throw new Error('a character beyond the first 65,536, which a trace counts as one and yjs as two')
  }
  return string
}

// What everybody has sent so far, by author.
const hear = (reader, sent, upTo) => {
  upTo.forEach((count, other) => {
    for (let next = reader.clock[other] ?? 0; next < count; next++) {
      Y.applyUpdate(reader.doc, sent[other][next])
    }
    reader.clock[other] = Math.max(reader.clock[other] ?? 0, count)
  })
}

const type = (edits, authors, sent, all) => {
  authors.forEach((one, number) => {
    one.doc.on('update', (update, _origin, _doc, transaction) => {
      if (transaction.local) {
        sent[number].push(update)
        all.push(update)
      }
    })
  })
  const clocks = []
  for (const { agent = 0, parents = [], patches } of edits) {
    const one = authors[agent]
    parents.forEach((parent) => hear(one, sent, clocks[parent]))
    const into = text(one)
    for (const [at, deleted, inserted] of patches) {
      for (let i = 0; i < deleted; i++) {
        into.delete(at, 1)
      }
      for (let i = 0; i < inserted.length; i++) {
        into.insert(at + i, inserted[i])
      }
    }
    one.clock[agent] = sent[agent].length
    clocks.push([...one.clock].map((count) => count ?? 0))
  }
}

// The memory of arrays is given back a little after they are collected.
const live = async () => {
  for (let i = 0; i < 3; i++) {
    globalThis.gc()
    await new Promise((later) => setTimeout(later, 100))
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

// What nobody holds any more once it has returned, so that what is left in memory is the text.
const write = (trace) => {
  const authors = Array.from({ length: trace.numAgents ?? 1 }, (_, number) => author(number))
  const sent = authors.map(() => [])
  const all = []
  const began = performance.now()
  type(trace.txns, authors, sent, all)
  const typed = performance.now()
  const reader = author(authors.length)
  all.forEach((update) => Y.applyUpdate(reader.doc, update))
  const everything = sent.map((updates) => updates.length)
  authors.forEach((one) => hear(one, sent, everything))
  const heard = performance.now()
  for (const one of [...authors, reader]) {
    if (text(one).toString() !== trace.endContent) {
      throw new Error('somebody ends with another text than the trace')
    }
  }
  const bytes = all.reduce((sum, update) => sum + update.length, 0)
  return { reader, numbers: [typed - began, heard - typed, bytes] }
}

const measure = async (trace) => {
  const before = await live()
  const { reader, numbers } = write(trace)
  const inMemory = (await live()) - before
  const written = Y.encodeStateAsUpdate(reader.doc)
  const reading = performance.now()
  const again = author(-1)
  Y.applyUpdate(again.doc, written)
  const read = performance.now()
  if (text(again).toString() !== trace.endContent) {
    throw new Error('what was written is not what was read')
  }
  return [...numbers, inMemory, written.length, read - reading]
}

const typed = async (file) => {
  const trace = JSON.parse(gunzipSync(readFileSync(file)))
  trace.txns.forEach(({ patches }) => patches.forEach(([, , inserted]) => characters(inserted)))
  return measure(trace)
}

for await (const file of createInterface({ input: process.stdin })) {
  try {
    const numbers = await typed(file)
    console.log(`typed ${numbers.map((number) => number.toFixed(3)).join(' ')}`)
  } catch (failed) {
    console.log(`failed: ${failed.message}`)
  }
}
