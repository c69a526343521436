package io.spillway.system.server;

import java.io.IOException;
import java.io.UncheckedIOException;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests the one server of its type of the run, which the first of them starts; JUnit closes it at the end of the
 * run. If the server cannot be installed, its tests are skipped as {@link NotInstalled} says.
 */
public abstract class ServerOfTheRun<S extends AutoCloseable> implements ParameterResolver, ExecutionCondition {
    private final Class<S> type;
    private final String script;

    protected ServerOfTheRun(Class<S> type, String script) {
        this.type = type;
        this.script = script;
    }

    protected abstract S start() throws IOException;

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return context.getRoot().getStore(Namespace.create(type)).getOrComputeIfAbsent(script, _ -> install(),
                ConditionEvaluationResult.class);
    }

    private ConditionEvaluationResult install() {
        try {
            return ConditionEvaluationResult.enabled("installed in " + ScriptedServer.environment(script));
        } catch (NotInstalled e) {
            return ConditionEvaluationResult.disabled(e.skipReason());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + script + " was installing its server", e);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == type;
    }

    @Override
    public S resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot().getStore(Namespace.create(type)).getOrComputeIfAbsent(type, _ -> started(), type);
    }

    private S started() {
        try {
            return start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
