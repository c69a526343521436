package io.spillway.appliance.function;

import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.FunctionAnswer;
import io.spillway.admin.FunctionAnswer.FunctionDryRun;
import io.spillway.admin.FunctionAnswer.FunctionQuotaAnswer;
import io.spillway.admin.FunctionAnswer.FunctionRun;
import io.spillway.admin.FunctionAnswer.FunctionUsage;
import io.spillway.admin.FunctionAnswer.FunctionVersionAnswer;
import io.spillway.admin.FunctionAnswer.ModulePart;
import io.spillway.admin.FunctionAnswer.RunStatus;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.Parameter;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.appliance.admin.TenantFilter.ForOwners;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.registry.DryRuns;
import io.spillway.functions.registry.FunctionCatalog;
import io.spillway.functions.registry.FunctionQuota;
import io.spillway.functions.registry.FunctionRegistry;
import io.spillway.functions.registry.FunctionSettings;
import io.spillway.functions.registry.FunctionVersion;
import io.spillway.functions.registry.ModuleUploads;
import io.spillway.functions.registry.RunHistory;
import io.spillway.functions.trigger.FunctionTriggers;
import org.jspecify.annotations.Nullable;

/** Deploys, tests and inspects functions. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class FunctionController {
    private final FunctionRegistry registry;
    private final FunctionCatalog catalog;
    private final RunHistory history;
    private final DryRuns dryRuns;
    private final FunctionTriggers triggers;
    private final ModuleUploads uploads = new ModuleUploads();

    FunctionController(FunctionRegistry registry, FunctionCatalog catalog, RunHistory history, DryRuns dryRuns,
            FunctionTriggers triggers) {
        this.triggers = triggers;
        this.registry = registry;
        this.catalog = catalog;
        this.history = history;
        this.dryRuns = dryRuns;
    }

    /** The functions of one account; for an administrator who names none, those of all. */
    @Get("/functions")
    @Needs(Role.VIEWER)
    @ForOwners
    List<FunctionAnswer> listFunctions(HttpRequest<?> request, @QueryValue @Nullable String account) {
        boolean all = account == null && TenantFilter.tenantKey(request).isEmpty();
        AccountName owner = TenantFilter.resolveAccount(request, account);
        Map<String, RunHistory.Totals> totals = history.totals();
        return catalog.current().stream()
                .filter(function -> (all && RequestNamespace.contains(function.id().account()))
                        || function.id().account().equals(owner))
                .map(function -> toAnswer(function, totals)).toList();
    }

    /** Holds up to 512 KiB of a module for five minutes, for a deployment that exceeds one request. */
    @Post("/function-parts")
    @Needs(Role.OPERATOR)
    @ForOwners
    ModulePart uploadPart(HttpRequest<?> request, @Body NewPart part) {
        return new ModulePart(uploads.add(TenantFilter.resolveAccount(request, part.account), decode(part.module)));
    }

    /** Checks a module, and makes it the function's current version. */
    @Post("/functions")
    @Needs(Role.OPERATOR)
    @ForOwners
    FunctionVersionAnswer deploy(HttpRequest<?> request, @Body NewFunction function)
            throws FunctionException, ObjectStoreException {
        var id = new FunctionId(TenantFilter.resolveAccount(request, function.account()),
                Parameter.read(name -> name, function.name()));
        byte[] wasm = uploads.assemble(id.account(), NewFunction.list(function.parts(), List.of()),
                decode(Objects.requireNonNullElse(function.module(), "")));
        FunctionVersion old = catalog.functions().get(id);
        if (FunctionVersion.DAMAGED.equals(old) && function.on() == null) {
            throw new FunctionException(
                    "the settings of function " + id + " are damaged; give all of them again, including the triggers");
        }
        return activate(id,
                registry.deploy(id, wasm, function.mergeInto(old == null ? FunctionSettings.DEFAULT : old.settings())));
    }

    /** A function's settings and resource use. */
    @Get("/functions/{name}")
    @Needs(Role.VIEWER)
    @ForOwners
    FunctionAnswer showFunction(HttpRequest<?> request, @PathVariable String name,
            @QueryValue @Nullable String account) {
        return toAnswer(find(request, account, name), history.totals());
    }

    /** The kept versions, newest first. */
    @Get("/functions/{name}/versions")
    @Needs(Role.VIEWER)
    @ForOwners
    List<FunctionVersionAnswer> functionVersions(HttpRequest<?> request, @PathVariable String name,
            @QueryValue @Nullable String account) {
        return catalog.versions(find(request, account, name).id()).stream().map(FunctionController::toAnswer).toList();
    }

    /** Copies an earlier version, by default the previous one, into a new version. */
    @Post("/functions/{name}/rollbacks")
    @Needs(Role.OPERATOR)
    @ForOwners
    FunctionVersionAnswer rollBack(HttpRequest<?> request, @PathVariable String name, @Body Rollback to)
            throws FunctionException, ObjectStoreException {
        FunctionId id = find(request, to.account, name).id();
        return activate(id, registry.rollBack(id, Optional.ofNullable(to.version)));
    }

    /** Runs the function without effects, on the object BUCKET/KEY or as if scheduled. */
    @Post("/functions/{name}/tests")
    @Needs(Role.OPERATOR)
    @ForOwners
    FunctionDryRun testFunction(HttpRequest<?> request, @PathVariable String name, @Body NewDryRun test)
            throws ObjectStoreException {
        Map<String, String> parameters = new HashMap<>(test.parameters == null ? Map.of() : test.parameters);
        parameters.values().removeIf(Objects::isNull);
        DryRuns.Result result = dryRuns.run(find(request, test.account, name),
                Optional.ofNullable(test.object).map(path -> Parameter.read(FunctionController::parseObjectPath, path)),
                parameters);
        Outcome outcome = result.outcome();
        return new FunctionDryRun(result.event(), RunStatus.valueOf(outcome.status().name()), outcome.reason(),
                nanosToMillis(outcome.time().toNanos()), outcome.memoryBytes(), outcome.log(), outcome.effects(),
                outcome.contentType().orElse(null), result.output(), result.outputBytes());
    }

    /** Recent runs on all nodes, newest first. Their logs may quote objects, so viewers cannot read them. */
    @Get("/functions/{name}/runs")
    @Needs(Role.OPERATOR)
    @ForOwners
    List<FunctionRun> functionRuns(HttpRequest<?> request, @PathVariable String name,
            @QueryValue @Nullable String account, @QueryValue(defaultValue = "false") boolean failed) {
        return history.runs(find(request, account, name).id()).stream()
                .filter(run -> !failed || run.status() == Outcome.Status.FAILED)
                .map(run -> new FunctionRun(Instant.ofEpochMilli(run.time()), run.node(), run.version(), run.event(),
                        PrintableWriter.line(run.object()), RunStatus.valueOf(run.status().name()), run.reason(),
                        nanosToMillis(run.nanos()), run.memoryBytes(), run.log()))
                .toList();
    }

    /** Removes a function with all its versions. */
    @Delete("/functions/{name}")
    @Needs(Role.OPERATOR)
    @ForOwners
    void removeFunction(HttpRequest<?> request, @PathVariable String name, @QueryValue @Nullable String account)
            throws FunctionException, ObjectStoreException {
        FunctionId id = find(request, account, name).id();
        registry.remove(id);
        triggers.sync(id);
    }

    /** What an account's functions use, and may use. */
    @Get("/function-quota")
    @Needs(Role.VIEWER)
    @ForOwners
    FunctionQuotaAnswer functionQuota(HttpRequest<?> request, @QueryValue @Nullable String account)
            throws FunctionException {
        AccountName owner = TenantFilter.resolveAccount(request, account);
        registry.requireAccount(owner);
        FunctionQuota quota = catalog.quota(owner);
        return new FunctionQuotaAnswer(owner.value(), registry.functionsOf(owner).count(), quota.functions(),
                registry.moduleBytes(owner), quota.moduleBytes(),
                quota.runMillis() == FunctionQuota.UNLIMITED ? null : quota.runMillis());
    }

    /** Changes the given quotas. The run time is a duration per minute on each node, or "none". */
    @Post("/function-quota")
    @Needs(Role.OPERATOR)
    FunctionQuotaAnswer setFunctionQuota(HttpRequest<?> request, @Body NewFunctionQuota quota)
            throws FunctionException, ObjectStoreException {
        AccountName owner = TenantFilter.resolveAccount(request, quota.account);
        FunctionQuota old = catalog.quota(owner);
        registry.setQuota(owner,
                new FunctionQuota(Objects.requireNonNullElse(quota.functions, old.functions()),
                        NewFunction.parseBytesOrDefault(quota.modules, old.moduleBytes()),
                        "none".equals(quota.runTime)
                                ? FunctionQuota.UNLIMITED
                                : NewFunction.parseMillisOrDefault(quota.runTime, old.runMillis())));
        return functionQuota(request, quota.account);
    }

    private FunctionVersionAnswer activate(FunctionId id, FunctionVersion version) throws ObjectStoreException {
        triggers.sync(id);
        return toAnswer(version);
    }

    private Deployment find(HttpRequest<?> request, @Nullable String account, String name) {
        var id = new FunctionId(TenantFilter.resolveAccount(request, account), name);
        return catalog.current().stream().filter(function -> function.id().equals(id)).findAny()
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "account " + id.account() + " has no function " + name
                                + "; list them with: spillway function list"));
    }

    private FunctionAnswer toAnswer(Deployment function, Map<String, RunHistory.Totals> totals) {
        FunctionVersion version = catalog.functions().getOrDefault(function.id(), FunctionVersion.DAMAGED);
        RunHistory.Totals used = totals.getOrDefault(function.id().toString(), RunHistory.Totals.NONE);
        String problem = null;
        if (version.equals(FunctionVersion.DAMAGED)) {
            problem = "its settings are damaged, so GET and PUT fail in the account's buckets; deploy it again,"
                    + " or remove it";
        } else if (function.triggers().size() < version.settings().on().size()) {
            problem = "the account no longer has the bucket of a trigger; create it, or deploy with other triggers";
        }
        return new FunctionAnswer(function.id().account().value(), function.id().name(), toAnswer(version),
                new FunctionUsage(used.succeeded(), used.rejected(), used.failed(), used.deferred(),
                        nanosToMillis(used.nanos()), used.peakMemoryBytes(), used.readBytes(), used.writtenBytes()),
                problem);
    }

    private static FunctionVersionAnswer toAnswer(FunctionVersion version) {
        FunctionSettings settings = version.settings();
        return new FunctionVersionAnswer(version.number(), Instant.ofEpochMilli(version.created()), version.sha256(),
                version.bytes(), settings.on(), settings.filter(), settings.role(),
                settings.environment().keySet().stream().sorted().toList(), settings.hosts(), settings.memoryBytes(),
                settings.timeoutMillis(), settings.outputBytes(), settings.retries());
    }

    private static ObjectRef parseObjectPath(String path) {
        String[] parts = path.split("/", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException("\"" + path + "\" names no object; write BUCKET/KEY");
        }
        return ObjectRef.current(RequestNamespace.qualifyBucket(parts[0]), new ObjectKey(parts[1]));
    }

    private static byte[] decode(@Nullable String base64) {
        return Parameter.read(Base64.getDecoder()::decode, base64);
    }

    private static double nanosToMillis(long nanos) {
        return Math.round(nanos / 1e4) / 100.0;
    }

    @Serdeable
    record NewPart(@Nullable String account, @Nullable String module) {}

    @Serdeable
    record Rollback(@Nullable String account, @Nullable Integer version) {}

    @Serdeable
    record NewDryRun(@Nullable String account, @Nullable String object, @Nullable Map<String, String> parameters) {}

    @Serdeable
    record NewFunctionQuota(@Nullable String account, @Nullable Integer functions, @Nullable String modules,
            @Nullable String runTime) {}
}
