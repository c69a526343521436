package io.spillway.tier.pack;

import java.io.IOException;

import org.jspecify.annotations.Nullable;

/** A version's source bytes are unreadable or do not match its metadata. The destination target is not at fault. */
public final class PackContentException extends IOException {
    public PackContentException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
