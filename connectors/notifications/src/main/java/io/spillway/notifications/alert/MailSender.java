package io.spillway.notifications.alert;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;

import io.spillway.notifications.WebhookClient.CheckingResolver;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
/** Sends one message by SMTP, with the address check of webhooks. */
final class MailSender {
    private static final int DEADLINE_SECONDS = 20;

    private MailSender() {}

    static InternetAddress[] addresses(String list) {
        try {
            if (list.chars().anyMatch(Character::isISOControl)) {
                throw new AddressException("it contains a control character");
            }
            InternetAddress[] addresses = InternetAddress.parse(list);
            for (InternetAddress address : addresses) {
                address.validate();
            }
            return addresses;
        } catch (AddressException e) {
            throw new IllegalArgumentException(
                    "invalid e-mail address (" + e.getMessage() + "); write name@example.com", e);
        }
    }

    /**
     * Returns the server's error if it refused only some recipients. A retry would repeat the message for the others.
     */
    static Optional<String> send(AlertChannel channel, AlertMessage alert) throws IOException {
        URI server = channel.uri();
        InetAddress checked = new CheckingResolver(channel.inside()).resolve(server.getHost())[0];
        var sockets = new PinnedSocket(checked);
        var deadline = new CompletableFuture<Boolean>().completeOnTimeout(true, DEADLINE_SECONDS, TimeUnit.SECONDS);
        var _ = deadline.thenRun(sockets::close);
        Session session = Session.getInstance(properties(server, sockets));
        try (sockets; var transport = session.getTransport("smtp")) {
            var message = new MimeMessage(session);
            message.setFrom(addresses(channel.from())[0]);
            message.setRecipients(Message.RecipientType.TO, addresses(channel.to()));
            // Mail clients would decode a name that looks like an encoded word (RFC 2047).
            message.setSubject(alert.subject().replace("=?", "= ?"), "UTF-8");
            message.setHeader("Auto-Submitted", "auto-generated");
            message.setText(alert.body(), "UTF-8");
            if (channel.user().isEmpty()) {
                transport.connect();
            } else {
                transport.connect(channel.user(), channel.password());
            }
            transport.sendMessage(message, message.getAllRecipients());
            return Optional.empty();
        } catch (MessagingException e) {
            String reason = e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause().getMessage());
            if (e instanceof SendFailedException failed && failed.getValidSentAddresses() != null
                    && failed.getValidSentAddresses().length > 0) {
                return Optional.of("some recipients were refused: " + reason);
            }
            throw new IOException(deadline.isDone()
                    ? "the server did not finish within " + DEADLINE_SECONDS + " seconds; check its port and encryption"
                    : reason, e);
        } finally {
            deadline.cancel(false);
        }
    }

    private static Properties properties(URI server, SocketFactory sockets) {
        boolean tls = server.getScheme().equals("smtps");
        boolean startTls = server.getScheme().equals("smtp");
        int standardPort = tls ? 465 : startTls ? 587 : 25;
        var properties = new Properties();
        Map.of("host", server.getHost(), "port", server.getPort() < 0 ? standardPort : server.getPort(), "ssl.enable",
                tls,
                "starttls.enable", startTls, "starttls.required", startTls, "ssl.checkserveridentity", true,
                "socketFactory", sockets, "socketFactory.fallback", false, "sendpartial", true, "quitwait", false)
                .forEach((name, value) -> properties.put("mail.smtp." + name, value));
        return properties;
    }

    /** Connects to the checked address whatever DNS answers later, while TLS still verifies the host name. */
    private static final class PinnedSocket extends SocketFactory implements AutoCloseable {
        private final Socket socket;

        PinnedSocket(InetAddress address) {
            socket = new Socket() {
                @Override
                public void connect(SocketAddress endpoint, int timeout) throws IOException {
                    super.connect(new InetSocketAddress(address, ((InetSocketAddress) endpoint).getPort()), timeout);
                }
            };
        }

        @Override
        public Socket createSocket() {
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            socket.connect(new InetSocketAddress(port));
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
            socket.connect(new InetSocketAddress(port));
            return socket;
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            socket.connect(new InetSocketAddress(port));
            return socket;
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
            socket.connect(new InetSocketAddress(port));
            return socket;
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException _) {
                // The outcome of the message is already decided.
            }
        }
    }
}
