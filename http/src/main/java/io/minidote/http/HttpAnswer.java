package io.minidote.http;

/// The answer to a request: a [Reply], or a [HttpFeed], which lasts until the client disconnects.
sealed interface HttpAnswer permits Reply, HttpFeed {}
