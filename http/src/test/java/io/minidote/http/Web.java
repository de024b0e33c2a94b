package io.minidote.http;

import io.minidote.api.Minidote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/// Nodes in memory, each with an HTTP door, and a client.
final class Web implements AutoCloseable {

    /// @param json null where the body is none
    record Got(int status, HttpResponse<String> response, JsonNode json) {

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }
    }

    private final List<Minidote> nodes;
    private final List<HttpDoor> doors = new ArrayList<>();
    private final HttpClient client = HttpClient.newHttpClient();

    static Web of(String... names) {
        return of(HttpDoorOptions.at(0), names);
    }

    static Web of(HttpDoorOptions options, String... names) {
        return new Web(options, TestNodes.TABLES.start(List.of(names)));
    }

    static Web of(TestNodes layout, String... names) {
        return new Web(HttpDoorOptions.at(0), layout.start(List.of(names)));
    }

    private Web(HttpDoorOptions options, List<Minidote> nodes) {
        this.nodes = nodes;
        for (var node : nodes) {
            try {
                doors.add(HttpDoor.open(options, node.node()));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    Minidote node(int index) {
        return nodes.get(index);
    }

    HttpDoor door(int index) {
        return doors.get(index);
    }

    int port(int index) {
        return doors.get(index).address().getPort();
    }

    HttpClient client() {
        return client;
    }

    URI uri(int node, String path) {
        return URI.create("http://127.0.0.1:" + port(node) + path);
    }

    Got get(int node, String path, String... headers) {
        return ask(node, path, HttpRequest.Builder::GET, headers);
    }

    Got post(int node, String path, String body, String... headers) {
        return ask(node, path, request -> request.POST(BodyPublishers.ofString(body)), headers);
    }

    Got delete(int node, String path, String... headers) {
        return ask(node, path, HttpRequest.Builder::DELETE, headers);
    }

    Got send(int node, String method, String path, byte[] body, String... headers) {
        return ask(
                node,
                path,
                request -> request.method(method, BodyPublishers.ofByteArray(body)),
                headers);
    }

    private Got ask(
            int node, String path, UnaryOperator<HttpRequest.Builder> method, String... headers) {
        var request = method.apply(HttpRequest.newBuilder(uri(node, path)));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            var response = client.send(request.build(), BodyHandlers.ofString());
            var type = response.headers().firstValue("Content-Type").orElse("");
            return new Got(
                    response.statusCode(),
                    response,
                    type.contains("json") ? Json.MAPPER.readTree(response.body()) : Json.object());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    @Override
    public void close() {
        client.close();
        doors.forEach(HttpDoor::close);
        nodes.forEach(Minidote::close);
    }
}
