package io.minidote.benchmark.workload;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Synthetic vectors of length one. Like the embeddings of texts, they vary mostly in few
/// directions.
public final class Embeddings {

    public static final int QUESTIONS = 100;
    public static final int NEIGHBOURS = 10;

    private static final int DIMENSIONS = 1_536;
    private static final int DIRECTIONS = 24;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<float[]> directions =
            Stream.generate(this::noise).limit(DIRECTIONS).toList();
    private final List<float[]> questions = Stream.generate(this::next).limit(QUESTIONS).toList();
    private final List<float[]> stored;

    public Embeddings(int size) {
        stored = Stream.generate(this::next).limit(size).toList();
    }

    /// @param algorithm `HNSW` or `FLAT`; it also names the index
    public static List<String> definition(String algorithm) {
        return Catalogue.words(
                "FT.CREATE %s PREFIX 1 vector: SCHEMA group TAG v VECTOR %s 6 TYPE FLOAT32 DIM %d DISTANCE_METRIC COSINE",
                algorithm, algorithm, DIMENSIONS);
    }

    /// A group has a hundredth of them.
    public Steps writes() {
        return new Steps(
                stored.size(),
                i ->
                        List.of(
                                List.of(
                                        "HSET",
                                        "vector:" + i,
                                        "group",
                                        "g" + i % 100,
                                        "v",
                                        bytes(stored.get(i)))));
    }

    public List<String> search(String index, String filter, String options, int question) {
        return List.of(
                "FT.SEARCH",
                index,
                "%s=>[KNN %d @v $v%s]".formatted(filter, NEIGHBOURS, options),
                "NOCONTENT",
                "PARAMS",
                "2",
                "v",
                bytes(questions.get(question)),
                "DIALECT",
                "2");
    }

    public Steps searches(String index, String filter, String options) {
        return new Steps(QUESTIONS, i -> List.of(search(index, filter, options, i)));
    }

    /// The keys of the true neighbours.
    public List<String> nearest(int question) {
        var products =
                stored.stream()
                        .mapToDouble(each -> product(each, questions.get(question)))
                        .toArray();
        return IntStream.range(0, products.length)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -products[i]))
                .limit(NEIGHBOURS)
                .map(i -> "vector:" + i)
                .toList();
    }

    private float[] noise() {
        var vector = new float[DIMENSIONS];
        for (var i = 0; i < DIMENSIONS; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }

    private float[] next() {
        var vector = noise();
        for (var direction : directions) {
            var weight = (float) random.nextGaussian();
            for (var i = 0; i < DIMENSIONS; i++) {
                vector[i] += weight * direction[i];
            }
        }
        var length = (float) Math.sqrt(product(vector, vector));
        for (var i = 0; i < DIMENSIONS; i++) {
            vector[i] /= length;
        }
        return vector;
    }

    private static float product(float[] one, float[] other) {
        var sum = 0f;
        for (var i = 0; i < DIMENSIONS; i++) {
            sum += one[i] * other[i];
        }
        return sum;
    }

    private static String bytes(float[] vector) {
        var buffer = ByteBuffer.allocate(DIMENSIONS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        buffer.asFloatBuffer().put(vector);
        return new String(buffer.array(), StandardCharsets.ISO_8859_1);
    }
}
