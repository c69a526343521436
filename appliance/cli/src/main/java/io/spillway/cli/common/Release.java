package io.spillway.cli.common;

import java.util.Optional;

import picocli.CommandLine.IVersionProvider;

/** Provides the version of this release. */
public final class Release implements IVersionProvider {
    /** The version in the jar's manifest, or "development" outside a jar. */
    public static final String VERSION = Optional.ofNullable(Release.class.getPackage().getImplementationVersion())
            .orElse("development");

    @Override
    public String[] getVersion() {
        return new String[]{"spillway " + VERSION + " (Java " + Runtime.version() + ")"};
    }
}
