"""redis-py and RedisVL write at one replica, and search at the other. Arguments: the two ports."""

import sys

import numpy
import redis
from redis.commands.search import reducers
from redis.commands.search.aggregation import AggregateRequest, Asc
from redis.commands.search.field import GeoField, NumericField, TagField, TextField
from redis.commands.search.index_definition import IndexDefinition
from redis.commands.search.query import NumericFilter, Query
from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import MessageHistory
from redisvl.index import SearchIndex
from redisvl.query import AggregateHybridQuery, CountQuery, FilterQuery, TextQuery, VectorQuery, VectorRangeQuery
from redisvl.query.filter import Num, Tag, Text
from redisvl.utils.vectorize import CustomVectorizer

here, there = (redis.Redis("127.0.0.1", int(port)) for port in sys.argv[1:])


def expect(found, expected):
    assert found == expected, f"expected {expected}, found {found}"


def replicate():
    here.incr("mark")
    expect(here.wait(1, 50_000), 1)


def letters(text, **_):
    """Counts letters, in place of a model."""
    return [float(text.count(letter)) for letter in "abcdefghijklmnopqrstuvwxyz"]


def redis_py():
    fields = [TextField("title"), TagField("shelf"), NumericField("price", sortable=True), GeoField("shop")]
    here.ft("goods").create_index(fields, definition=IndexDefinition(prefix=["good:"]))
    here.hset("good:1", mapping={"title": "running shoes", "shelf": "sport", "price": 80, "shop": "13.4,52.5"})
    here.hset("good:2", mapping={"title": "a shirt for runs", "shelf": "sport", "price": 20, "shop": "2.35,48.85"})
    here.hset("good:3", mapping={"title": "garden shoes", "shelf": "garden", "price": 30})
    replicate()
    goods = there.ft("goods")
    expect(int(goods.info()["num_docs"]), 3)
    expect([each.price for each in goods.search(Query("run").sort_by("price")).docs], ["20", "80"])
    expect([each.id for each in goods.search(Query("shoes").add_filter(NumericFilter("price", 0, 50))).docs], ["good:3"])
    expect([each.id for each in goods.search("@shop:[13 52 100 km]").docs], ["good:1"])
    sums = AggregateRequest("*").group_by("@shelf", reducers.sum("@price").alias("sum")).sort_by(Asc("@sum"))
    expect(goods.aggregate(sums).rows, [[b"shelf", b"garden", b"sum", b"30"], [b"shelf", b"sport", b"sum", b"100"]])
    reply = redis.Redis("127.0.0.1", int(sys.argv[2]), protocol=3, decode_responses=True).ft("goods").search("@shelf:{garden}")
    expect((reply["total_results"], reply["results"][0]["extra_attributes"]["price"]), (1, "30"))


def redis_vl(storage, algorithm):
    fields = [
        {"name": "text", "type": "text"},
        {"name": "shelf", "type": "tag", "attrs": {"index_missing": True}},
        {"name": "year", "type": "numeric"},
        {"name": "vector", "type": "vector", "attrs": {"dims": 26, "algorithm": algorithm, "distance_metric": "cosine"}},
    ]
    one = SearchIndex.from_dict({"index": {"name": storage, "prefix": storage, "storage_type": storage}, "fields": fields}, redis_client=here)
    one.create()
    notes = [{"text": "apple", "shelf": "fresh-fruit", "year": 2020}, {"text": "apple pie", "shelf": "cake", "year": 2024}, {"text": "rum", "year": 2022}]
    stored = (lambda vector: vector) if storage == "json" else (lambda vector: numpy.array(vector, "float32").tobytes())
    one.load([note | {"vector": stored(letters(note["text"]))} for note in notes])
    replicate()
    other = SearchIndex.from_existing(storage, redis_client=there)

    def texts(query):
        return [each["text"] for each in other.query(query)]

    apple = letters("apple")
    expect(texts(VectorQuery(apple, "vector", ["text"], num_results=2)), ["apple", "apple pie"])
    expect(texts(VectorQuery(apple, "vector", ["text"], Tag("shelf") != "fresh-fruit")), ["apple pie", "rum"])
    expect(texts(VectorRangeQuery(apple, "vector", ["text"], Num("year") > 2020, distance_threshold=0.5)), ["apple pie"])
    expect(texts(FilterQuery(Tag("shelf").is_missing(), ["text"])), ["rum"])
    expect(texts(TextQuery("pie apple", "text", return_fields=["text"], stopwords=None)), ["apple pie", "apple"])
    expect(texts(AggregateHybridQuery("pie", "text", apple, "vector", return_fields=["text"], stopwords=None)), ["apple pie", "apple", "rum"])
    expect(other.query(CountQuery(Text("text") % "app*")), 2)
    other.delete(drop=True)
    expect((other.exists(), there.keys(storage + ":*")), (False, []))


def extensions():
    SemanticCache("answers", vectorizer=CustomVectorizer(letters), redis_client=here).store("capital of france", "Paris")
    MessageHistory("chat", session_tag="ann", redis_client=here).store("hello", "good day")
    replicate()
    cache = SemanticCache("answers", vectorizer=CustomVectorizer(letters), redis_client=there)
    expect([hit["response"] for hit in cache.check("capitol of france")], ["Paris"])
    expect(cache.check("rum"), [])
    expect(MessageHistory("chat", session_tag="ann", redis_client=there).get_recent(as_text=True), ["hello", "good day"])


redis_py()
redis_vl("hash", "hnsw")
redis_vl("json", "flat")
extensions()
