package io.spillway.tiering.cost.inventory;

/** A size or a time that cannot be read. There may be millions, so it has no stack trace. */
final class CellException extends Exception {
    private static final long serialVersionUID = 1;

    enum Kind {
        /** The row is left out. */
        UNREADABLE,
        /** The cell has two interpretations, and another row may show which is right. */
        AMBIGUOUS,
        /** The cell shows that earlier rows may have been misread. */
        CONTRADICTING
    }

    private final Kind kind;

    CellException(Kind kind, String message) {
        super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }
}
