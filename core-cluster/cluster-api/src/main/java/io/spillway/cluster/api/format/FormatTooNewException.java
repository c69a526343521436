package io.spillway.cluster.api.format;

/** A later release wrote the data. It is not damaged, so nothing may repair, replace or skip it. */
public final class FormatTooNewException extends RuntimeException {
    public FormatTooNewException(String what, int format, int newest) {
        super(what + " has format " + format + ", which a newer release of Spillway wrote; this one reads up to format "
                + newest + ". Nothing was changed. Install the newer release");
    }
}
