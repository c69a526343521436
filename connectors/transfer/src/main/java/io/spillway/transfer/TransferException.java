package io.spillway.transfer;

import java.time.Duration;

/** A transfer cannot continue. The message names the cause and the remedy. */
public abstract sealed class TransferException extends Exception {
    private TransferException(String message) {
        super(message);
    }

    /** Retrying does not help. */
    public static final class Refused extends TransferException {
        public Refused(String message) {
            super(message);
        }
    }

    /** The source or the destination is out of reach; a running job waits and retries. */
    public static final class Unreachable extends TransferException {
        public Unreachable(String message) {
            super(message);
        }
    }

    /** The job has to wait for something that is no fault, such as a policy's window. */
    public static final class Deferred extends TransferException {
        private final Duration pause;

        public Deferred(String message, Duration pause) {
            super(message);
            this.pause = pause;
        }

        public Duration pause() {
            return pause;
        }
    }

    /** The local disks have no space for the next object. */
    public static final class NoSpace extends TransferException {
        private final long bytes;

        public NoSpace(long bytes) {
            super("the local disks have no space for " + bytes + " more bytes");
            this.bytes = bytes;
        }

        public long bytes() {
            return bytes;
        }
    }
}
