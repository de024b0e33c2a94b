import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.redis.RedisVectorStore;
import org.springframework.ai.vectorstore.redis.RedisVectorStore.MetadataField;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

/// The vector store of Spring AI writes at one replica, and searches at the other.
void main(String[] ports) {
    var one = store(ports[0]);
    one.add(List.of(
            new Document("a", "apple apple", Map.of("shelf", "fruit", "year", 2020)),
            new Document("b", "apple pie", Map.of("shelf", "cake", "year", 2024)),
            new Document("c", "rum", Map.of("shelf", "drinks", "year", 2022))));
    awaitReplication(ports[0]);
    var other = store(ports[1]);
    expect(List.of("a", "b"), ids(other, SearchRequest.builder().topK(2)));
    expect(List.of("a"), ids(other, SearchRequest.builder().similarityThreshold(0.999)));
    expect(List.of("b", "c"), ids(other, SearchRequest.builder().filterExpression("year > 2020")));
    expect(List.of("c"), ids(other, SearchRequest.builder().filterExpression("shelf in ['fruit', 'drinks'] && year != 2020")));
    var best = other.similaritySearch("rum").getFirst();
    expect(List.of("rum", "drinks"), List.of(best.getText(), best.getMetadata().get("shelf")));
    expect(List.of("b"), ids(other.searchByText("pie", "content")));
    expect(List.of("c"), ids(other.searchByRange("rum", 0.9)));
    expect(List.of(3L, 1L), List.of(other.count(), other.count("@shelf:{cake}")));

    other.delete("shelf == 'fruit'");
    awaitReplication(ports[1]);
    expect(List.of("b", "c"), ids(one, SearchRequest.builder()));
}

RedisVectorStore store(String port) {
    var client = RedisClient.builder()
            .hostAndPort("127.0.0.1", Integer.parseInt(port))
            .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())
            .build();
    var store = RedisVectorStore.builder(client, new Letters())
            .metadataFields(MetadataField.tag("shelf"), MetadataField.numeric("year"))
            .initializeSchema(true)
            .build();
    store.afterPropertiesSet();
    return store;
}

List<String> ids(RedisVectorStore store, SearchRequest.Builder request) {
    return ids(store.similaritySearch(request.query("apple").build()));
}

List<String> ids(List<Document> documents) {
    return documents.stream().map(Document::getId).toList();
}

void awaitReplication(String port) {
    try (var client = new Jedis("127.0.0.1", Integer.parseInt(port), 60_000)) {
        client.incr("mark");
        expect(1L, client.waitReplicas(1, 50_000));
    }
}

void expect(Object expected, Object found) {
    if (!expected.equals(found)) {
        throw new AssertionError("expected %s, found %s".formatted(expected, found));
    }
}

/// Counts letters, in place of a model.
record Letters() implements EmbeddingModel {
    @Override
    public EmbeddingResponse call(EmbeddingRequest request) {
        var texts = request.getInstructions();
        return new EmbeddingResponse(IntStream.range(0, texts.size())
                .mapToObj(i -> new Embedding(embed(new Document(texts.get(i))), i))
                .toList());
    }

    @Override
    public float[] embed(Document document) {
        var counts = new float[32];
        document.getText().chars().filter(Character::isLetter).forEach(letter -> counts[letter % 32]++);
        return counts;
    }
}
