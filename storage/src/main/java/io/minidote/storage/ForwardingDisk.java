package io.minidote.storage;

import java.io.IOException;
import java.util.List;

/// A folder that acts on some calls to another folder, and forwards the others.
public abstract class ForwardingDisk implements Disk {

    protected final Disk disk;

    protected ForwardingDisk(Disk disk) {
        this.disk = disk;
    }

    @Override
    public DiskFile create(String name, long size) throws IOException {
        return disk.create(name, size);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return disk.open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public void sync() throws IOException {
        disk.sync();
    }

    @Override
    public void stamp(String name, long number) throws IOException {
        disk.stamp(name, number);
    }

    @Override
    public long stampOf(String name) throws IOException {
        return disk.stampOf(name);
    }

    @Override
    public void noteUnsynced(long frames) throws IOException {
        disk.noteUnsynced(frames);
    }

    @Override
    public long free() throws IOException {
        return disk.free();
    }

    @Override
    public boolean overwritesInPlace() {
        return disk.overwritesInPlace();
    }

    @Override
    public boolean isInHeap() {
        return disk.isInHeap();
    }

    @Override
    public String path(String name) {
        return disk.path(name);
    }
}
