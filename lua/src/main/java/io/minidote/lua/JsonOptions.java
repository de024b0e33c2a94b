package io.minidote.lua;

/// The settings of `cjson` in a script.
final class JsonOptions {

    /// The treatment of numbers that JSON does not have.
    enum Invalid {
        OFF,
        ON,
        NULL
    }

    boolean convertSparse;
    int sparseRatio = 2;
    int sparseSafe = 10;
    int encodeDepth = 1000;
    int decodeDepth = 1000;
    int precision = 14;
    boolean keepBuffer = true;
    Invalid encodeInvalid = Invalid.OFF;
    boolean decodeInvalid = true;

    /// Whether decoded arrays get a metatable by which they stay arrays, even if they are empty.
    boolean marksArrays;
}
