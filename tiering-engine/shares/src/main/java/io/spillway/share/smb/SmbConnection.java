package io.spillway.share.smb;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.hierynomus.mserref.NtStatus;
import com.hierynomus.mssmb2.SMB2Dialect;
import com.hierynomus.mssmb2.SMB2Packet;
import com.hierynomus.mssmb2.SMB2ShareFlags;
import com.hierynomus.mssmb2.SMBApiException;
import com.hierynomus.mssmb2.messages.SMB2TreeConnectRequest;
import com.hierynomus.mssmb2.messages.SMB2TreeConnectResponse;
import com.hierynomus.protocol.commons.socket.ProxySocketFactory;
import com.hierynomus.smbj.SMBClient;
import com.hierynomus.smbj.SmbConfig;
import com.hierynomus.smbj.auth.AuthenticationContext;
import com.hierynomus.smbj.auth.NtlmAuthenticator;
import com.hierynomus.smbj.common.SMBRuntimeException;
import com.hierynomus.smbj.common.SmbPath;
import com.hierynomus.smbj.connection.Connection;
import com.hierynomus.smbj.session.SMB2GuestSigningRequiredException;
import com.hierynomus.smbj.session.Session;
import com.hierynomus.smbj.share.DiskShare;
import io.spillway.transfer.folder.FileTree;
import org.jspecify.annotations.Nullable;

/**
 * One signed session with a share, which is encrypted if the server can. It sends smbj's messages itself, because smbj's
 * file API follows symbolic links and rewrites security descriptors. It never reconnects: after a failure of the
 * session every request fails, and the job starts another attempt. Thread-safe.
 */
final class SmbConnection implements AutoCloseable {
    /** A server waits up to 35 seconds for another client to give up its lease on a file. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_WRITE_BYTES = 512 << 10;
    /**
     * smbj allocates new arrays for each answer. The blocks under way must fit the collector's survivor space, or each
     * young collection promotes them, and full collections take a third of a job's time.
     */
    private static final int MAX_READ_BYTES = 64 << 10;
    /** This bounds the buffers, and needs half of the 512 credits for which smbj asks the server. */
    private static final int MAX_REQUESTS = 32;
    /** These are reads, which take one credit each. */
    private static final int MAX_REQUESTS_AHEAD = 32;
    private static final long STATUS_INVALID_INFO_CLASS = 0xC0000003L;
    private static final long STATUS_INVALID_DEVICE_REQUEST = 0xC0000010L;
    private static final long STATUS_INVALID_OWNER = 0xC000005AL;
    private static final Set<NtStatus> SESSION_FAILURES = Set.of(NtStatus.STATUS_NETWORK_NAME_DELETED,
            NtStatus.STATUS_NETWORK_SESSION_EXPIRED, NtStatus.STATUS_USER_SESSION_DELETED);

