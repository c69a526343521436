package io.spillway.appliance.admin;

import io.micronaut.context.annotation.Bean;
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
