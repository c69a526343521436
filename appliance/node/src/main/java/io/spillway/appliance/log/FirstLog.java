package io.spillway.appliance.log;

import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.spillway.appliance.configuration.LogConfiguration.Format;

/**
 * The log of each command, and of an appliance until it opens its {@link Logs}. Logback finds this as a service. To
 * read the same from XML, it would load some 400 classes, which stay in memory.
 */
public final class FirstLog extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        Logger root = logs.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(Logs.startAppender(logs, new ConsoleAppender<>(), Logs.MESSAGES, Format.TEXT, true));
        logs.getLogger("io.spillway").setLevel(Level.INFO);
        // This logger duplicates bind failures, which startup already reports in one line.
        logs.getLogger("io.micronaut.http.server.netty.NettyHttpServer").setLevel(Level.OFF);
        // On a busy machine, this logger reports every short JVM pause, which is not actionable.
        logs.getLogger("org.apache.ratis.util.JvmPauseMonitor").setLevel(Level.ERROR);
        // This logger reports an unreachable node several times a second; "spillway cluster status" already shows it.
        logs.getLogger("org.apache.ratis.grpc").setLevel(Level.ERROR);
        // The log interrupts its own writer to stop quickly, and may do so a moment before the writer expects it.
        logs.getLogger("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker").setLevel(Level.ERROR);
        // All groups have one Raft ID, so each after the first fails to register with JMX, which nothing reads.
        logs.getLogger("org.apache.ratis.util.JmxRegister").setLevel(Level.OFF);
        // They log a stack trace for each lost SMB connection, which its job reports in one line.
        List.of("com.hierynomus.smbj.session.Session", "com.hierynomus.smbj.connection.Connection")
                .forEach(name -> logs.getLogger(name).setLevel(Level.OFF));
        // They log each exception that they throw.
        List.of("com.azure", "com.microsoft.aad").forEach(sdk -> logs.getLogger(sdk).setLevel(Level.OFF));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
