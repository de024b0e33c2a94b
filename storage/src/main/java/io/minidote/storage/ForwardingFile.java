package io.minidote.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A file that acts on the writes to another file, and forwards the other calls.
public abstract class ForwardingFile implements DiskFile {

    protected final DiskFile file;

    protected ForwardingFile(DiskFile file) {
        this.file = file;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public int read(long at, ByteBuffer into) throws IOException {
        return file.read(at, into);
    }

    @Override
    public void sync() throws IOException {
        file.sync();
    }

    @Override
    public void uncache(long at, long length) {
        file.uncache(at, length);
    }

    @Override
    public void hurry() {
        file.hurry();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
