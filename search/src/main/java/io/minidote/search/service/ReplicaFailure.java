package io.minidote.search.service;

import io.minidote.replica.Response;

/// The replica has not carried out a request. Each API puts the response into its own words.
public final class ReplicaFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient Response response;

    ReplicaFailure(Response response) {
        super(response.toString(), null, false, false);
        this.response = response;
    }

    public Response response() {
        return response;
    }
}
