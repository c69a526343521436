package io.spillway.appliance.wiring;

import java.time.Clock;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.notifications.Webhooks;
import io.spillway.tier.alarm.AlarmBook;
import jakarta.inject.Singleton;

/** Assembles the delivery of bucket events. */
@Factory
final class NotificationFactory {
    @Singleton
    Webhooks webhooks(SealedWebhooks records, ClusterNode cluster, AlarmBook alarms, Configuration configuration,
            Clock clock, ShutdownStack shutdown) {
        return shutdown.add("webhooks",
                new Webhooks(records, cluster.directory(), alarms, configuration.s3().region(), clock));
    }
}
