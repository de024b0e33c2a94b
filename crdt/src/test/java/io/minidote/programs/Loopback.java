package io.minidote.programs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/// The addresses of the loopback interface. Linux has all that begin with 127, and a Mac has one.
public final class Loopback {

    private Loopback() {}

    /// Skips the running test unless it can listen at these addresses.
    public static void require(String... hosts) {
        for (var host : hosts) {
            try {
                new ServerSocket(0, 1, InetAddress.getByName(host)).close();
            } catch (IOException _) {
                Program.skip(
                        "the loopback addresses " + String.join(", ", hosts),
                        "on macOS, sudo ifconfig lo0 alias ADDRESS for each");
            }
        }
    }
}
