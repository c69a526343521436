package io.spillway.transfer;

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
