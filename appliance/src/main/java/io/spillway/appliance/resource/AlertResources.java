package io.spillway.appliance.resource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.notifications.alert.AlertChannel;
import io.spillway.notifications.alert.Alerts;
import io.spillway.notifications.alert.ChannelStore;
import jakarta.inject.Singleton;

/** Alert channels: a mail server, or the secret URL of a chat. */
@Singleton
record AlertResources(Alerts alerts, ChannelStore channels) implements ResourceKind {
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.OPTIONAL, "server from to user inside", Use.SECRET, "url password"));

    @Override
    public ResourceType type() {
        return ResourceType.ALERT;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return channels.names();
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return channels.find(name).map(AlertResources::settings);
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        var channel = new AlertChannel(name, wanted.getOrDefault("server", wanted.getOrDefault("url", "")),
                SettingValues.parseBoolean(wanted, "inside"),
                wanted.getOrDefault("from", ""), wanted.getOrDefault("to", ""), wanted.getOrDefault("user", ""),
                wanted.getOrDefault("password", ""));
        if (wanted.containsKey("server") != channel.isMail() || wanted.containsKey("url") == channel.isMail()) {
            throw new InvalidSetting("", "give either \"server: smtp://HOST:PORT\" for e-mail, or the url of a chat");
        }
        channel.validate();
        return new Checked(settings(channel), List.of(), () -> {
            alerts.put(channel);
            return List.of();
        });
    }

    private static Map<String, String> settings(AlertChannel channel) {
        return SettingValues.of(channel.isMail() ? "server" : "url", channel.url(), "inside",
                channel.inside() ? "true" : "", "from", channel.from(), "to", channel.to(), "user", channel.user(),
                "password", channel.password());
    }
}
