package io.spillway.cluster.api.state;

/** A stored row cannot be decoded. The message omits the row's value, which may be secret. */
public final class UnreadableRowException extends IllegalStateException {
    private final String row;

    UnreadableRowException(String row, RuntimeException cause) {
        super("the metadata row " + row + " is damaged, or a later release wrote it. Run that release; otherwise"
                + " cancel the row if spillway job list shows it, or restore a metadata backup", cause);
        this.row = row;
    }

    /** Returns the row's full name. */
    public String row() {
        return row;
    }
}
