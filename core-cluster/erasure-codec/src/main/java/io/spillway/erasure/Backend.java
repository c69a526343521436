package io.spillway.erasure;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementations of the arithmetic, fastest first. All produce the same bytes, and none is loaded before its first
 * use.
 */
public enum Backend {
    ISAL, VECTOR, JAVA;

    private static final String PROPERTY = "spillway.erasure.backend";
    private static final Logger LOG = LoggerFactory.getLogger(Backend.class);

    private static final class Selected {
        static final Backend BACKEND = select(System.getProperty(PROPERTY, "auto"));
    }

    /** The back end of this process: the one that the system property names, or else the fastest available. */
    public static Backend selected() {
        return Selected.BACKEND;
    }

    /** A wrong name only warns: the first use may be a degraded read, which must not fail for it. */
    static Backend select(String name) {
        Optional<Backend> named = Stream.of(values())
                .filter(backend -> backend.toString().equals(name) && backend.isAvailable()).findFirst();
        if (named.isEmpty() && !name.equals("auto")) {
            LOG.warn(
                    "Ignoring {}={}, which is unknown or unavailable. Use auto, isal (needs libisal2), vector or java.",
                    PROPERTY, name);
        }
        Backend backend = named
                .or(() -> Stream.of(values()).filter(each -> each.isAvailable() && each.avoidsVectorEmulation())
                        .findFirst())
                .orElse(JAVA);
        LOG.info("Erasure coding uses the {} back end", backend);
        return backend;
    }

    /** Loads the back end, and returns whether it works on this machine. */
    public boolean isAvailable() {
        try {
            if (this == VECTOR) {
                loadVectorModule();
            }
            Multiplier _ = multiplier(new int[][]{{1}});
            return true;
        } catch (ReflectiveOperationException | LinkageError e) {
            LOG.debug("The erasure back end {} is unavailable", this, e);
            return false;
        }
    }

    private boolean avoidsVectorEmulation() {
        return this != VECTOR || VectorMultiplier.isAccelerated();
    }

    /**
     * With {@code --add-modules}, an incubator module prints a warning and costs every start its AOT-linked classes.
     * The launcher exports the JDK's module loader instead.
     */
    private static void loadVectorModule() throws ReflectiveOperationException {
        String name = "jdk.incubator.vector";
        if (ModuleLayer.boot().findModule(name).isEmpty()) {
            Class.forName("jdk.internal.module.Modules").getMethod("loadModule", String.class).invoke(null, name);
        }
    }

    Multiplier multiplier(int[][] matrix) {
        return switch (this) {
            case ISAL -> new IsalMultiplier(matrix);
            case VECTOR -> new VectorMultiplier(matrix);
            case JAVA -> new TableMultiplier(matrix);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
