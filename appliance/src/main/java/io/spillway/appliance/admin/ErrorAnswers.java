package io.spillway.appliance.admin;

import java.io.IOException;

import io.micronaut.context.annotation.Bean;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.http.server.exceptions.response.ErrorContext;
import io.micronaut.http.server.exceptions.response.ErrorResponseProcessor;
import io.spillway.admin.ErrorAnswer;

/** One shape for every error, the framework's own included. */
@Bean
public final class ErrorAnswers implements ErrorResponseProcessor<ErrorAnswer> {
    @Override
    public MutableHttpResponse<ErrorAnswer> processResponse(ErrorContext context, MutableHttpResponse<?> response) {
        // Micronaut hides the message of an uncaught exception. That of an IOException names what the operator must mend.
        if (response.status() == HttpStatus.INTERNAL_SERVER_ERROR && context.getRequest().getPath().startsWith("/v1/")
                && context.getRootCause().orElse(null) instanceof IOException failure && failure.getMessage() != null) {
            return response.body(new ErrorAnswer(failure.getMessage()));
        }
        String message = context.hasErrors() ? context.getErrors().getFirst().getMessage() : response.reason();
        // Our own messages are complete. The framework's, such as a 404, need the method and path added.
        return response.body(
                new ErrorAnswer(context.getRootCause().filter(cause -> cause instanceof IllegalArgumentException
                        || cause.getClass().equals(HttpStatusException.class)).isPresent()
                                ? message
                                : context.getRequest().getMethod() + " " + context.getRequest().getPath() + ": "
                                        + message));
    }
}
