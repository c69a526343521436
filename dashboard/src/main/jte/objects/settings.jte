@import java.util.Map
@import io.spillway.admin.AdminClient
@import io.spillway.cluster.api.name.NamespaceName
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.BucketSettingsPages.Administration
@import io.spillway.dashboard.objects.BucketSettingsPages.Setting
@param Visit visit
@param String bucket
@param Map<String, Setting> settings
@param Administration administration
!{var home = "/objects/" + AdminClient.encode(bucket);}
@template.layout(visit = visit, title = bucket + ": settings", command = "aws s3api get-bucket-versioning --bucket " + Shell.quote(NamespaceName.local(bucket)), content = @`
@template.objects.tabs(visit = visit, bucket = bucket, tab = "settings")
@if(visit.mayUseS3())
@template.objects.s3Settings(bucket = bucket, settings = settings)
@else
<p class="notice">Versioning, lifecycle and the other S3 settings need the role operator.</p>
@endif
@if(administration != null)
!{var bytes = administration.quota().bytes().may();}
!{var objects = administration.quota().objects().may();}
@template.objects.card(id = "quota", title = "Quota", help = "Counts noncurrent versions too. Enter none to remove a limit.", state = bytes != null ? Words.size(bytes) : objects != null ? Words.count(objects, "object") : "None", content = @`
<form class="fields" hx-post="/usage/bucket">
<input type="hidden" name="bucket" value="${bucket}">
<label>Size limit <input name="bytes" placeholder="${bytes == null ? "such as 5 TiB" : Words.size(bytes)}"></label>
<label>Object limit <input name="objects" placeholder="${objects == null ? "none" : Words.count(objects)}"></label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Save quota")</div>
</form>
`)
!{var storage = administration.bucket().storagePolicy();}
@template.objects.card(id = "storage", title = "Storage policy", help = "Replicas or erasure coding for new objects.", state = storage == null ? "Default" : storage, content = @`
<p>It is chosen when the bucket is created. To convert objects to another one, <a href="/editor">write a policy</a> with a <code>store</code> rule.</p>
`)
!{var site = administration.site();}
!{var replicated = site.buckets().stream().anyMatch(one -> one.name().equals(visit.namespace().qualify(bucket)));}
@template.objects.card(id = "replication", title = "Replication", help = "Copies the bucket to the secondary site.", state = replicated ? "Enabled" : "Off", content = @`
@if(site.name() == null)
<p>There is no second site. <a href="/sites">Add one</a></p>
@elseif(site.role() != io.spillway.admin.SiteAnswer.Role.WRITES)
<p>This site is not primary. Change replication at site ${site.name()}.</p>
@elseif(replicated)
<form hx-post="${home}/replication/stop" hx-confirm="Site ${site.name()} keeps its copy, but gets no more changes. Only the command line can resume. Stop?">@template.part.deed(visit = visit, needs = "operator", label = "Stop replicating to " + site.name())</form>
@else
<form hx-post="${home}/replication/start" hx-confirm="If site ${site.name()} holds an earlier copy of this bucket, it deletes the objects that this site no longer has. Replicate?">@template.part.deed(visit = visit, needs = "operator", label = "Replicate to " + site.name())</form>
@endif
`)
@endif
@if(visit.mayUseS3())
@template.objects.card(id = "services", title = "Website and reports", help = "Configure these with an S3 client.", content = @`
<dl class="facts">
@template.objects.service(label = "Website", setting = settings.get("website"), summary = settings.get("website").elementText("Suffix") + settings.get("website").elementText("HostName"))
@template.objects.service(label = "Access logging", setting = settings.get("logging"), summary = settings.get("logging").elementText("TargetBucket"))
@template.objects.service(label = "Inventory", setting = settings.get("inventory"), summary = String.join(", ", settings.get("inventory").answer().texts("Id")))
</dl>
@if(administration != null)
@for(var alarm : administration.failedReports())
<p class="notice bad"><strong>Not delivered: ${alarm.subject()}.</strong> ${alarm.message()}</p>
@endfor
@endif
`)
@template.objects.card(id = "remove", title = "Delete bucket", help = "It must hold no objects and no versions.", content = @`
<button class="danger" hx-post="${home}/remove" hx-confirm="Delete bucket ${bucket} and its settings?">Delete this bucket</button>
`)
@endif
`)