    private final Connection connection;
    private final Session session;
    private final long treeId;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS);
    private final Semaphore requestsAhead = new Semaphore(MAX_REQUESTS_AHEAD);
    private final SmbPath sharePath;
    private volatile @Nullable Boolean hidesUnreadable;
    private volatile @Nullable String failure;

    /** The server does not accept the account. Another attempt could lock it. */
    static final class LoginException extends IOException {
        LoginException(String reason) {
            super(reason);
        }
    }

    /** The server does not know a request, or its file system lacks the feature. */
    static final class UnsupportedException extends FileSystemException {
        UnsupportedException(String file) {
            super(file, null, "the server does not support it");
        }
    }

    interface Request {
        SMB2Packet build(SMB2Dialect dialect, long sessionId, long treeId);
    }

    /** The answer to a request that was sent ahead. It must be awaited exactly once. */
    interface Answer<T> {
        T await() throws IOException;
    }

    private static final class Sockets extends ProxySocketFactory {
        @Override
        public Socket createSocket(String host, int port) throws IOException {
            Socket socket = new Socket(Proxy.NO_PROXY) {
                // smbj makes two reads for each answer. It takes this stream once to read it, and once to close it.
                @Override
                public InputStream getInputStream() throws IOException {
                    return new BufferedInputStream(super.getInputStream());
                }
            };
            socket.connect(new InetSocketAddress(host, port), DEFAULT_CONNECT_TIMEOUT);
            // Nagle's algorithm would hold each request until the server has acknowledged the one before.
            socket.setTcpNoDelay(true);
            return socket;
        }
    }

    SmbConnection(SmbAddress address, SmbCredentials credentials) throws IOException {
        sharePath = new SmbPath(address.server(), address.share());
        SmbConfig config = SmbConfig.builder().withSigningRequired(true).withEncryptData(true)
                .withSecurityProvider(new SmbCiphers()).withAuthenticators(List.of(new NtlmAuthenticator.Factory()))
                .withSocketFactory(new Sockets()).withTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).build();
        try {
            connection = new SMBClient(config).connect(address.server(), address.port());
        } catch (IOException | SMBRuntimeException e) {
            throw new IOException(describe(e), e);
        }
        try {
            session = logIn(connection, credentials);
            if (!(session.connectShare(address.share()) instanceof DiskShare share)) {
                throw new IOException("the share holds no files");
            }
            treeId = share.getTreeConnect().getTreeId();
        } catch (IOException | SMBRuntimeException e) {
            close();
            throw e instanceof IOException known ? known : new IOException(describe(e), e);
        }
    }

    private static Session logIn(Connection connection, SmbCredentials credentials) throws LoginException {
        try {
            return connection.authenticate(new AuthenticationContext(credentials.username(),
                    credentials.password().toCharArray(), credentials.domain()));
        } catch (SMBApiException e) {
            throw new LoginException(nameOf(e.getStatusCode()));
        } catch (SMB2GuestSigningRequiredException _) {
            throw new LoginException("it offers only a guest session");
        }
    }

    private static String describe(Throwable failure) {
        return switch (failure) {
            case SMBApiException e when e.getStatus() == NtStatus.STATUS_BAD_NETWORK_NAME ->
                "the server has no share of this name";
            case SMBApiException e -> nameOf(e.getStatusCode());
            case UnknownHostException _ -> "the name of the server is unknown";
            case TimeoutException _ -> "the server did not answer within " + TIMEOUT.toSeconds() + " seconds";
            default -> failure.getCause() == null ? String.valueOf(failure.getMessage()) : describe(failure.getCause());
        };
    }

    private static String nameOf(long status) {
        NtStatus known = NtStatus.valueOf(status);
        return known == NtStatus.STATUS_OTHER ? "NT status 0x%08X".formatted(status) : known.name();
    }

    /** Returns whether the share hides the names of files from users who may not read them. smbj drops this flag. */
    boolean hidesUnreadableFiles() throws IOException {
        Boolean hides = hidesUnreadable;
        if (hides == null) {
            var response = (SMB2TreeConnectResponse) call("",
                    (dialect, sessionId, _) -> new SMB2TreeConnectRequest(dialect, sharePath, sessionId));
            hides = response.getShareFlags().contains(SMB2ShareFlags.SMB2_SHAREFLAG_ACCESS_BASED_DIRECTORY_ENUM);
            hidesUnreadable = hides;
        }
        return hides;
    }

    int readBytes() {
        return Math.min(MAX_READ_BYTES, connection.getNegotiatedProtocol().getMaxReadSize());
    }

    int writeBytes() {
        return Math.min(MAX_WRITE_BYTES, connection.getNegotiatedProtocol().getMaxWriteSize());
    }

    /** Returns why the session has ended. */
    Optional<String> findFailure() {
        return Optional.ofNullable(failure)
                .or(() -> Optional.of("the server closed the connection").filter(_ -> !connection.isConnected()));
    }

    /** Sends a request about a file, and fails unless the server reports success. */
    SMB2Packet call(String file, Request request) throws IOException {
        return callUntil(Set.of(), file, request).orElseThrow();
    }

    /** Sends a request about a file. Returns empty if the server answers with one of the codes that mean "no more". */
    Optional<SMB2Packet> callUntil(Set<Long> endCodes, String file, Request request) throws IOException {
        requests.acquireUninterruptibly();
        try {
            return await(send(request), endCodes, file);
        } finally {
            requests.release();
        }
    }

    /** Starts a {@link #callUntil} without waiting. Returns empty, and sends nothing, if too many are under way. */
    Optional<Answer<Optional<SMB2Packet>>> sendAhead(Set<Long> endCodes, String file, Request request)
            throws IOException {
        if (!requestsAhead.tryAcquire()) {
            return Optional.empty();
        }
        // A failure to send ends the session, so its permit is not missed.
        Future<SMB2Packet> response = send(request);
        return Optional.of(() -> {
            try {
                return await(response, endCodes, file);
            } finally {
                requestsAhead.release();
            }
        });
    }

    private Future<SMB2Packet> send(Request request) throws IOException {
        try {
            return session.send(
                    request.build(connection.getNegotiatedProtocol().getDialect(), session.getSessionId(), treeId));
        } catch (IOException | SMBRuntimeException e) {
            throw fail(describe(e));
        }
    }

    private Optional<SMB2Packet> await(Future<SMB2Packet> pending, Set<Long> endCodes, String file) throws IOException {
        SMB2Packet response = receive(pending);
        long status = response.getHeader().getStatusCode();
        if (status == NtStatus.STATUS_SUCCESS.getValue()) {
            return Optional.of(response);
        }
        if (endCodes.contains(status)) {
            return Optional.empty();
        }
        throw SESSION_FAILURES.contains(NtStatus.valueOf(status)) ? fail(nameOf(status)) : translate(status, file);
    }

    private SMB2Packet receive(Future<SMB2Packet> response) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            // smbj never answers a request that is under way when its connection is closed.
            while (response.isDone() || findFailure().isEmpty()) {
                try {
                    return response.get(1, TimeUnit.SECONDS);
                } catch (ExecutionException | TimeoutException e) {
                    if (!isTimeout(e) || System.nanoTime() - deadline > 0) {
                        throw fail(describe(e));
                    }
                }
            }
            throw fail(findFailure().orElseThrow());
        } catch (SMBRuntimeException e) {
            throw fail(describe(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw fail("the job was stopped");
        }
    }

    private static boolean isTimeout(@Nullable Throwable failure) {
        return failure != null && (failure instanceof TimeoutException || isTimeout(failure.getCause()));
    }

    /** Ends the session, so that the server closes the files whose requests went unanswered. */
    private synchronized IOException fail(String reason) {
        if (failure == null) {
            failure = reason;
            // A thread that writes to a dead server holds the lock that closing needs.
            Thread.ofVirtual().name("smb-close").start(this::close);
        }
        return new IOException("the connection to the server was lost: " + failure);
    }

    private static IOException translate(long status, String file) {
        if (status == STATUS_INVALID_INFO_CLASS || status == STATUS_INVALID_DEVICE_REQUEST) {
            return new UnsupportedException(file);
        }
        return switch (NtStatus.valueOf(status)) {
            case STATUS_OBJECT_NAME_NOT_FOUND, STATUS_OBJECT_PATH_NOT_FOUND, STATUS_NO_SUCH_FILE,
                    STATUS_DELETE_PENDING ->
                new NoSuchFileException(file);
            case STATUS_ACCESS_DENIED, STATUS_PRIVILEGE_NOT_HELD -> new AccessDeniedException(file);
            case STATUS_OBJECT_NAME_COLLISION -> new FileAlreadyExistsException(file, null, "File exists");
            case STATUS_DIRECTORY_NOT_EMPTY -> new DirectoryNotEmptyException(file);
            case STATUS_SHARING_VIOLATION, STATUS_FILE_LOCK_CONFLICT -> new FileTree.InUseException(file);
            case STATUS_NOT_SUPPORTED, STATUS_NOT_IMPLEMENTED -> new UnsupportedException(file);
            case STATUS_NOT_SAME_DEVICE ->
                new FileSystemException(file, null,
                        "it is on another file system of the server; free that folder on its own");
            case STATUS_DISK_FULL -> new FileSystemException(file, null, "No space left on the share");
            case STATUS_STOPPED_ON_SYMLINK -> new FileSystemException(file, null, "its path has a symbolic link");
            case STATUS_PATH_NOT_COVERED ->
                new FileSystemException(file, null, "it is a DFS link; name the share that it leads to");
            default -> new FileSystemException(file, null,
                    status == STATUS_INVALID_OWNER ? "the account may not set this owner" : nameOf(status));
        };
    }

    @Override
    public void close() {
        try {
            // The server ends the session with the connection, and a logoff could wait for a dead server.
            connection.close(/* force= */ true);
        } catch (IOException | SMBRuntimeException _) {
            // The socket is closed in any case.
        }
    }
}
