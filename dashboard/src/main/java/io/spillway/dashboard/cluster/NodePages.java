package io.spillway.dashboard.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.cluster.JtenodesGenerated;
import gg.jte.generated.precompiled.part.JteinvitationGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.JobAnswer;
import io.spillway.admin.JobAnswer.NodeRun;
import io.spillway.admin.RedundancyAnswer;
import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.ServicesAnswer.NodeService;
import io.spillway.admin.ServicesAnswer.VolumeService;
import io.spillway.admin.UpgradeAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;

/** Serves the page for the health and maintenance of nodes and volumes. */
@Controller("/nodes")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class NodePages {

    @Get
    HttpResponse<String> nodes(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ClusterAnswer cluster = visit.call(ClusterCalls.nodes());
        Nodes nodes = new Nodes(cluster,
                cluster.tolerance() == null ? Optional.empty() : Optional.of(visit.call(ClusterCalls.groups())),
                visit.call(ClusterCalls.services()), List.of(visit.call(ClusterCalls.jobs())),
                visit.call(ClusterCalls.upgradeStatus()),
                Optional.ofNullable(visit.call(ClusterCalls.status()).redundancy()));
        return Visit.renderHtml(out -> JtenodesGenerated.render(out, null, visit, nodes));
    }

    /** Changes the state of a node or volume, for example to draining or locked. */
    @Post("/{id}/{mark}")
    HttpResponse<String> setServiceState(HttpRequest<?> request, @PathVariable String id, @PathVariable String mark)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        if (mark.equals("unlocked")) {
            visit.execute(ClusterCalls.unmark(id));
        } else {
            visit.execute(ClusterCalls.mark(id, mark));
        }
        return Visit.reloadPage();
    }

    @Post("/jobs/{job}/{order}")
    HttpResponse<String> pauseOrResumeJob(HttpRequest<?> request, @PathVariable String job, @PathVariable String order)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(ClusterCalls.configureJob(job, order.equals("pause")));
        return Visit.reloadPage();
    }

    @Post("/invite")
    HttpResponse<String> invite(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        String token = PageAccess.currentVisit(request).call(ClusterCalls.invite(Visit.nonBlankFields(form, "address",
                "replaces")))
                .token();
        return Visit.renderHtml(out -> JteinvitationGenerated.render(out, null, "Run this on the new machine.",
                "spillway serve --join " + token));
    }

    @Post("/remove")
    HttpResponse<String> remove(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(ClusterCalls.removeNode(form.getOrDefault("node", "")));
        return Visit.reloadPage();
    }

    @Post("/rebalance")
    HttpResponse<String> rebalance(HttpRequest<?> request) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(ClusterCalls.rebalance());
        return Visit.reloadPage();
    }

    @Post("/move")
    HttpResponse<String> moveBucket(HttpRequest<?> request, @Body("bucket") String bucket, @Body("group") int group)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(ClusterCalls.moveBucket(bucket.strip(), group));
        return Visit.reloadPage();
    }

    @Post("/upgrade")
    HttpResponse<String> finishUpgrade(HttpRequest<?> request) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(ClusterCalls.finishUpgrade());
        return Visit.reloadPage();
    }

    /** The view model of the Nodes page. */
    public record Nodes(ClusterAnswer cluster, Optional<GroupsAnswer> groups, ServicesAnswer services,
            List<JobAnswer> jobs, UpgradeAnswer upgrade,
            Optional<RedundancyAnswer> redundancy) {

        /** Describes the effect of further node failures. */
        public String outlook() {
            int writers = services.writeTolerance();
            if (cluster.outlook().isPresent()) {
                return cluster.outlook().get() + (writers < 0
                        ? " " + services.describeWritesWithout()
                        : writers == 0 ? " Uploads can stop if one more node fails." : "");
            }
            int all = Math.max(1, cluster.nodes().size());
            long more = (all - 1) / 2
                    - cluster.nodes().stream().filter(node -> !node.answers() || node.copying()).count();
            if (more > 0) {
                more = Math.max(0, more - cluster.nodes().stream().filter(ClusterAnswer.NodeAnswer::stalled).count());
            }
            if (more >= 0 && writers < 0) {
                return services.describeWritesWithout();
            }
            if (more > writers) {
                return "If " + (writers == 0 ? "one more fails" : writers + 1 + " more fail")
                        + ", uploads can stop, because too few nodes take new data.";
            }
            if (all == 1) {
                return "If it is lost, service stops until it is restored. Three nodes tolerate the failure of one.";
            }
            return more > 0
                    ? "If " + (more == 1 ? "one more fails" : more + " more fail")
                            + ", service continues after a brief pause."
                    : more == 0
                            ? "If one more fails, nothing can be written or read until it is back."
                            : "Nothing can be written or read until more of them are back.";
        }

        /** Objects that the loss of one node would take, as far as it is known. */
        public Optional<String> single() {
            return Optional.ofNullable(cluster.repair()).filter(repair -> cluster.nodes().size() > 1
                    && repair.single() > 0)
                    .map(repair -> Words.size(repair.singleBytes()) + " in " + Words.count(repair.single(), "chunk")
                            + " would not survive the loss of a node.");
        }

        public boolean isOnline(NodeService node) {
            return cluster.nodes().stream().noneMatch(one -> one.node().equals(node.node()) && !one.answers());
        }

        public boolean isLeader(NodeService node) {
            return cluster.nodes().stream().anyMatch(one -> one.node().equals(node.node()) && one.leads());
        }

        public long online() {
            return services.nodes().stream().filter(this::isOnline).count();
        }

        /** States what the quorum tolerates once this node has left. */
        public String describeRemovalEffect(NodeService node) {
            int left = services.nodes().size() - 1;
            if (groups.isPresent() && left >= 3) {
                return "The cluster then has " + Words.count(left, "node")
                        + ", which take over this one's metadata groups.";
            }
            long spare = online() - (isOnline(node) ? 1 : 0) - (left / 2 + 1);
            return "The cluster then has " + Words.count(left, "node")
                    + (spare > 0
                            ? ", and its quorum tolerates " + Words.count(spare, "more failure") + "."
                            : spare == 0
                                    ? ": one more failure stops all reads and writes."
                                    : " and no quorum: all reads and writes stop.");
        }

        public String address(NodeService node) {
            return cluster.nodes().stream().filter(one -> one.node().equals(node.node())).findFirst()
                    .map(NodeAnswer::address).orElse("This node");
        }

        public List<VolumeService> volumes(NodeService node) {
            return services.volumes().stream().filter(volume -> volume.node().equals(node.node())).toList();
        }

        public String describeJobResult(JobAnswer job, NodeRun run) {
            if (job.job().equals("balance")) {
                return Words.size(run.count("bytes")) + " moved";
            }
            String made = Words.count(run.count("made") + run.count("replaced"))
                    + (job.job().equals("encrypt") ? " encrypted" : " rebuilt");
            long waiting = run.count("waiting") + run.count("leaving");
            long lost = run.count("lost") + run.count("damaged");
            return Words.count(run.count("examined")) + " checked, " + made
                    + (waiting > 0 ? ", " + Words.count(waiting) + " waiting" : "")
                    + Stream.of("versioned", "tiered").filter(kind -> run.count(kind) > 0)
                            .map(kind -> ", " + Words.count(run.count(kind)) + " skipped as " + kind)
                            .collect(Collectors.joining())
                    + (lost > 0 ? ", " + Words.count(lost) + " lost" : "");
        }
    }
}
