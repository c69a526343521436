package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.util.List;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.text.DataSize;

/**
 * What is logged, how, and where to.
 *
 * @param folder of the log files
 * @param maxSize of the files of one log together, older ones included
 */
public record LogConfiguration(Level level, Format form, Destination messages, Destination requests, Destination audit,
        Path folder, DataSize maxSize) {
    private static final DataSize MIN_LOG_SIZE = new DataSize(1 << 20);

    /** The minimum severity of logged messages. */
    public enum Level {
        ERROR, WARN, INFO, DEBUG
    }

    public enum Format {
        TEXT, JSON
    }

    public enum Destination {
        STDERR, FILE, OFF;

        static final List<Destination> NOT_OFF = List.of(STDERR, FILE);
    }

    public LogConfiguration {
        if (maxSize.bytes() < MIN_LOG_SIZE.bytes()) {
            throw new IllegalArgumentException(
                    Keys.LOG_MAX_SIZE.name() + " is " + maxSize + "; choose at least " + MIN_LOG_SIZE);
        }
    }

    static LogConfiguration from(Settings settings) throws ConfigurationException {
        Path folder = settings.get(Keys.LOG_FOLDER).orElse(settings.get(Keys.DATA).resolve("logs"));
        return new LogConfiguration(settings.get(Keys.LOG_LEVEL), settings.get(Keys.LOG_FORM),
                settings.get(Keys.LOG_MESSAGES), settings.get(Keys.LOG_REQUESTS), settings.get(Keys.LOG_AUDIT), folder,
                settings.get(Keys.LOG_MAX_SIZE));
    }
}
