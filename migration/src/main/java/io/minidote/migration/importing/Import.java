package io.minidote.migration.importing;

/// One run of `minidote import` over all its sources.
sealed interface Import permits Load, DryRun {

    /// The destination of the source with this index in [Sources].
    Destination destination(int source);

    /// Ends the import, and prints its result. Returns whether nothing is missing.
    boolean finish();
}
