/// Search for programs that embed Minidote. Start reading at [io.minidote.search.Search].
package io.minidote.search;
