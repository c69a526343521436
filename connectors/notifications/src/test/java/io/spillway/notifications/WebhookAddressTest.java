package io.spillway.notifications;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;

import io.spillway.cluster.api.access.InternalAddresses;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class WebhookAddressTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.8.9.1", "0.0.0.0", "10.1.2.3", "172.16.0.1", "192.168.1.1",
            "169.254.169.254",
            "100.100.100.200", "192.0.0.192", "198.18.0.1", "224.0.0.1", "255.255.255.255", "::1", "::", "fe80::1",
            "fd00:ec2::254", "::ffff:10.0.0.1", "64:ff9b::a00:1", "2002:a00:1::", "2001:0:1::", "ff02::1"})
    void anAddressInsideTheNetworkIsKnown(String address) throws Exception {
        assertThat(InternalAddresses.contains(InetAddress.getByName(address))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"8.8.8.8", "100.63.0.1", "100.128.0.1", "172.32.0.1", "192.0.2.1", "198.20.0.1",
            "2606:4700::1",
            "2001:4860:4860::8888"})
    void aPublicAddressIsKnown(String address) throws Exception {
        assertThat(InternalAddresses.contains(InetAddress.getByName(address))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:9/", "http://localhost:9/", "http://[::1]:9/", "http://2130706433:9/",
            "http://169.254.169.254/latest/meta-data/"})
    void noConnectionIsMadeToAnAddressInside(String url) {
        Webhook webhook = new Webhook("inner", Optional.empty(), URI.create(url), false, Optional.empty());
        try (WebhookClient client = new WebhookClient(webhook, 1, WebhookClient.RESPONSE_TIMEOUT)) {
            assertThatThrownBy(() -> client.post(new byte[0])).isInstanceOf(IOException.class)
                    .hasMessageContaining("inside the network").hasMessageContaining("--allow-private");
        }
    }

    @Test
    void whatIsNoWebAddressIsRefusedWithTheRightForm() {
        for (String url : new String[]{"ftp://host/", "file:///etc/passwd", "https://user@host/", "host",
                "https:///x"}) {
            assertThatThrownBy(() -> new Webhook("w", Optional.empty(), URI.create(url), false, Optional.empty()))
                    .as(url)
                    .hasMessageContaining("write https://HOST/PATH");
        }
        assertThatThrownBy(
                () -> new Webhook("a b", Optional.empty(), URI.create("https://host/"), false, Optional.empty()))
                .hasMessageContaining("is not a valid webhook name");
    }
}
