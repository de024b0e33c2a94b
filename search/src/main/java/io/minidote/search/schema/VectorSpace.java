package io.minidote.search.schema;

import io.minidote.base.Bytes;
import io.minidote.json.JsonValue;
import java.nio.ByteOrder;

/// The options of a vector field.
///
/// @param hasGraph true for HNSW, false for FLAT
/// @param links `M`
public record VectorSpace(
        boolean hasGraph,
        Element element,
        int dimensions,
        Metric metric,
        int links,
        int efConstruction,
        int efRuntime) {

    public static final int MOST_DIMENSIONS = 32_768;

    public enum Metric {
        L2,
        IP,
        COSINE
    }

    public enum Element {
        FLOAT32(4),
        FLOAT64(8),
        FLOAT16(2),
        BFLOAT16(2),
        INT8(1),
        UINT8(1);

        private final int bytes;

        Element(int bytes) {
            this.bytes = bytes;
        }
    }

    static VectorSpace read(Arguments all) {
        var algorithm = all.keyword("vector similarity algorithm");
        if (!algorithm.equals("FLAT") && !algorithm.equals("HNSW")) {
            throw SearchException.invalid(
                    "Bad arguments for vector similarity algorithm: %s is not supported; use FLAT or HNSW",
                    algorithm);
        }
        var in = new Arguments(all.list("vector similarity number of parameters"));
        Element element = null;
        Metric metric = null;
        var dimensions = 0;
        var links = 16;
        var efConstruction = 200;
        var efRuntime = 64;
        while (in.hasNext()) {
            var name = in.keyword(algorithm);
            var option = "vector similarity " + algorithm + " index " + name;
            switch (name) {
                case "TYPE" -> element = in.oneOf(option, Element.class);
                case "DIM" -> dimensions = in.integer(option, 1, MOST_DIMENSIONS);
                case "DISTANCE_METRIC" -> metric = in.oneOf(option, Metric.class);
                case "M" -> links = in.integer(option, 1, 512);
                case "EF_CONSTRUCTION" -> efConstruction = in.integer(option, 1, 4_096);
                case "EF_RUNTIME" -> efRuntime = in.integer(option, 1, 1_000_000);
                case "EPSILON", "INITIAL_CAP", "BLOCK_SIZE" -> in.number(option);
                default ->
                        throw SearchException.invalid(
                                "Bad arguments for algorithm %s: %s", algorithm, name);
            }
        }
        if (element == null || dimensions == 0 || metric == null) {
            throw SearchException.invalid(
                    "Missing mandatory parameter: cannot create %s index without specifying %s argument",
                    algorithm,
                    element == null ? "TYPE" : dimensions == 0 ? "DIM" : "DISTANCE_METRIC");
        }
        return new VectorSpace(
                algorithm.equals("HNSW"),
                element,
                dimensions,
                metric,
                links,
                efConstruction,
                efRuntime);
    }

    /// Reads elements in little-endian order.
    ///
    /// @param subject begins the error
    public float[] decode(Bytes blob, String subject) {
        if (blob.length() != dimensions * element.bytes) {
            throw SearchException.invalid(
                    "%s blob size (%s) does not match index's expected size (%s).",
                    subject, blob.length(), dimensions * element.bytes);
        }
        var in = blob.asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        var vector = new float[dimensions];
        if (element == Element.FLOAT32) {
            in.asFloatBuffer().get(vector);
            return normalize(vector);
        }
        for (var i = 0; i < dimensions; i++) {
            vector[i] =
                    switch (element) {
                        case FLOAT32 -> in.getFloat();
                        case FLOAT64 -> (float) in.getDouble();
                        case FLOAT16 -> Float.float16ToFloat(in.getShort());
                        case BFLOAT16 -> Float.intBitsToFloat(in.getShort() << 16);
                        case INT8 -> in.get();
                        case UINT8 -> in.get() & 0xFF;
                    };
        }
        return normalize(vector);
    }

    public float[] decode(JsonValue array) {
        if (array.kind() != JsonValue.Kind.ARRAY || array.size() != dimensions) {
            throw SearchException.invalid(
                    "Invalid vector length. Expected %s, got %s", dimensions, array.size());
        }
        var vector = new float[dimensions];
        var elements = array.children();
        for (var i = 0; elements.next(); i++) {
            var value = elements.value();
            if (!value.kind().isNumber()) {
                throw SearchException.invalid("Invalid vector element at index %s", i);
            }
            vector[i] = value.number().floatValue();
        }
        return normalize(vector);
    }

    /// The cosine of two vectors of length 1 is their product.
    private float[] normalize(float[] vector) {
        var square = 0.0;
        for (double each : vector) {
            square += each * each;
        }
        // A product that overflows may be no number, and then has no order.
        if (!Double.isFinite(square) || metric == Metric.IP && square > Float.MAX_VALUE) {
            throw SearchException.invalid(
                    "Invalid vector: an element is not a number, or too large");
        }
        var length = (float) Math.min(Float.MAX_VALUE, Math.sqrt(square));
        if (metric == Metric.COSINE && length > 0) {
            for (var i = 0; i < vector.length; i++) {
                vector[i] /= length;
            }
        }
        return vector;
    }
}
