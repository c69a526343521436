package io.spillway.cluster.api.account;

/** IAM or STS refuses a request or its credentials. The message goes to the client and holds no secret. */
public final class IamException extends Exception {
    private final Code code;

    /** The error codes of the IAM and STS API references, with their HTTP statuses. */
    public enum Code {
        ACCESS_DENIED("AccessDenied", 403),
        /** The entity is still in use. */
        DELETE_CONFLICT("DeleteConflict", 409),
        /** An entity of this name exists. Names are compared without regard to case. */
        ALREADY_EXISTS("EntityAlreadyExists", 409),
        /** The session token has expired. */
        EXPIRED_TOKEN("ExpiredToken", 403),
        /** The identity provider's token has expired. */
        EXPIRED_IDENTITY("ExpiredTokenException", 400),
        /** The identity provider is down or misconfigured. */
        PROVIDER_UNREACHABLE("IDPCommunicationError", 400),
        /** The action is unknown, or only AWS has it. */
        INVALID_ACTION("InvalidAction", 400),
        /** An access key or session token is unknown or revoked. */
        INVALID_TOKEN("InvalidClientTokenId", 403),
        /** A provider's token fails verification. */
        INVALID_IDENTITY("InvalidIdentityToken", 400),
        /** A limit on a count or a size is exceeded. */
        LIMIT_EXCEEDED("LimitExceeded", 409),
        MALFORMED_POLICY("MalformedPolicyDocument", 400),
        /** The entity does not exist. Only callers with the permission learn that. */
        NO_SUCH_ENTITY("NoSuchEntity", 404),
        /** The session token would not fit a request. */
        TOKEN_TOO_LARGE("PackedPolicyTooLarge", 400),
        /** The failure is temporary, so clients retry. */
        UNAVAILABLE("ServiceUnavailable", 503),
        /** A parameter is missing, malformed or unsupported. */
        VALIDATION("ValidationError", 400);

        private final String text;
        private final int status;

        Code(String text, int status) {
            this.text = text;
            this.status = status;
        }

        public String text() {
            return text;
        }

        public int status() {
            return status;
        }
    }

    public IamException(Code code, String message) {
        super(message);
        this.code = code;
    }

    public Code code() {
        return code;
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
