package io.minidote.benchmark.workload;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/// Steps of clients as RESP bytes. They are prepared in advance, so that sending them costs little.
public final class Steps {

    private final byte[] bytes;

    /// For each step and for the end: the bytes before it.
    private final int[] offsets;

    /// For each step and for the end: the requests before it.
    private final int[] requests;

    /// @param step the requests of a step by its number; a character of a word stands for one byte
    public Steps(int count, IntFunction<List<List<String>>> step) {
        offsets = new int[count + 1];
        requests = new int[count + 1];
        var text = new StringBuilder();
        for (var i = 0; i < count; i++) {
            var next = step.apply(i);
            for (var words : next) {
                text.append('*').append(words.size()).append("\r\n");
                for (var word : words) {
                    text.append('$')
                            .append(word.length())
                            .append("\r\n")
                            .append(word)
                            .append("\r\n");
                }
            }
            offsets[i + 1] = text.length();
            requests[i + 1] = requests[i] + next.size();
        }
        bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /// @param step a text for [#parse]
    public static Steps of(int count, IntFunction<String> step) {
        return new Steps(count, i -> parse(step.apply(i)));
    }

    /// Splits a step into requests at semicolons, and these into words at spaces.
    static List<List<String>> parse(String step) {
        var parsed = new ArrayList<List<String>>();
        for (var request : step.split(";", -1)) {
            parsed.add(Arrays.asList(request.strip().split(" ", -1)));
        }
        return parsed;
    }

    public int count() {
        return offsets.length - 1;
    }

    public ByteBuffer bytes(int from, int to) {
        return ByteBuffer.wrap(bytes, offsets[from], offsets[to] - offsets[from]);
    }

    public int requests(int from, int to) {
        return requests[to] - requests[from];
    }
}
