package io.spillway.cli.common;

import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a rate into bytes per second. */
public final class RateConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        try {
            return DataSize.parse(text.replaceFirst("/s$", "")).bytes();
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("\"" + text + "\" is not a rate; " + e.getMessage());
        }
    }
}
