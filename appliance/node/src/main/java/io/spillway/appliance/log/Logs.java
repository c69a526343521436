package io.spillway.appliance.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.spillway.appliance.configuration.LogConfiguration;
import io.spillway.appliance.configuration.LogConfiguration.Destination;
import io.spillway.appliance.configuration.LogConfiguration.Format;
import org.slf4j.LoggerFactory;

/** The logs of an appliance while it serves; before and after, messages go to stderr as for any command. */
public final class Logs implements AutoCloseable {
    /** Held here because java.util.logging forgets the level of a logger that nothing references. */
    private static final java.util.logging.Logger GRPC_CHANNELS = java.util.logging.Logger
            .getLogger("org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl");
    /** The number of rotated files kept for each log. */
    private static final int OLD_FILES = 3;
    static final String MESSAGES = "messages";

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final LogConfiguration configuration;
    private final Map<String, QueuedAppender> appenders = new LinkedHashMap<>();

    private Logs(LogConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Opens the application, request and audit logs at their configured destinations. */
    public static Logs open(LogConfiguration configuration) throws IOException {
        // It prints a stack trace every few seconds while the name of a stopped container does not resolve.
        GRPC_CHANNELS.setLevel(java.util.logging.Level.SEVERE);
        Logs logs = new Logs(configuration);
        logs.context.getLogger("io.spillway").setLevel(Level.valueOf(configuration.level().name()));
        Logger root = logs.context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        QueuedAppender messages = logs.createQueuedAppender(MESSAGES, "spillway.log", configuration.messages());
        root.detachAndStopAllAppenders();
        root.addAppender(messages);
        logs.routeLogger("requests", RequestLog.LOGGER_NAME, configuration.requests());
        logs.routeLogger("audit", AuditLog.LOGGER_NAME, configuration.audit());
        return logs;
    }

    /** Lines that were dropped since the start because a log could not be written fast enough, by log. */
    public Map<String, Long> dropped() {
        Map<String, Long> counts = new LinkedHashMap<>();
        appenders.forEach((log, appender) -> counts.put(log, appender.dropped()));
        return counts;
    }

    @Override
    public void close() {
        for (String name : new String[]{RequestLog.LOGGER_NAME, AuditLog.LOGGER_NAME}) {
            context.getLogger(name).detachAndStopAllAppenders();
        }
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(startAppender(new ConsoleAppender<>(), MESSAGES, true));
    }

    private void routeLogger(String log, String loggerName, Destination destination) throws IOException {
        Logger logger = context.getLogger(loggerName);
        logger.setAdditive(false);
        if (destination == Destination.OFF) {
            logger.setLevel(Level.OFF);
            return;
        }
        logger.setLevel(Level.INFO);
        logger.addAppender(createQueuedAppender(log, log + ".log", destination));
    }

    private QueuedAppender createQueuedAppender(String log, String file, Destination destination) throws IOException {
        OutputStreamAppender<ILoggingEvent> target = destination == Destination.FILE
                ? createFileAppender(log, file)
                : startAppender(new ConsoleAppender<>(), log, false);
        QueuedAppender appender = new QueuedAppender(target);
        appender.setContext(context);
        appender.start();
        appenders.put(log, appender);
        return appender;
    }

    private OutputStreamAppender<ILoggingEvent> createFileAppender(String log, String name) throws IOException {
        Path folder = configuration.folder();
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        Path file = folder.resolve(name);
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setContext(context);
        appender.setFile(file.toString());
        FixedWindowRollingPolicy old = new FixedWindowRollingPolicy();
        old.setContext(context);
        old.setParent(appender);
        old.setMinIndex(1);
        old.setMaxIndex(OLD_FILES);
        old.setFileNamePattern(file.toString().replace("%", "\\%") + ".%i");
        old.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> full = new SizeBasedTriggeringPolicy<>();
        full.setContext(context);
        full.setMaxFileSize(new FileSize(configuration.maxSize().bytes() / (OLD_FILES + 1)));
        full.setCheckIncrement(Duration.buildBySeconds(1));
        full.start();
        appender.setRollingPolicy(old);
        appender.setTriggeringPolicy(full);
        return startAppender(appender, log, false);
    }

    private <A extends OutputStreamAppender<ILoggingEvent>> A startAppender(A appender, String log, boolean flush) {
        return startAppender(context, appender, log, configuration.form(), flush);
    }

    static <A extends OutputStreamAppender<ILoggingEvent>> A startAppender(LoggerContext context, A appender,
            String log,
            Format form, boolean flush) {
        LineEncoder encoder = new LineEncoder(form == Format.JSON);
        encoder.setContext(context);
        encoder.start();
        if (appender instanceof ConsoleAppender<?> console) {
            console.setTarget("System.err");
        }
        appender.setName(log.toLowerCase(Locale.ROOT));
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.setImmediateFlush(flush);
        appender.start();
        return appender;
    }
}
