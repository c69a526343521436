package io.spillway.cloud.azure.fake;

/** An error of the service, by its status and code. */
final class Refusal extends RuntimeException {
    private final int status;

    Refusal(int status, String code) {
        super(code);
        this.status = status;
    }

    static void require(boolean condition, int status, String code) {
        if (!condition) {
            throw new Refusal(status, code);
        }
    }

    Answer answer() {
        return Answer
                .xml(status, "<Error><Code>" + getMessage() + "</Code><Message>Refused by the fake.</Message></Error>")
                .with("x-ms-error-code", getMessage());
    }
}
