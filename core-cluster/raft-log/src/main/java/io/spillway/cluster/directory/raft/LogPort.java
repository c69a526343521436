package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalAddress;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalServerChannel;

/**
 * The one gRPC port of all Raft groups on a node. Each group has its own Ratis server, so that it can fail, be copied
 * and be reopened alone. Member names are unique across groups, and the port passes each message to the member that it
 * is addressed to.
 */
final class LogPort {
    /** Holds the open ports by address; a port stays open while it has members. */
    private static final Map<String, LogPort> OPEN_PORTS = new HashMap<>();
    private static final EventLoopGroup IDLE = new DefaultEventLoopGroup(1,
            Thread.ofPlatform().name("directory-log-port").daemon().factory());

    private final Map<String, RaftMember> members = new ConcurrentHashMap<>();
    /**
     * Appends that await their reply. Ratis leaves them open when a member closes, and answers a stream in order. The
     * leader's stream outlives the member here, so one such append would block all later replies.
     */
    private final Set<Append> pendingAppends = ConcurrentHashMap.newKeySet();
    private final RaftServerRpc listener;

    private record Append(CompletableFuture<?> reply, RaftMember member) {}

    private LogPort(Membership.Member first, RaftProperties properties) throws IOException {
        RaftServer router = (RaftServer) Proxy.newProxyInstance(LogPort.class.getClassLoader(),
                new Class<?>[]{RaftServer.class}, (_, method, arguments) -> switch (method.getName()) {
                    case "getId" -> first.id();
                    case "getProperties" -> properties;
                    default -> deliver(method, arguments[0]);
                });
        Parameters parameters = tlsParameters(first);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters,
                (builder, _) -> builder.intercept(new RevocationCheck(first.revoked())));
        listener = new GrpcFactory(parameters).newRaftServerRpc(router);
        listener.start();
    }

    /** Parameters of a server that calls its peers and opens no socket of its own. */
    static Parameters outboundOnly(Membership.Member member) {
        Parameters parameters = tlsParameters(member);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters,
                (_, _) -> NettyServerBuilder.forAddress(LocalAddress.ANY)
                        .channelType(LocalServerChannel.class).bossEventLoopGroup(IDLE).workerEventLoopGroup(IDLE));
        return parameters;
    }

    private static Parameters tlsParameters(Membership.Member member) {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.TLS.setConf(parameters, new GrpcTlsConfig(member.own(), member.trusted(), true));
        return parameters;
    }

    static synchronized void attach(Membership.Member member, RaftMember running) throws IOException {
        LogPort port = OPEN_PORTS.get(member.peer().getAddress());
        if (port == null) {
            port = new LogPort(member, running.server().getProperties());
            OPEN_PORTS.put(member.peer().getAddress(), port);
        }
        port.members.put(member.name(), running);
    }

    static synchronized void detach(Membership.Member member, RaftMember running) throws IOException {
        LogPort port = OPEN_PORTS.get(member.peer().getAddress());
        if (port == null || !port.members.remove(member.name(), running)) {
            return;
        }
        port.failUnanswered();
        if (port.members.isEmpty()) {
            OPEN_PORTS.remove(member.peer().getAddress());
            port.listener.close();
        }
    }

    private void failUnanswered() {
        pendingAppends.stream().filter(append -> !members.containsValue(append.member)).forEach(
                append -> append.reply
                        .completeExceptionally(new IOException("member " + append.member.id() + " has closed")));
    }

    private Object deliver(Method method, Object request) throws Throwable {
        RaftRpcRequestProto envelope = switch (request) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case ReadIndexRequestProto read -> read.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
            case StartLeaderElectionRequestProto election -> election.getServerRequest();
            default -> throw new IllegalArgumentException("this port serves only members, not " + method.getName());
        };
        RaftMember member = members.get(envelope.getReplyId().toStringUtf8());
        if (member == null) {
            throw new IOException("member " + envelope.getReplyId().toStringUtf8() + " does not run on this node");
        }
        try {
            Object reply = switch (request) {
                case AppendEntriesRequestProto entries -> member.append(entries);
                case RequestVoteRequestProto vote -> member.vote(vote);
                default -> method.invoke(member.server(), request);
            };
            if (request instanceof InstallSnapshotRequestProto offer
                    && reply instanceof InstallSnapshotReplyProto answer
                    && answer.getResult() == InstallSnapshotResult.ALREADY_INSTALLED
                    && answer.getSnapshotIndex() + 1 == offer.getNotification().getFirstAvailableTermIndex()
                            .getIndex()) {
                member.machine().onSnapshotDeclined();
            }
            if (reply instanceof CompletableFuture<?> pending) {
                Append append = new Append(pending, member);
                pendingAppends.add(append);
                var _ = pending.whenComplete((_, _) -> pendingAppends.remove(append));
                if (!members.containsValue(member)) {
                    failUnanswered();
                }
            }
            return reply;
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
